using Armadillo.Testing.MongoDb;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Examples.MongoDb.FirstTest;

#region docs/servers/mongodb.md
public sealed class Shop() : MongoDbFixture(MongoMigration.FromDirectory("seed"));

public sealed class CustomerTests(TestMongoDb database) : IClassFixture<Shop>
{
    [Fact]
    public async Task An_address_is_registered_only_once()
    {
        using var client = new MongoClient(database.ConnectionString);
        var customers = client.GetDatabase(database.Name).GetCollection<BsonDocument>("customers");

        await Assert.ThrowsAsync<MongoWriteException>(() => customers.InsertOneAsync(new("email", "ada@example.com")));

        Assert.Equal(2, await customers.CountDocumentsAsync("{}"));
    }
}
#endregion
