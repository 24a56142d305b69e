using Armadillo.Testing.RequestFailures;
using Armadillo.Testing.Tests.Baselines;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Armadillo.Testing.MongoDb.Tests;

[Needs("mongod")]
[Slow]
public sealed class RefusedErrorTests
{
    [Fact]
    public async Task A_duplicate_key_in_an_index_that_is_not_unique_fails_the_test()
    {
        await using var tests = new TestSeries<ObservedMongoDb>(static () => new ObservedMongoDb());

        var (_, problems) = await tests.TryRunAsync(InsertAsync, [tests.Fixture]);

        Assert.Contains("orders has no unique index 'code_1'. It has: _id_.", Assert.Single(problems).Message, StringComparison.Ordinal);

        async Task InsertAsync()
        {
            var server = tests.Fixture.Server;
            using var client = new MongoClient(server.ConnectionString);
            var orders = client.GetDatabase("test").GetCollection<BsonDocument>("orders");
            await orders.Indexes.CreateOneAsync(new CreateIndexModel<BsonDocument>("{ code: 1 }"));
            await server.Instance.FailurePoints.SetAsync(Requests.Writing("orders"), MongoDbErrors.DuplicateKey("code_1"));
            await orders.InsertOneAsync([]);
            Assert.Equal(1, await orders.CountDocumentsAsync("{}"));
        }
    }
}
