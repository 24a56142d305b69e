using System.Globalization;
using Armadillo.Testing.MariaDb;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.Redis;
using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.Applications.Tests.Level1.GuardedWrites;

public sealed class WriteCounterTests(WriteCounterTests.SharedMariaDb mariaDb) : IClassFixture<WriteCounterTests.SharedMariaDb>
{
    [Fact]
    public async Task Redis_tells_a_guarded_seed_from_a_cached_lookup()
    {
        await using var tests = Series.AtLevel1(() => new RedisFixture());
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
        var tests = mariaDb.Tests;
        foreach (var own in new[] { "rice", "salt" })
        {
            var series = new ClassSeries<ShopDatabase>(tests, own, typeof(OnMariaDb));
            await series.SetUpAsync(() => OnMariaDb.RunAsync(tests.Fixture, own));

            await series.RunAsync(async () => Assert.Equal($"ham,milk,{own}", await OnMariaDb.ListAsync(tests.Fixture)));
        }
    }

    [Fact]
    public async Task PostgreSQL_counts_a_guarded_setting()
    {
        var spec = new PostgresSpec { Superuser = true, Migrations = [SqlMigration.FromSql(ShopDatabase.Orders)] };
        await using var tests = Series.AtLevel1(() => new ShopDatabase(spec));

        await ExpectSettingInLaterClassAsync<PostgresSpec>(
            tests,
            "ALTER SYSTEM SET work_mem = 777",
            "SELECT setting FROM pg_file_settings WHERE name = 'work_mem' AND sourcefile LIKE '%auto.conf'");
    }

    [Fact]
    public Task MariaDb_counts_a_guarded_setting() => ExpectSettingInLaterClassAsync<MariaDbSpec>(
        mariaDb.Tests, "SET GLOBAL max_connect_errors = 777", "SELECT @@GLOBAL.max_connect_errors");

    [Fact]
    public async Task A_long_set_up_does_not_ask_the_server_at_each_request_and_its_lookup_still_shares_nothing()
    {
        await using var tests = Series.AtLevel1(() => new RedisFixture());
        var first = new ClassSeries<RedisFixture>(tests, "First", typeof(LongSetUp));
        var second = new ClassSeries<RedisFixture>(tests, "Second", typeof(LongSetUp));

        await first.SetUpAsync(() => LongSetUp.RunAsync(tests.Fixture));
        await second.SetUpAsync(() => LongSetUp.RunAsync(tests.Fixture));

        var infoCalls = LongSetUp.Statistics!.Split("cmdstat_info:calls=")[1].Split(',')[0];
        Assert.InRange(int.Parse(infoCalls, CultureInfo.InvariantCulture), 1, LongSetUp.Writes - 1);
        await second.RunAsync(async () => Assert.Equal($"{LongSetUp.Writes}", await tests.Fixture.Server.ExecuteAsync("GET", "count")));
    }

    private static async Task ExpectSettingInLaterClassAsync<TSpec>(TestSeries<ShopDatabase> tests, string change, string query)
    {
        foreach (var own in new[] { "rice", "salt" })
        {
            var series = new ClassSeries<ShopDatabase>(tests, own, typeof(Setting<TSpec>));
            await series.SetUpAsync(() => Setting<TSpec>.RunAsync(tests.Fixture, own, change));

            await series.RunAsync(async () => Assert.Equal("777", await tests.Fixture.RunAsync(query)));
        }
    }

    public sealed class SharedMariaDb : SharedShop
    {
        private protected override TestSeries<ShopDatabase> Create() =>
            Series.AtLevel1(() => new ShopDatabase(ShopDatabase.CreateMariaDb("CREATE TABLE orders (product varchar(9) PRIMARY KEY)")));
    }

    /// <summary>The type argument gives each test its own static field.</summary>
    private static class Setting<T>
    {
        private static bool _isChanged;

        public static async Task RunAsync(ShopDatabase fixture, string own, string change)
        {
            await fixture.RunAsync(SetUpClients.Insert(own));
            if (!_isChanged)
            {
                await fixture.RunAsync(change);
                _isChanged = true;
            }
        }
    }

    private static class LongSetUp
    {
        public const int Writes = 500;

        public static string? Statistics { get; private set; }

        public static async Task RunAsync(RedisFixture fixture)
        {
            for (var write = 0; write < Writes; write++)
            {
                await fixture.Server.ExecuteAsync("INCR", "count");
            }

            Statistics ??= await fixture.Server.ExecuteAsync("INFO", "commandstats");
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
