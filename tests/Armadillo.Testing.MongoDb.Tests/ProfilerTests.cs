using Armadillo.Testing.Tests.Baselines;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Armadillo.Testing.MongoDb.Tests;

[Needs("mongod")]
[Slow]
public sealed class ProfilerTests
{
    [Fact]
    public async Task Each_test_finds_the_profiler_and_the_limit_for_index_builds_as_the_start_has_left_them()
    {
        await using var tests = new TestSeries<Profiled>(() => new Profiled());

        Assert.Equal("", await tests.RunAsync(() => ScanAsync("{ profile: 0 }")));
        await tests.RunAsync(() => ScanAsync("{ drop: 'plans' }"));
        await tests.RunAsync(() => ScanAsync("{ ping: 1 }"));

        async Task ScanAsync(string lastCommand)
        {
            var database = tests.Fixture.Shop;
            await database.GetCollection<BsonDocument>("plans").Find("{ name: 'free' }").ToListAsync();
            Assert.Single(await database.GetCollection<BsonDocument>("system.profile").Find("{ 'command.find': 'plans' }").ToListAsync());

            var parameters = await database.Client.GetDatabase("admin").RunCommandAsync<BsonDocument>("{ getParameter: '*' }");
            Assert.Equal(0, parameters.GetValue("indexBuildMinAvailableDiskSpaceMB", 0).ToInt32());
            await database.RunCommandAsync<BsonDocument>(lastCommand);
        }
    }

    private sealed class Profiled : MongoDbFixture
    {
        public IMongoDatabase Shop => field ??= new MongoClient(Server.ConnectionString).GetDatabase("test");

        /// <summary>The start does not depend on the log.</summary>
        protected override MongoDbSpec Configure(MongoDbSpec spec) => spec with { Arguments = ["--logpath", "mongod.log"] };

        protected override async Task OnStartedAsync(CancellationToken cancellationToken)
        {
            await Shop.RunCommandAsync<BsonDocument>("{ profile: 2 }", cancellationToken: cancellationToken);
            var plans = Shop.GetCollection<BsonDocument>("plans");
            await plans.InsertOneAsync(new("name", "free"), cancellationToken: cancellationToken);
            await plans.Find("{}").ToListAsync(cancellationToken);
        }
    }
}
