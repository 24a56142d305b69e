using Armadillo.Testing.MongoDb;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Examples.MongoDb.FirstTest;

#region src/Armadillo.Testing.MongoDb/README.md
public sealed class OrderTests(TestMongoDb database) : IClassFixture<MongoDbFixture>
{
    [Fact]
    public async Task An_order_is_stored()
    {
        using var client = new MongoClient(database.ConnectionString);
        var orders = client.GetDatabase(database.Name).GetCollection<BsonDocument>("orders");

        await orders.InsertOneAsync(new BsonDocument("product", "tea"));

        Assert.Equal(1, await orders.CountDocumentsAsync("{}"));
    }
}
#endregion
