using Armadillo.Testing.Redis;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.Hosting;
using Npgsql;
using static Armadillo.Testing.Applications.Tests.ShopDatabase;

namespace Armadillo.Testing.Applications.Tests.Level1;

/// <summary>Work that a static field limits to one run serves all classes that use the field, and nothing else is shared.</summary>
public sealed class OnceOnlySetUpTests(InferringShop shared) : IClassFixture<InferringShop>, IAsyncLifetime
{
    private static string _addressForInitializer = "";

    private readonly TestSeries<ShopDatabase> _tests = shared.Tests;

    private string Address => _tests.Fixture.ConnectionString;

    public Task InitializeAsync() => Task.CompletedTask;

    /// <summary>No work reaches a class that does not use its field, so the tests can share one server.</summary>
    public Task DisposeAsync() => _tests.RunAsync(() => ExpectAsync("tea"));

    [Fact]
    public async Task A_later_set_up_reads_the_work_of_the_first_one_and_each_adds_rows_for_its_own_class()
    {
        foreach (var own in new[] { "rice", "salt" })
        {
            var series = Create(own, typeof(Flag<byte>));
            await series.SetUpAsync(async () =>
            {
                var address = Address;
                await Flag<byte>.SeedAsync(address);
                Assert.Equal("milk,tea", await RunAsync(address, Products));
                await InsertAsync(address, own);
            });

            await series.RunAsync(() => ExpectAsync($"milk,{own},tea"));
            await series.EndAsync();
            await _tests.RunAsync(() => ExpectAsync("tea"));
        }
    }

    [Fact]
    public async Task A_cached_login_serves_a_class_with_other_fixtures_and_its_output_names_the_field()
    {
        var (first, second) = (Create("First", typeof(Login)), Create("Second", typeof(OtherFixture)));

        await first.SetUpAsync(() => Login.GetAsync(Address));
        await first.EndAsync();
        await second.SetUpAsync(() => OtherFixture.InitializeAsync(Address));
        var output = await second.RunAsync(() => ExpectAsync("admin,tea"));
        var failed = await second.RunFailingAsync(() => ExpectAsync("tea"));

        Assert.Contains("the set-up of First wrote, because Login._token lets that work run only once", output, StringComparison.Ordinal);
        Assert.DoesNotContain("ClassSetUps", failed, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_static_data_source_does_not_share_the_rows_that_a_class_writes_through_it()
    {
        foreach (var own in new[] { "rice", "salt" })
        {
            var series = Create(own, typeof(CachedSource));
            await series.SetUpAsync(() => CachedSource.InsertAsync(Address, own));

            await series.RunAsync(() => ExpectAsync($"{own},tea"));
        }
    }

    [Fact]
    public async Task A_static_data_source_does_not_share_the_rows_from_before_its_creation()
    {
        foreach (var own in new[] { "rice", "salt" })
        {
            var series = Create(own, typeof(LateSource));
            await series.SetUpAsync(async () =>
            {
                await InsertAsync(Address, own);
                LateSource.Get(Address);
            });

            await series.RunAsync(() => ExpectAsync($"{own},tea"));
        }
    }

    [Fact]
    public async Task A_login_in_a_static_memory_cache_serves_later_classes()
    {
        foreach (var name in new[] { "First", "Second" })
        {
            var series = Create(name, typeof(CachedLogin));
            await series.SetUpAsync(() => CachedLogin.GetAsync(Address));

            await series.RunAsync(() => ExpectAsync("admin,tea"));
        }
    }

    [Fact]
    public async Task All_work_after_a_flag_is_shared_and_the_rows_that_its_caller_adds_are_not()
    {
        foreach (var own in new[] { "rice", "salt" })
        {
            var series = Create(own, typeof(FlagFirst));
            await series.SetUpAsync(() => FlagFirst.InitializeAsync(Address, own));

            await series.RunAsync(() => ExpectAsync($"ham,milk,{own},tea"));
        }
    }

    [Fact]
    public async Task A_static_application_that_writes_nothing_does_not_share_the_rows_from_before_its_start()
    {
        using var host = CreateHost(Address, "SELECT 1");
        foreach (var own in new[] { "rice", "salt" })
        {
            var series = Create(own, typeof(StartedOnce));
            await series.SetUpAsync(async () =>
            {
                await InsertAsync(Address, own);
                await StartedOnce.StartAsync(host);
            });

            await series.RunAsync(() => ExpectAsync($"{own},tea"));
        }

        await host.StopAsync();
    }

    [Fact]
    public async Task Work_that_is_committed_after_its_flag_was_set_is_shared()
    {
        foreach (var name in new[] { "First", "Second" })
        {
            var series = Create(name, typeof(FlagInTransaction));
            await series.SetUpAsync(() => FlagInTransaction.SeedAsync(Address));

            await series.RunAsync(() => ExpectAsync("milk,tea"));
        }
    }

    [Fact]
    public async Task Work_whose_flag_a_teardown_has_cleared_is_done_again_from_the_start()
    {
        foreach (var clears in new[] { true, false, false })
        {
            var series = Create("Class", typeof(Flag<short>));
            await series.SetUpAsync(() => Flag<short>.SeedAsync(Address));

            await series.RunAsync(() => ExpectAsync("milk,tea"));
            await series.EndAsync(() => Task.FromResult(Flag<short>.IsDone = !clears));
        }
    }

    [Fact]
    public async Task A_static_constructor_that_writes_during_a_set_up_serves_the_later_classes()
    {
        foreach (var own in new[] { "rice", "salt" })
        {
            var series = Create(own, typeof(SeedInInitializer));
            await series.SetUpAsync(() => SeedInInitializer.InsertAsync(_addressForInitializer = Address, own));

            await series.RunAsync(() => ExpectAsync($"milk,{own},tea"));
        }
    }

    [Fact]
    public async Task With_PerClass_a_flag_shares_nothing_and_the_failures_name_the_declaration()
    {
        var warnings = new RunWarnings();
        await using var tests = Series.AtLevel1(
            () => new ShopCache { FirstProduct = "tea", ClassSetUps = ClassSetUpMode.PerClass }, warnings);
        var first = new ClassSeries<ShopCache>(tests, "First", typeof(CacheFlag));
        var second = new ClassSeries<ShopCache>(tests, "Second", typeof(CacheFlag));
        var withoutTests = new ClassSeries<ShopCache>(tests, "Third", typeof(CacheFlag));

        foreach (var series in new[] { first, second, withoutTests })
        {
            await series.SetUpAsync(() => CacheFlag.SeedAsync(tests.Fixture.ConnectionString));
        }

        await withoutTests.EndAsync();
        var output = await second.RunFailingAsync(() => tests.Fixture.ExpectAsync("milk,tea"));

        Assert.Contains("fixture.OnceAsync(", output, StringComparison.Ordinal);
        Assert.Contains("fixture.OnceAsync(", Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task With_Shared_all_classes_get_what_a_set_up_writes_until_its_teardown_removes_it()
    {
        var warnings = new RunWarnings();
        await using var tests = Series.AtLevel1(
            () => new ShopCache { FirstProduct = "tea", ClassSetUps = ClassSetUpMode.Shared }, warnings);
        var shop = tests.Fixture;
        var (first, second) = (new ClassSeries<ShopCache>(tests, "First"), new ClassSeries<ShopCache>(tests, "Second"));

        await first.SetUpAsync(() => shop.AddAsync("milk"));
        await first.RunAsync(() => shop.AddAsync("crumbs"));
        await first.EndAsync();
        await second.SetUpAsync(() => shop.AddAsync("rice"));
        await second.RunAsync(() => shop.ExpectAsync("milk,rice,tea"));
        await second.EndAsync(() => ShopCache.RunAsync(shop.ConnectionString, "LREM", ShopCache.Key, 0, "rice"));

        await tests.RunAsync(() => shop.ExpectAsync("milk,tea"));
        Assert.Empty(warnings);
    }

    [Fact]
    public async Task Parallel_set_ups_with_a_lock_around_the_start_do_not_stall()
    {
        var warnings = new RunWarnings();
        await using var tests = Series.AtLevel1(() => LockedStart.Database, warnings);

        await Task.WhenAll(Enumerable.Range(1, 3).Select(number => Task.Run(async () =>
        {
            var series = new ClassSeries<RedisFixture>(tests, $"Class{number}", typeof(LockedStart));
            await series.SetUpAsync(LockedStart.InitializeAsync);
            await series.RunAsync(async () => Assert.Equal("tea", await ShopCache.ListAsync(tests.Fixture.ConnectionString)));
        })));

        Assert.Empty(warnings);
    }

    private static Task<string> InsertAsync(string address, string product) =>
        RunAsync(address, $"INSERT INTO orders VALUES ('{product}')");

    private ClassSeries<ShopDatabase> Create(string name, Type classFixture) => new(_tests, name, classFixture);

    private async Task ExpectAsync(string products) => Assert.Equal(products, await _tests.Fixture.RunAsync(Products));

    /// <summary>The type argument gives each test its own static field.</summary>
    private static class Flag<T>
    {
        public static bool IsDone { get; set; }

        public static async Task SeedAsync(string address)
        {
            if (!IsDone)
            {
                await InsertAsync(address, "milk");
                IsDone = true;
            }
        }
    }

    private static class CacheFlag
    {
        private static bool _isDone;

        public static async Task SeedAsync(string address)
        {
            if (!_isDone)
            {
                await ShopCache.AddAsync(address, "milk");
                _isDone = true;
            }
        }
    }

    private static class FlagFirst
    {
        private static bool _hasBegun;

        public static async Task InitializeAsync(string address, string product)
        {
            await SeedAsync(address);
            await InsertAsync(address, product);
        }

        private static async Task SeedAsync(string address)
        {
            if (!_hasBegun)
            {
                _hasBegun = true;
                await InsertAsync(address, "ham");
                await InsertAsync(address, "milk");
            }
        }
    }

    private static class StartedOnce
    {
        private static Task? _start;

        public static Task StartAsync(IHost host) => _start ??= host.StartAsync();
    }

    private static class Login
    {
        private static string? _token;

        public static async Task<string> GetAsync(string address) => _token ??= $"token{await InsertAsync(address, "admin")}";
    }

    private static class OtherFixture
    {
        public static Task<string> InitializeAsync(string address) => Login.GetAsync(address);
    }

    private static class CachedSource
    {
        private static NpgsqlDataSource? _source;

        public static async Task InsertAsync(string address, string product)
        {
            _source ??= NpgsqlDataSource.Create($"{address};Pooling=false");
            await using var command = _source.CreateCommand($"INSERT INTO orders VALUES ('{product}')");
            await command.ExecuteNonQueryAsync();
        }
    }

    private static class LateSource
    {
        private static NpgsqlDataSource? _source;

        public static NpgsqlDataSource Get(string address) => _source ??= new NpgsqlDataSourceBuilder(address).Build();
    }

    private static class CachedLogin
    {
        private static readonly MemoryCache _cache = new(new MemoryCacheOptions());

        public static Task<string?> GetAsync(string address) => _cache.GetOrCreateAsync("admin", async _ =>
        {
            await InsertAsync(address, "admin");
            return "token";
        });
    }

    private static class FlagInTransaction
    {
        private static bool _isDone;

        public static async Task SeedAsync(string address)
        {
            await using var connection = new NpgsqlConnection($"{address};Pooling=false");
            await connection.OpenAsync();
            await using var insert = new NpgsqlCommand("BEGIN; INSERT INTO orders VALUES ('milk')", connection);
            await using var commit = new NpgsqlCommand("COMMIT", connection);
            if (!_isDone)
            {
                await insert.ExecuteNonQueryAsync();
                _isDone = true;
            }

            await commit.ExecuteNonQueryAsync();
        }
    }

    private static class SeedInInitializer
    {
        static SeedInInitializer()
        {
            using var connection = new NpgsqlConnection($"{_addressForInitializer};Pooling=false");
            connection.Open();
            using var command = new NpgsqlCommand("INSERT INTO orders VALUES ('milk')", connection);
            command.ExecuteNonQuery();
        }

        public static Task<string> InsertAsync(string address, string product) => OnceOnlySetUpTests.InsertAsync(address, product);
    }

    private static class LockedStart
    {
        private static readonly SemaphoreSlim _gate = new(1);

        static LockedStart() => Database = new RedisFixture();

        public static RedisFixture Database { get; }

        /// <summary>Between the two locks, the first class has the servers, and the second one would get the lock.</summary>
        public static async Task InitializeAsync()
        {
            await RunLockedAsync(() => Database.StartAsync());
            await RunLockedAsync(() => ShopCache.SeedAsync(Database.ConnectionString, "tea"));
        }

        private static async Task RunLockedAsync(Func<Task> workAsync)
        {
            await _gate.WaitAsync();
            try
            {
                await workAsync();
            }
            finally
            {
                _gate.Release();
            }
        }
    }
}
