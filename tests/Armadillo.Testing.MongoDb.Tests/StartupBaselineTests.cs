using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Armadillo.Testing.MongoDb.Tests;

public sealed class StartupBaselineTests
{
    [Fact]
    [Needs("mongod")]
    public async Task The_indexes_that_an_application_creates_at_startup_stay_and_those_of_a_test_do_not()
    {
        await using var tests = new TestSeries<Verified>(() => new() { BaselineAfterStartup = true });

        await tests.RunAsync(async () =>
        {
            var builder = Host.CreateEmptyApplicationBuilder(new() { ApplicationName = "Shop" });
            builder.Configuration["Database"] = tests.Fixture.ConnectionString;
            using var host = builder.Build();
            await GetCustomers().Indexes.CreateOneAsync(new CreateIndexModel<BsonDocument>("{ email: 1 }"));
            await host.StartAsync();
            await GetCustomers().Indexes.CreateOneAsync(new CreateIndexModel<BsonDocument>("{ name: 1 }"));
            await GetCustomers().InsertOneAsync(new BsonDocument("name", "Ada"));
            await host.StopAsync();
        });

        await tests.RunAsync(async () =>
        {
            var indexes = await (await GetCustomers().Indexes.ListAsync()).ToListAsync();
            Assert.Equal(["_id_", "email_1"], indexes.Select(index => index["name"].AsString));
            Assert.Equal(0, await GetCustomers().CountDocumentsAsync("{}"));
        });

        IMongoCollection<BsonDocument> GetCustomers() =>
            new MongoClient(tests.Fixture.ConnectionString).GetDatabase("test").GetCollection<BsonDocument>("customers");
    }

    private sealed class Verified : MongoDbFixture
    {
        protected override void ConfigureServices(IServiceCollection services) =>
            services.Configure<TestOptions>(options => options.VerifyReset = true);
    }
}
