using Armadillo.Testing;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.MongoDb;
using Armadillo.Testing.RequestFailures;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Examples.MongoDb.FailurePoints;

#region docs/servers/mongodb.md
[ObserveConnections]
public sealed class ObservedMongoDb : MongoDbFixture;

public sealed class RetryTests(TestMongoDb database) : IClassFixture<ObservedMongoDb>
{
    [Fact]
    public async Task An_insert_survives_a_lost_response()
    {
        using var client = new MongoClient(database.ConnectionString);
        var orders = client.GetDatabase(database.Name).GetCollection<BsonDocument>("orders");
        await database.FailurePoints.SetAsync(Requests.Writing("orders"), Fail.LoseResponse.Once());

        await orders.InsertOneAsync(new BsonDocument("product", "tea"));

        Assert.Equal(1, await orders.CountDocumentsAsync("{}"));
    }
}
#endregion
