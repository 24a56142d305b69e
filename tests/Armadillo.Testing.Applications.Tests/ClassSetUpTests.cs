using Armadillo.Testing.MariaDb;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.RabbitMq;
using Armadillo.Testing.Redis;
using Armadillo.Testing.TestLifetime.SetUps;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RabbitMQ.Client;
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
        await using var tests = new TestSeries<ShopDatabase>(() => CreateShop(isMariaDb, verifyReset: Matrix.IsRequested));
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
    public async Task Rows_of_a_set_up_and_of_a_teardown_are_removed_by_the_fast_path()
    {
        await using var tests = new TestSeries<ShopDatabase>(() => CreateShop());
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
    public async Task Another_class_on_a_fixture_that_a_set_up_has_created_gets_its_rows_and_is_told_so()
    {
        await using var tests = new TestSeries<ShopDatabase>(() => CreateShop());
        var first = new ClassSeries<ShopDatabase>(tests, "First");
        ShopDatabase shop = null!;
        await first.SetUpAsync(() => (shop = tests.Create(() => CreateShop())).RunAsync("INSERT INTO orders VALUES ('milk')"));

        var own = await first.RunAsync(() => Task.CompletedTask, shop);
        var other = await tests.RunAsync(async () => Assert.Equal("milk,tea", await shop.RunAsync(Products)), [shop]);

        Assert.Empty(own);
        Assert.Contains("because that set-up created the fixture", other, StringComparison.Ordinal);
        await shop.DisposeAsync();
    }

    [Fact]
    public async Task Keys_and_messages_of_a_set_up_are_only_for_its_class()
    {
        await using var tests = new TestSeries<Servers>(() => new(new RedisSpec { Name = "cache" }, new RabbitMqSpec { Name = "broker" }));
        var first = new ClassSeries<Servers>(tests, "First");
        await first.SetUpAsync(() => UseAsync(async (cache, channel) =>
        {
            await cache.StringSetAsync("visits", 7);
            await channel.QueueDeclareAsync("orders", durable: true, exclusive: false, autoDelete: false);
            await channel.BasicPublishAsync("", "orders", "tea"u8.ToArray());
        }));

        for (var round = 0; round < 2; round++)
        {
            await first.RunAsync(() => UseAsync(async (cache, channel) =>
            {
                Assert.Equal(8, await cache.StringIncrementAsync("visits"));
                Assert.NotNull(await channel.BasicGetAsync("orders", autoAck: true));
            }));
            await tests.RunAsync(() => UseAsync(async (cache, channel) =>
            {
                Assert.Equal(1, await cache.StringIncrementAsync("visits"));
                await Assert.ThrowsAnyAsync<Exception>(() => channel.QueueDeclarePassiveAsync("orders"));
            }));
        }

        async Task UseAsync(Func<IDatabase, IChannel, Task> useAsync)
        {
            await using var cache = await ConnectionMultiplexer.ConnectAsync(tests.Fixture["cache"].Access["connectionString"]);
            var factory = new ConnectionFactory { Uri = new Uri(tests.Fixture["broker"].Access["connectionString"]) };
            await using var connection = await factory.CreateConnectionAsync();
            await using var channel = await connection.CreateChannelAsync(new CreateChannelOptions(true, true));
            await useAsync(cache.GetDatabase(), channel);
        }
    }

    [Fact]
    public async Task A_class_fixture_that_does_its_work_once_serves_the_later_classes_that_have_it()
    {
        await using var tests = new TestSeries<ShopDatabase>(() => CreateShop());
        var first = new ClassSeries<ShopDatabase>(tests, "First", classFixture: typeof(OneTimeSeed));
        var second = new ClassSeries<ShopDatabase>(tests, "Second", classFixture: typeof(OneTimeSeed));
        var other = new ClassSeries<ShopDatabase>(tests, "Other", classFixture: typeof(Uri));

        await first.SetUpAsync(() => OneTimeSeed.RunAsync(() => Insert(tests, "milk")));
        await first.EndAsync();
        await other.SetUpAsync(() => Expect(tests, "tea"));
        var failed = await other.RunFailingAsync(() => Expect(tests, "milk,tea"));
        await second.SetUpAsync(() => OneTimeSeed.RunAsync(() => Insert(tests, "milk")));
        var output = await second.RunAsync(() => Expect(tests, "milk,tea"));

        Assert.DoesNotContain("First", failed, StringComparison.Ordinal);
        Assert.Contains("starts with what the set-up of First wrote", output, StringComparison.Ordinal);
        Assert.Equal("", await second.RunAsync(() => Expect(tests, "milk,tea")));
    }

    [Theory]
    [InlineData(true, "tea")]
    [InlineData(false, "milk,tea")]
    public async Task A_base_class_that_seeds_for_one_class_only_is_not_taken_for_one_that_runs_once(bool secondStarts, string expected)
    {
        await using var tests = new TestSeries<ShopDatabase>(() => CreateShop());
        var first = new ClassSeries<ShopDatabase>(tests, "First", method: "Base.SetUp");
        var second = new ClassSeries<ShopDatabase>(tests, "Second", method: "Base.SetUp");

        await first.SetUpAsync(async () =>
        {
            await tests.Fixture.StartAsync();
            await Insert(tests, "milk");
        });
        await second.SetUpAsync(() => secondStarts ? tests.Fixture.StartAsync() : Task.CompletedTask);

        await second.RunAsync(() => Expect(tests, expected));
    }

    [Fact]
    public async Task A_class_fixture_that_seeds_for_one_class_only_is_not_taken_for_one_that_runs_once()
    {
        await using var tests = new TestSeries<ShopDatabase>(() => CreateShop());
        var first = new ClassSeries<ShopDatabase>(tests, "First", classFixture: typeof(Uri));
        var second = new ClassSeries<ShopDatabase>(tests, "Second", classFixture: typeof(Uri));

        await first.SetUpAsync(() => Insert(tests, "milk"));
        await second.SetUpAsync(() => Task.CompletedTask);

        await second.RunAsync(() => Expect(tests, "tea"));
    }

    [Fact]
    public async Task What_a_static_lazy_task_writes_is_for_all_classes_and_what_its_first_caller_adds_is_not()
    {
        await using var tests = new TestSeries<ShopDatabase>(() => CreateShop());
        var first = new ClassSeries<ShopDatabase>(tests, "First");
        LazySeed.Shop = tests.Fixture;

        await first.SetUpAsync(async () =>
        {
            await LazySeed.Done.Value;
            await Insert(tests, "rice");
        });

        await first.RunAsync(() => Expect(tests, "milk,rice,tea"));
        await tests.RunAsync(() => Expect(tests, "milk,tea"));
    }

    [Fact]
    public async Task An_address_that_a_singleton_service_or_a_lazy_field_has_read_belongs_to_the_class()
    {
        await using var tests = new TestSeries<ShopDatabase>(() => CreateShop());
        var first = new ClassSeries<ShopDatabase>(tests, "First");
        var address = new Lazy<string>(() => tests.Fixture.ConnectionString);
        await using var services = new ServiceCollection().AddSingleton(_ => address.Value).BuildServiceProvider();

        await first.SetUpAsync(() => RunAsync(services.GetRequiredService<string>(), "INSERT INTO orders VALUES ('milk')"));

        await first.RunAsync(() => Expect(tests, "milk,tea"));
        await tests.RunAsync(() => Expect(tests, "tea"));
    }

    [Fact]
    public async Task A_set_up_that_only_has_the_address_of_a_static_fixture_is_isolated_too()
    {
        await using var tests = new TestSeries<ShopDatabase>(() => StaticShop.Fixture);
        var first = new ClassSeries<ShopDatabase>(tests, "First");
        var address = "";
        await tests.RunAsync(() => address = tests.Fixture.ConnectionString);

        await first.SetUpAsync(() => RunAsync(address, "INSERT INTO orders VALUES ('milk')"));

        await tests.RunAsync(() => Expect(tests, "tea"));
        await first.RunAsync(() => Expect(tests, "milk,tea"));
    }

    [Fact]
    public async Task A_set_up_that_waits_for_a_test_of_another_class_lets_it_have_the_servers()
    {
        await using var tests = new TestSeries<Impatient>(() => new());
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
        await using var tests = new TestSeries<ShopDatabase>(() => CreateShop());
        var first = new ClassSeries<ShopDatabase>(tests, "First");

        await first.SetUpAsync(async () =>
        {
            await Insert(tests, "crumbs");
            await tests.Fixture.ResetAsync();
            await Insert(tests, "milk");
            await tests.Fixture.CaptureBaselineAsync();
            await Insert(tests, "rice");
        });

        await first.RunAsync(() => Expect(tests, "milk,rice,tea"));
        await tests.RunAsync(() => Expect(tests, "milk,tea"));
    }

    [Theory]
    [InlineData(true, "demo,tea")]
    [InlineData(false, "tea")]
    public async Task The_startup_of_an_application_is_for_other_classes_only_if_they_share_it(bool isShared, string expected)
    {
        await using var tests = new TestSeries<ShopDatabase>(() => CreateShop());
        var first = new ClassSeries<ShopDatabase>(tests, "First");
        IHost? application = null;

        await first.SetUpAsync(async () =>
        {
            application = await tests.Fixture.StartApplicationAsync("INSERT INTO orders VALUES ('demo')");
            tests.Fixture.Shared = isShared ? application : null;
            await Insert(tests, "milk");
        });

        await first.RunAsync(() => Expect(tests, "demo,milk,tea"));
        await tests.RunAsync(() => Expect(tests, expected));
        await application!.StopAsync();
        await tests.RunAsync(() => Expect(tests, "tea"));
    }

    [Fact]
    public async Task A_shared_application_that_starts_on_the_rows_of_a_class_gives_them_to_other_classes_with_a_warning()
    {
        var warnings = new RunWarnings();
        await using var tests = new TestSeries<ShopDatabase>(() => CreateShop(), warnings.CreateRun());
        var first = new ClassSeries<ShopDatabase>(tests, "First");
        await first.SetUpAsync(async () =>
        {
            await Insert(tests, "milk");
            tests.Fixture.Shared = await tests.Fixture.StartApplicationAsync("INSERT INTO orders VALUES ('demo')");
        });

        await first.RunAsync(() => Expect(tests, "demo,milk,tea"));
        var second = new ClassSeries<ShopDatabase>(tests, "Second");
        await second.SetUpAsync(() => Insert(tests, "rice"));
        await second.RunAsync(() => Expect(tests, "demo,milk,rice,tea"));
        await tests.RunAsync(() => Expect(tests, "demo,milk,tea"));

        var warning = Assert.Single(warnings, line => line.Contains("warning:", StringComparison.Ordinal));
        Assert.Contains("cannot be separated from what the set-up of First had written", warning, StringComparison.Ordinal);
        await tests.Fixture.Shared!.StopAsync();
    }

    [Fact]
    public async Task After_a_fresh_topology_the_tests_of_a_class_are_refused_and_others_go_on()
    {
        await using var tests = new TestSeries<ShopDatabase>(() => CreateShop());
        var first = new ClassSeries<ShopDatabase>(tests, "First");
        await first.SetUpAsync(() => Insert(tests, "milk"));
        await first.RunAsync(() => tests.Fixture.Topology.RemoveInstanceAsync(tests.Fixture.Topology.Instances[0]));

        Assert.Contains("a fresh topology has replaced the one", await first.RunRefusedAsync(), StringComparison.Ordinal);
        await tests.RunAsync(() => Expect(tests, "tea"));
    }

    [Fact]
    public async Task A_set_up_that_cannot_hold_other_tests_back_is_not_seen_by_them_and_a_failed_run_says_why()
    {
        var warnings = new RunWarnings();
        await using var tests = new TestSeries<ShopDatabase>(() => CreateShop(), warnings.CreateRun());
        var first = new ClassSeries<ShopDatabase>(tests, "First") { Access = SetUpAccess.None };

        await first.BeginSetUpAsync(() => Insert(tests, "milk"));
        await tests.RunAsync(() => Expect(tests, "tea"));
        await first.RunFailingAsync(() => Expect(tests, "milk,tea"));
        await first.RunFailingAsync(() => Expect(tests, "milk,tea"));

        Assert.Contains("other tests used the servers while First was set up", Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Set_ups_that_take_two_fixtures_in_opposite_orders_both_get_them()
    {
        await using var tests = new TestSeries<ShopDatabase>(() => CreateShop());
        await using var other = tests.Create(() => CreateShop());
        var first = new ClassSeries<ShopDatabase>(tests, "First");
        var second = new ClassSeries<ShopDatabase>(tests, "Second");
        await first.BeginSetUpAsync(() => Insert(tests, "milk"));
        await second.BeginSetUpAsync(() => other.RunAsync("INSERT INTO orders VALUES ('rice')"));

        await Task.WhenAll(
            Task.Run(() => first.SetUpAsync(() => other.RunAsync("INSERT INTO orders VALUES ('milk')"))),
            Task.Run(() => second.SetUpAsync(() => Insert(tests, "rice"))));

        foreach (var shop in new[] { tests.Fixture, other })
        {
            await first.RunAsync(async () => Assert.Equal("milk,tea", await shop.RunAsync(Products)), shop);
            await second.RunAsync(async () => Assert.Equal("rice,tea", await shop.RunAsync(Products)), shop);
        }
    }

    private static ShopDatabase CreateShop(bool isMariaDb = false, bool verifyReset = false)
    {
        var seed = SqlMigration.FromSql(Seed("tea"));
        return new(isMariaDb ? new MariaDbSpec { Migrations = [seed] } : new PostgresSpec { Migrations = [seed] })
        {
            VerifyReset = verifyReset,
        };
    }

    private static Task<string> Insert(TestSeries<ShopDatabase> tests, string product) =>
        tests.Fixture.RunAsync($"INSERT INTO orders VALUES ('{product}')");

    private static async Task Expect(TestSeries<ShopDatabase> tests, string products) =>
        Assert.Equal(products, await tests.Fixture.RunAsync(Products));

    private static class OneTimeSeed
    {
        private static bool _isDone;

        public static Task RunAsync(Func<Task> seedAsync) => Interlocked.Exchange(ref _isDone, true) ? Task.CompletedTask : seedAsync();
    }

    private static class LazySeed
    {
        public static ShopDatabase Shop { get; set; } = null!;

        public static Lazy<Task> Done { get; } = new(async () =>
        {
            await Shop.StartAsync();
            await Shop.RunAsync("INSERT INTO orders VALUES ('milk')");
        });
    }

    private static class StaticShop
    {
        static StaticShop() => Fixture = CreateShop();

        public static ShopDatabase Fixture { get; }
    }

    private sealed class Impatient : RedisFixture
    {
        protected override void ConfigureServices(IServiceCollection services) =>
            services.Configure<TestOptions>(options => options.IdleTimeout = TimeSpan.FromSeconds(1));
    }

    private sealed class Servers(params IReadOnlyList<ITopologySpec> specs) : SystemFixture(specs)
    {
        protected override void ConfigureServices(IServiceCollection services) =>
            services.Configure<TestOptions>(options => options.VerifyReset = true);
    }
}
