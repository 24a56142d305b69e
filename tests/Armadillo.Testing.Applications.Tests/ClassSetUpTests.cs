using Armadillo.Testing.Adapters;
using Armadillo.Testing.MariaDb;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.Redis;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;
using StackExchange.Redis;
using static Armadillo.Testing.Applications.Tests.ShopDatabase;

namespace Armadillo.Testing.Applications.Tests;

/// <summary>Each test starts with what its fixture and its class have set up, and no other class sees that.</summary>
public sealed class ClassSetUpTests
{
    private const string Slow = "slow reset";

    [Theory]
    [InlineData(1, false)]
    [MatrixData(2, false)]
    [InlineData(3, true)]
    [MatrixData(4, true)]
    public async Task When_the_tests_of_classes_alternate_each_has_the_data_that_it_has_alone(int seed, bool isMariaDb)
    {
        var products = isMariaDb ? "SELECT group_concat(product ORDER BY product) FROM orders" : Products;
        (string SetUp, string Expected)[] plans =
        [
            ("SELECT 1", "tea"),
            ("INSERT INTO orders VALUES ('milk')", "milk,tea"),
            ("UPDATE orders SET product = 'rice'", "rice"),
            ("ALTER TABLE orders ADD note text; INSERT INTO orders (product) VALUES ('salt')", "salt,tea"),
        ];
        await using var tests = await Series.StartAsync(() => CreateShop(isMariaDb, verifyReset: Matrix.IsRequested));
        var shop = tests.Fixture;
        var classes = new Dictionary<int, ClassSeries<ShopDatabase>>();
        int[] order = [0, 0, 1, 1, 1, 2, 2, 2, 3, 3];
        var random = new Random(seed);
        random.Shuffle(order);

        foreach (var index in order)
        {
            if (classes.TryAdd(index, new ClassSeries<ShopDatabase>(tests, $"Class{index}")))
            {
                await classes[index].SetUpAsync(() => shop.RunAsync(plans[index].SetUp));
            }

            var change = random.Next(5) == 0 ? "DROP TABLE orders" : "INSERT INTO orders (product) VALUES ('own')";
            await classes[index].RunAsync(async () =>
            {
                Assert.Equal((index, plans[index].Expected), (index, await shop.RunAsync(products)));
                await shop.RunAsync(change);
            });
        }
    }

    [Fact]
    public async Task With_Shared_all_classes_get_what_a_set_up_writes_until_its_teardown_removes_it()
    {
        await using var tests = await Series.StartAsync(() => new ShopCache { FirstProduct = "tea", ClassSetUps = ClassSetUpMode.Shared });
        var shop = tests.Fixture;
        var (first, second) = (new ClassSeries<ShopCache>(tests, "First"), new ClassSeries<ShopCache>(tests, "Second"));

        await first.SetUpAsync(() => shop.AddAsync("milk"));
        await first.RunAsync(() => shop.AddAsync("crumbs"));
        await first.EndAsync();
        await second.SetUpAsync(() => shop.AddAsync("rice"));
        await second.RunAsync(() => shop.ExpectAsync("milk,rice,tea"));
        await second.EndAsync(() => ShopCache.RunAsync(shop.ConnectionString, "LREM", ShopCache.Key, 0, "rice"));

        await tests.RunAsync(() => shop.ExpectAsync("milk,tea"));
    }

    [Fact]
    public async Task Rows_of_a_set_up_and_of_a_teardown_are_removed_by_the_fast_path()
    {
        await using var tests = await Series.StartAsync(() => CreateShop());
        var first = new ClassSeries<ShopDatabase>(tests, "First");
        var second = new ClassSeries<ShopDatabase>(tests, "Second");

        await first.SetUpAsync(() => Insert(tests, "milk"));
        var output = await first.RunAsync(() => Expect(tests, "milk,tea"));
        await first.EndAsync(() => Insert(tests, "crumbs"));
        output += await second.RunAsync(() => Expect(tests, "tea"));
        await second.EndAsync(() => Insert(tests, "crumbs"));
        output += await tests.RunAsync(() => Expect(tests, "tea"));

        Assert.DoesNotContain(Slow, output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_set_up_that_waits_for_a_test_of_another_class_lets_it_have_the_servers()
    {
        await using var tests = await Series.StartAsync(() => new Impatient());
        var first = new ClassSeries<Impatient>(tests, "First");
        var cache = tests.Fixture;
        await first.BeginSetUpAsync(() => AddKeyAsync("before"));

        await tests.RunAsync(async () => Assert.Equal(1, await AddKeyAsync("own")));
        await first.SetUpAsync(() => AddKeyAsync("after"));

        await first.RunAsync(async () => Assert.Equal(3, await AddKeyAsync("own")));

        async Task<long> AddKeyAsync(string key)
        {
            await using var connection = await ConnectionMultiplexer.ConnectAsync(cache.ConnectionString);
            await connection.GetDatabase().StringSetAsync(key, 1);
            return (long)await connection.GetDatabase().ExecuteAsync("DBSIZE");
        }
    }

    [Fact]
    public async Task A_set_up_can_reset_the_servers_and_capture_a_baseline_for_all_classes()
    {
        await using var tests = await Series.StartAsync(CreateCache);
        var first = new ClassSeries<ShopCache>(tests, "First");

        await first.SetUpAsync(async () =>
        {
            await tests.Fixture.AddAsync("crumbs");
            await tests.Fixture.ResetAsync();
            await tests.Fixture.AddAsync("milk");
            await tests.Fixture.CaptureBaselineAsync();
            await tests.Fixture.AddAsync("rice");
        });

        await first.RunAsync(() => tests.Fixture.ExpectAsync("milk,rice,tea"));
        await tests.RunAsync(() => tests.Fixture.ExpectAsync("milk,tea"));
    }

    [Fact]
    public async Task After_a_fresh_topology_the_tests_of_a_class_are_refused_and_others_go_on()
    {
        await using var tests = await Series.StartAsync(CreateCache);
        var first = new ClassSeries<ShopCache>(tests, "First");
        await first.SetUpAsync(() => tests.Fixture.AddAsync("milk"));
        await first.RunAsync(() => tests.Fixture.Topology.RemoveInstanceAsync(tests.Fixture.Topology.Instances[0]));

        Assert.Matches("a fresh topology has replaced the one.* after test 1: redis was removed", await first.RunRefusedAsync());
        await tests.RunAsync(() => tests.Fixture.ExpectAsync("tea"));
    }

    [Fact]
    public async Task A_set_up_that_cannot_hold_other_tests_back_is_not_seen_by_them_and_fails_its_class_if_it_has_written()
    {
        await using var tests = await Series.StartAsync(CreateCache);
        var reader = new ClassSeries<ShopCache>(tests, "Reader") { Access = SetUpAccess.None };
        await reader.BeginSetUpAsync(() => tests.Fixture.ExpectAsync("tea"));
        await tests.RunAsync(() => tests.Fixture.AddAsync("rice"));
        var first = new ClassSeries<ShopCache>(tests, "First") { Access = SetUpAccess.None };

        await first.BeginSetUpAsync(() => tests.Fixture.AddAsync("milk"));
        await tests.RunAsync(() => tests.Fixture.ExpectAsync("tea"));

        Assert.Contains("other tests used the servers while First was set up", await first.RunRefusedAsync(), StringComparison.Ordinal);
        await reader.RunAsync(() => tests.Fixture.ExpectAsync("tea"));
    }

    [Fact]
    public async Task A_set_up_that_changes_rows_after_another_test_has_reset_them_fails_its_class()
    {
        await using var tests = await Series.StartAsync(() => CreateShop());
        var first = new ClassSeries<ShopDatabase>(tests, "First") { Access = SetUpAccess.None };
        await first.BeginSetUpAsync(() => Expect(tests, "tea"));
        await tests.RunAsync(() => Expect(tests, "tea"));

        await first.BeginSetUpAsync(() => Insert(tests, "milk"));

        Assert.Contains("other tests used the servers while First was set up", await first.RunRefusedAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Set_ups_that_take_two_fixtures_in_opposite_orders_both_get_them()
    {
        await using var tests = await Series.StartAsync(CreateCache);
        await using var other = tests.Create(CreateCache);
        await tests.SupplyAsync(other);
        var first = new ClassSeries<ShopCache>(tests, "First");
        var second = new ClassSeries<ShopCache>(tests, "Second");
        await first.BeginSetUpAsync(() => tests.Fixture.AddAsync("milk"));
        await second.BeginSetUpAsync(() => other.AddAsync("rice"));

        await Task.WhenAll(
            Task.Run(() => first.SetUpAsync(() => other.AddAsync("milk"))),
            Task.Run(() => second.SetUpAsync(() => tests.Fixture.AddAsync("rice"))));

        foreach (var shop in new[] { tests.Fixture, other })
        {
            await first.RunAsync(() => shop.ExpectAsync("milk,tea"), shop);
            await second.RunAsync(() => shop.ExpectAsync("rice,tea"), shop);
        }
    }

    internal static ShopCache CreateCache() => new() { FirstProduct = "tea" };

    private static ShopDatabase CreateShop(bool isMariaDb = false, bool verifyReset = false) =>
        new(isMariaDb ? CreateMariaDb(Seed("tea")) : new PostgresSpec { Migrations = [SqlMigration.FromSql(Seed("tea"))] })
        {
            VerifyReset = verifyReset,
        };

    private static Task<string> Insert(TestSeries<ShopDatabase> tests, string product) =>
        tests.Fixture.RunAsync($"INSERT INTO orders VALUES ('{product}')");

    private static async Task Expect(TestSeries<ShopDatabase> tests, string products) =>
        Assert.Equal(products, await tests.Fixture.RunAsync(Products));

    private sealed class Impatient : RedisFixture
    {
        protected override void ConfigureServices(IServiceCollection services) =>
            services.Configure<TestOptions>(options => options.IdleTimeout = TimeSpan.FromSeconds(1));
    }
}
