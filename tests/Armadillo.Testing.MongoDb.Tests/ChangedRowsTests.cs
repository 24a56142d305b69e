using Armadillo.Testing.Tests.Baselines;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Armadillo.Testing.MongoDb.Tests;

[Needs("mongod")]
public sealed class ChangedRowsTests
{
    [Fact]
    public async Task A_failed_test_shows_the_documents_of_the_server_or_of_its_own_database()
    {
        var id = ObjectId.GenerateNewId();
        await using var series = new TestSeries<MongoDbFixture>(() => new MongoDbFixture());

        var isolated = await series.RunFailingAsync<TestMongoDb>(async database =>
        {
            await InsertAsync(database.ConnectionString);
            await InsertAsync(database.ConnectionString.Replace(database.Name, "of_another_test", StringComparison.Ordinal));
        });
        var exclusive = await series.RunFailingAsync(async () =>
        {
            await InsertAsync(series.Fixture.ConnectionString);
            Assert.Fail("on purpose");
        });

        Assert.Contains("the test has changed 1 row of its TestMongoDb: orders (1 added)", isolated, StringComparison.Ordinal);
        Assert.Contains("the test has changed 1 row of mongo", exclusive, StringComparison.Ordinal);
        Assert.All([isolated, exclusive], text => Assert.Contains($"orders  _id.$oid={id}, product=tea", text, StringComparison.Ordinal));

        async Task InsertAsync(string url)
        {
            using var client = new MongoClient(url);
            var orders = client.GetDatabase(new MongoUrl(url).DatabaseName).GetCollection<BsonDocument>("orders");
            await orders.InsertOneAsync(new BsonDocument { { "_id", id }, { "product", "tea" } });
        }
    }

    [Fact]
    public async Task A_failed_test_shows_GUIDs_as_the_application_writes_them_and_no_routine_log()
    {
        var (id, owner) = (Guid.NewGuid(), Guid.NewGuid());
        await using var series = new TestSeries<MongoDbFixture>(() => new MongoDbFixture());

        var output = await series.RunFailingAsync<TestMongoDb>(async database =>
        {
            using var client = new MongoClient(database.ConnectionString);
            await client.GetDatabase(database.Name).GetCollection<BsonDocument>("plants").InsertOneAsync(new BsonDocument
            {
                ["_id"] = new BsonBinaryData(id, GuidRepresentation.Standard),
                ["owners"] = new BsonArray { new BsonBinaryData(owner, GuidRepresentation.CSharpLegacy) },
            });
        });

        Assert.Contains($"plants  _id={id}, owners[0]={owner}", output, StringComparison.Ordinal);
        Assert.DoesNotContain("Connection accepted", output, StringComparison.Ordinal);
    }
}
