using Armadillo.Testing.Recordings.Results;
using Microsoft.Extensions.DependencyInjection;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Armadillo.Testing.MongoDb.Tests;

[ObserveConnections]
public sealed class StrictMongoDb : MongoDbFixture
{
    protected override void ConfigureServices(IServiceCollection services) =>
        services.Configure<TestOptions>(options => options.StrictRecordings = true);
}

[Needs("mongod")]
[Slow]
public sealed class StrictRecordingTests(TestMongoDb database) : IClassFixture<StrictMongoDb>
{
    [Fact]
    public async Task Writes_that_no_response_counts_do_not_pass_as_zero_rows()
    {
        var settings = MongoClientSettings.FromConnectionString(database.ConnectionString);
        settings.MaxConnectionPoolSize = 1;
        using var client = new MongoClient(settings);
        var orders = client.GetDatabase(database.Name).GetCollection<BsonDocument>("orders");

        var sent = await database.RecordRequestsAsync(async () =>
        {
            await orders.WithWriteConcern(WriteConcern.Unacknowledged).InsertOneAsync([]);
            await orders.Aggregate().AppendStage<BsonDocument>("{ $out: 'copies' }").ToCollectionAsync();
        });

        sent.AssertExactly(2);
        Assert.All(sent, entry => Assert.Throws<InvalidOperationException>(() => entry.RowCount));
    }
}
