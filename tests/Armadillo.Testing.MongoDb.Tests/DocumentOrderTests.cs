using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Armadillo.Testing.MongoDb.Tests;

[Needs("mongod")]
[Slow]
public sealed class DocumentOrderTests
{
    [Theory]
    [InlineData(false, "3 2 1")]
    [InlineData(true, "3 1 2")]
    public async Task The_setting_restores_the_order_and_without_it_a_failed_run_names_the_collection(bool isSet, string order)
    {
        await using var tests = new TestSeries<Seeded>(() => new Seeded(isSet));
        Assert.Equal("", await tests.RunAsync(() => tests.Fixture.Products.DeleteOneAsync("{ _id: 1 }")));

        await tests.RunFailingAsync(static () => throw new InvalidOperationException("on purpose"));

        var products = await tests.Fixture.Products.Find("{}").ToListAsync();
        Assert.Equal(order, string.Join(' ', products.Select(product => product["_id"])));
        var notes = tests.Fixture.Topology.Events.Events.Select(e => e.Describe());
        Assert.Equal(!isSet, notes.Any(line => line.Contains("order of the rows in test.products on", StringComparison.Ordinal)));
    }

    private sealed class Seeded(bool restoresRowOrder) : MongoDbFixture
    {
        public IMongoCollection<BsonDocument> Products =>
            field ??= new MongoClient(Server.ConnectionString).GetDatabase("test").GetCollection<BsonDocument>("products");

        protected override void ConfigureServices(IServiceCollection services)
        {
            base.ConfigureServices(services);
            services.Configure<TestOptions>(options => options.RestoreRowOrder = restoresRowOrder);
        }

        protected override Task OnStartedAsync(CancellationToken cancellationToken) =>
            Products.InsertManyAsync([new("_id", 3), new("_id", 1), new("_id", 2)], cancellationToken: cancellationToken);
    }
}
