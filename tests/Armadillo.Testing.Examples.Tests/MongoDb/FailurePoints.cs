using Armadillo.Testing.MongoDb;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Examples.MongoDb.FailurePoints;

#region docs/servers/mongodb.md
public sealed class RetryTests(MongoDbServer mongo) : IClassFixture<MongoDbFixture>
{
    [Fact]
    public async Task An_insert_survives_a_lost_connection()
    {
        using var client = new MongoClient(mongo.ConnectionString);
        var orders = client.GetDatabase("test").GetCollection<BsonDocument>("orders");
        await using var point = await mongo.FailCommandAsync(CommandFailure.CloseConnection("insert").Once());

        await orders.InsertOneAsync(new BsonDocument("product", "tea"));

        Assert.Equal(1, await orders.CountDocumentsAsync("{}"));
    }
}
#endregion
