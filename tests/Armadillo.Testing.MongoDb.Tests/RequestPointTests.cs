using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.RequestFailures;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Armadillo.Testing.MongoDb.Tests;

[ObserveConnections]
public sealed class ObservedMongoDb : MongoDbFixture;

/// <summary>One server for several classes, because a start takes more time than their tests.</summary>
[CollectionDefinition(nameof(ObservedMongoDb))]
public sealed class SharedMongoDb : ICollectionFixture<ObservedMongoDb>;

[Needs("mongod")]
[Slow]
[Collection(nameof(ObservedMongoDb))]
public sealed class RequestPointTests(TestMongoDb database) : IDisposable
{
    private readonly MongoClient _client = new(database.ConnectionString);

    private IMongoCollection<BsonDocument> Orders => _client.GetDatabase(database.Name).GetCollection<BsonDocument>("orders");

    public void Dispose() => _client.Dispose();

    [Fact]
    public async Task The_driver_repeats_a_long_write_whose_response_is_lost_and_the_server_runs_it_once()
    {
        var point = await database.FailurePoints.SetAsync(Requests.Writing("orders"), Fail.LoseResponse.Once());
        var otherDatabase = _client.GetDatabase($"{database.Name}_other");
        await otherDatabase.GetCollection<BsonDocument>("orders").InsertOneAsync([]);
        await _client.DropDatabaseAsync(otherDatabase.DatabaseNamespace.DatabaseName);
        Assert.Equal(0, await point.CountHitsAsync());

        await Orders.FindOneAndUpdateAsync<BsonDocument>(
            "{ _id: 1 }", $"{{ $inc: {{ n: 1 }}, $set: {{ note: '{new string('x', 100_000)}' }} }}", new() { IsUpsert = true });

        Assert.Equal(1, await point.CountHitsAsync());
        Assert.Equal(1, (await Orders.Find("{}").SingleAsync())["n"]);
    }

    [Fact]
    public async Task An_aggregation_reads_and_writes_the_collections_of_its_stages()
    {
        var selection = Requests.Reading("orders").And(Requests.Reading("prices")).And(Requests.Writing("totals"));
        await database.FailurePoints.SetAsync(selection, Fail.Disconnect);
        BsonDocument[] stages =
        [
            BsonDocument.Parse("{ $facet: { all: [{ $lookup: { from: 'prices', pipeline: [], as: 'price' } }] } }"),
            BsonDocument.Parse("{ $merge: { into: 'totals' } }"),
        ];

        await Assert.ThrowsAsync<MongoConnectionException>(() => Orders.AggregateToCollectionAsync<BsonDocument>(stages));
    }

    [Fact]
    public async Task A_paused_commit_belongs_to_the_database_of_its_transaction()
    {
        await Orders.InsertOneAsync([]);
        var point = await database.FailurePoints.SetAsync(Requests.Commit, Fail.Pause);
        using var session = await _client.StartSessionAsync();
        session.StartTransaction();
        await Orders.InsertOneAsync(session, []);

        var commit = session.CommitTransactionAsync();
        await point.WaitForHitAsync();

        Assert.Equal(1, await Orders.CountDocumentsAsync("{}"));
        point.Release();
        await commit;
        Assert.Equal(2, await Orders.CountDocumentsAsync("{}"));
    }

    [Fact]
    public async Task A_ping_and_the_commit_of_one_collection_can_be_selected()
    {
        var error = MongoDbErrors.Error(8, "refused");
        await database.FailurePoints.SetAsync(Requests.Ping, Fail.Disconnect);
        await database.FailurePoints.SetAsync(Requests.Commit.And(Requests.Writing("orders")), error);

        await CommitAsync("jobs");
        await Assert.ThrowsAsync<MongoCommandException>(() => CommitAsync("orders"));
        await Assert.ThrowsAsync<MongoConnectionException>(() => Orders.Database.RunCommandAsync<BsonDocument>("{ ping: 1 }"));

        async Task CommitAsync(string collection)
        {
            await Orders.Database.CreateCollectionAsync(collection);
            using var session = await _client.StartSessionAsync();
            session.StartTransaction();
            await Orders.Database.GetCollection<BsonDocument>(collection).InsertOneAsync(session, []);
            await session.CommitTransactionAsync();
        }
    }
}
