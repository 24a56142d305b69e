using Armadillo.Testing.MariaDb;
using Armadillo.Testing.Redis;
using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.Applications.Tests.GuardedWrites;

public sealed class WriteCounterTests
{
    private static readonly MariaDbSpec _mariaDb = new()
    {
        Migrations = [SqlMigration.FromSql("CREATE TABLE orders (product varchar(9) PRIMARY KEY)")],
    };

    [Fact]
    public async Task Redis_tells_a_guarded_seed_from_a_cached_lookup()
    {
        await using var tests = new TestSeries<RedisFixture>(() => new());
        foreach (var own in new[] { "rice", "salt" })
        {
            var series = new ClassSeries<RedisFixture>(tests, own, typeof(OnRedis));
            await series.SetUpAsync(() => OnRedis.RunAsync(tests.Fixture, own));

            await series.RunAsync(async () => Assert.Equal($"ham,milk,{own}", await OnRedis.ListAsync(tests.Fixture)));
        }
    }

    [Fact]
    public async Task MariaDb_tells_a_guarded_seed_from_a_cached_lookup()
    {
        await using var tests = new TestSeries<ShopDatabase>(() => new(_mariaDb) { VerifyReset = false });
        foreach (var own in new[] { "rice", "salt" })
        {
            var series = new ClassSeries<ShopDatabase>(tests, own, typeof(OnMariaDb));
            await series.SetUpAsync(() => OnMariaDb.RunAsync(tests.Fixture, own));

            await series.RunAsync(async () => Assert.Equal($"ham,milk,{own}", await OnMariaDb.ListAsync(tests.Fixture)));
        }
    }

    private static class OnRedis
    {
        private static bool _isSeeded;
        private static string? _cached;

        public static async Task RunAsync(RedisFixture fixture, string own)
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

        public static Task<string?> ListAsync(RedisFixture fixture) =>
            fixture.Server.ExecuteAsync("EVAL", "return table.concat(redis.call('ZRANGE', 'orders', 0, -1), ',')", "0");

        private static Task<string?> AddAsync(RedisFixture fixture, string product) =>
            fixture.Server.ExecuteAsync("ZADD", "orders", "0", product);
    }

    private static class OnMariaDb
    {
        private static bool _isSeeded;
        private static string? _cached;

        public static async Task RunAsync(ShopDatabase fixture, string own)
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

        public static Task<string> ListAsync(ShopDatabase fixture) =>
            fixture.RunAsync("SELECT group_concat(product ORDER BY product) FROM orders");

        private static Task<string> AddAsync(ShopDatabase fixture, string product) =>
            fixture.RunAsync($"REPLACE INTO orders VALUES ('{product}')");
    }
}
