using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Armadillo.Testing.MongoDb.Tests;

public sealed class StartupBaselineTests
{
    [Fact]
    [Needs("mongod")]
    public async Task The_indexes_that_an_application_creates_at_startup_stay_and_those_of_a_test_do_not()
    {
        await using var tests = new TestSeries<Verified>(() => new()
        {
            BaselineApplication = db => GetCustomers(db.ConnectionString).Indexes
                .CreateOneAsync(new CreateIndexModel<BsonDocument>("{ email: 1 }")),
        });

        await tests.RunAsync(async () =>
        {
            var customers = GetCustomers(tests.Fixture.ConnectionString);
            await customers.Indexes.CreateOneAsync(new CreateIndexModel<BsonDocument>("{ name: 1 }"));
            await customers.InsertOneAsync(new BsonDocument("name", "Ada"));
        });

        await tests.RunAsync(async () =>
        {
            var customers = GetCustomers(tests.Fixture.ConnectionString);
            var indexes = await (await customers.Indexes.ListAsync()).ToListAsync();
            Assert.Equal(["_id_", "email_1"], indexes.Select(index => index["name"].AsString));
            Assert.Equal(0, await customers.CountDocumentsAsync("{}"));
        });

        static IMongoCollection<BsonDocument> GetCustomers(string connectionString) =>
            new MongoClient(connectionString).GetDatabase("test").GetCollection<BsonDocument>("customers");
    }

    private sealed class Verified : MongoDbFixture
    {
        protected override void ConfigureServices(IServiceCollection services) =>
            services.Configure<TestOptions>(options => options.VerifyReset = true);
    }
}
