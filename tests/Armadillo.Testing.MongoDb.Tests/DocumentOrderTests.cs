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
    public async Task A_small_collection_keeps_its_order_and_a_large_one_needs_the_setting_or_is_named(bool isSet, string order)
    {
        await using var tests = new TestSeries<Seeded>(() => new Seeded(isSet));
        Assert.Equal("", await tests.RunAsync(() => Task.WhenAll(
            tests.Fixture.Products.DeleteOneAsync("{ _id: 1 }"), tests.Fixture.Plans.DeleteOneAsync("{ _id: 1 }"))));

        await tests.RunFailingAsync(static () => throw new InvalidOperationException("on purpose"));

        Assert.Equal((order, "3 1 2"), (await ReadOrderAsync(tests.Fixture.Products), await ReadOrderAsync(tests.Fixture.Plans)));
        var notes = tests.Fixture.Topology.Events.Events.Select(e => e.Describe());
        Assert.Equal(!isSet, notes.Any(line => line.Contains("order of the rows in test.products on", StringComparison.Ordinal)));
    }

    private static async Task<string> ReadOrderAsync(IMongoCollection<BsonDocument> collection) => string.Join(
        ' ', (await collection.Find("{}").ToListAsync()).Select(document => document["_id"]).Where(id => id.IsInt32));

    private sealed class Seeded(bool restoresRowOrder) : MongoDbFixture
    {
        public IMongoCollection<BsonDocument> Products =>
            field ??= new MongoClient(Server.ConnectionString).GetDatabase("test").GetCollection<BsonDocument>("products");

        public IMongoCollection<BsonDocument> Plans => Products.Database.GetCollection<BsonDocument>("plans");

        protected override void ConfigureServices(IServiceCollection services)
        {
            base.ConfigureServices(services);
            services.Configure<TestOptions>(options => options.RestoreRowOrder = restoresRowOrder);
        }

        protected override async Task OnStartedAsync(CancellationToken cancellationToken)
        {
            BsonDocument[] numbered = [new("_id", 3), new("_id", 1), new("_id", 2)];
            await Plans.InsertManyAsync(numbered, cancellationToken: cancellationToken);
            await Products.InsertManyAsync(
                [.. Enumerable.Range(0, 998).Select(_ => new BsonDocument()), .. numbered], cancellationToken: cancellationToken);
        }
    }
}
