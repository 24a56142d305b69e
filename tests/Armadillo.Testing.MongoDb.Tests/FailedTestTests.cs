using Armadillo.Testing;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.RequestFailures;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Armadillo.Testing.MongoDb.Tests;

[Needs("mongod")]
public sealed class FailedTestTests(SharedSeries<FailedTestTests.Quiet> shared) : IClassFixture<SharedSeries<FailedTestTests.Quiet>>
{
    [Fact]
    public async Task A_failed_test_shows_the_documents_of_the_server()
    {
        var id = ObjectId.GenerateNewId();
        var series = shared.Tests;

        var exclusive = await series.RunFailingAsync(async () =>
        {
            await InsertAsync(series.Fixture.ConnectionString);
            Assert.Fail("on purpose");
        });

        Assert.Contains("the test has changed 1 row of mongo", exclusive, StringComparison.Ordinal);
        Assert.Contains($"orders  _id.$oid={id}, product=tea", exclusive, StringComparison.Ordinal);

        async Task InsertAsync(string url)
        {
            using var client = new MongoClient(url);
            var orders = client.GetDatabase(new MongoUrl(url).DatabaseName).GetCollection<BsonDocument>("orders");
            await orders.InsertOneAsync(new BsonDocument { { "_id", id }, { "product", "tea" } });
        }
    }

    [Fact]
    public async Task A_failed_test_shows_GUIDs_as_the_application_writes_them()
    {
        var (id, owner) = (Guid.NewGuid(), Guid.NewGuid());
        var series = shared.Tests;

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
    }

    [Fact]
    public async Task A_duplicate_key_in_an_index_that_is_not_unique_fails_the_test()
    {
        var tests = shared.Tests;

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

    [Fact]
    public async Task A_point_that_was_never_hit_fails_its_test_and_is_cleared_on_a_suspended_server()
    {
        var tests = shared.Tests;

        var (_, problems) = await tests.TryRunAsync(
            async () =>
            {
                await tests.Fixture.Topology["mongodb"].FailurePoints.SetAsync("failCommand", CommandFailure.Error(1, "insert"));
                await tests.Fixture.Server.Instance.SuspendAsync();
            },
            [tests.Fixture]);

        Assert.Equal(
            "The failure point 'failCommand' of mongodb (enable) was never hit. If that may happen, add AllowNoEffect().",
            Assert.IsType<FailurePointNotHitException>(Assert.Single(problems)).Message);
        await tests.RunAsync(() =>
            new MongoClient(tests.Fixture.ConnectionString).GetDatabase("test").GetCollection<BsonDocument>("any").InsertOneAsync([]));
    }

    [ObserveConnections]
    public sealed class Quiet : MongoDbFixture
    {
        protected override void ConfigureServices(IServiceCollection services) => services
            .Configure<ArmadilloOptions>(options => options.Retention = Retention.Delete)
            .Configure<TestOptions>(options => options.FailureBundles = false);
    }
}
