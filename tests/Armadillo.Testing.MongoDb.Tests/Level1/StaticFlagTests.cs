using Armadillo.Testing.Adapters;
using Armadillo.Testing.Tests.Baselines;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Armadillo.Testing.MongoDb.Tests.Level1;

public sealed class StaticFlagTests
{
    [Fact]
    [Needs("mongod")]
    public async Task A_guarded_seed_is_shared_and_a_cached_lookup_shares_nothing()
    {
        var run = new AssemblyRun(static _ => { }, configure: static services => services.UseLevel1());
        await using var tests = new TestSeries<MongoDbFixture>(() => new(), run);
        foreach (var own in new[] { "rice", "salt" })
        {
            var series = new ClassSeries<MongoDbFixture>(tests, own, typeof(SeedAndLookup));
            await series.SetUpAsync(() => SeedAndLookup.RunAsync(tests.Fixture, own));

            await series.RunAsync(async () => Assert.Equal($"ham,milk,{own}", await SeedAndLookup.ListAsync(tests.Fixture)));
        }
    }

    private static class SeedAndLookup
    {
        private static bool _isSeeded;
        private static string? _cached;

        public static async Task RunAsync(MongoDbFixture fixture, string own)
        {
            await AddAsync(fixture, "ham");
            if (!_isSeeded)
            {
                await AddAsync(fixture, "milk");
                _isSeeded = true;
            }

            await AddAsync(fixture, own);
            _cached ??= await ListAsync(fixture);
        }

        public static async Task<string> ListAsync(MongoDbFixture fixture)
        {
            var orders = await GetOrders(fixture).Find("{}").ToListAsync();
            return string.Join(',', orders.Select(order => order["product"].AsString).Distinct().Order());
        }

        private static Task AddAsync(MongoDbFixture fixture, string product) =>
            GetOrders(fixture).InsertOneAsync(new BsonDocument("product", product));

        private static IMongoCollection<BsonDocument> GetOrders(MongoDbFixture fixture) =>
            new MongoClient(fixture.ConnectionString).GetDatabase("test").GetCollection<BsonDocument>("orders");
    }
}
