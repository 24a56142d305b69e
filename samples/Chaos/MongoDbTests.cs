using Armadillo.Testing.Chaos;
using MongoDB.Bson;
using MongoDB.Driver;

namespace ChaosRuns;

[AllowLinkFaults]
public sealed class ReplicaSet : MongoDbFixture
{
    protected override MongoDbSpec Configure(MongoDbSpec spec) => spec with { Members = 3 };
}

public sealed class MongoDbTests(MongoDbServer mongo, Topology topology, ITestOutputHelper output) : IClassFixture<ReplicaSet>
{
    [Fact]
    public async Task Majority_writes_survive()
    {
        var report = await RunAsync(WriteConcern.WMajority);

        output.WriteLine(report.ToString());
    }

    [Fact]
    public async Task Writes_that_only_the_primary_has_acknowledged_are_rolled_back()
    {
        var report = await ShortRun.FindViolationAsync(() => RunAsync(WriteConcern.W1), output);

        Assert.StartsWith("The set has lost", report.Summary, StringComparison.Ordinal);
    }

    private async Task<ChaosReport> RunAsync(WriteConcern writeConcern)
    {
        using var driver = new MongoClient(mongo.ConnectionString);
        var database = driver.GetDatabase("chaos").WithWriteConcern(writeConcern);
        return await Chaos.On(topology)
            .With(Nemesis.Partition(Target.Leader).UntilFailover())
            .Run(Workload.Set(AddAsync, ReadAsync))
            .CheckAsync(ShortRun.Duration, ShortRun.Options);

        Task AddAsync(ChaosClient client, string set, string value, CancellationToken token) =>
            database.GetCollection<BsonDocument>(set).InsertOneAsync(new BsonDocument("_id", value), null, token);

        async Task<IEnumerable<string>> ReadAsync(ChaosClient client, string set, CancellationToken token) =>
            (await database.GetCollection<BsonDocument>(set).Find("{}").ToListAsync(token)).Select(document => document["_id"].AsString);
    }
}
