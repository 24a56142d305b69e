using MongoDB.Bson;
using MongoDB.Driver;

namespace Outbox.Tests;

public sealed class RetriedWriteTests(MongoDbServer mongo) : IClassFixture<MongoDbFixture>
{
    [Fact]
    public async Task A_write_whose_response_is_lost_is_retried_and_applied_once()
    {
        var stock = new MongoClient(mongo.ConnectionString).GetDatabase("shop").GetCollection<BsonDocument>("stock");
        await stock.InsertOneAsync(new("count", 10));
        var primary = await mongo.WaitForPrimaryAsync();

        // The server commits the write, and then closes the connection.
        await using var point = await primary.FailurePoints.SetAsync("onPrimaryTransactionalWrite", Fail.Enable().Once());
        await stock.UpdateOneAsync("{}", "{ $inc: { count: -1 } }");

        Assert.Equal(1, await point.CountHitsAsync());
        Assert.Equal(9, (await stock.Find("{}").SingleAsync())["count"]);
    }
}
