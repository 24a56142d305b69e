using Armadillo.Testing.Adapters;
using Armadillo.Testing.Hints;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.Redis;
using Armadillo.Testing.Runs;
using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.Applications.Tests;

/// <summary>A fixture that is started once, behind a saved connection string.</summary>
public sealed class LazyStartTests : IAsyncLifetime
{
    private const string Insert = "INSERT INTO orders VALUES (1)";

    private readonly Lazy<Task<string>> _address;

    public LazyStartTests()
    {
        Tests = new TestSeries<Shop>(() => new(), new AssemblyRun(_ => { }) { Warn = Assert.Fail });
        _address = new(async () =>
        {
            await Tests.Fixture.StartAsync();
            return Tests.Fixture.ConnectionString;
        });
    }

    private TestSeries<Shop> Tests { get; }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Tests.DisposeAsync().AsTask();

    [Fact]
    public async Task A_later_test_of_any_class_fails_with_the_line_if_it_writes()
    {
        await RunAsync(typeof(First), InsertAsync);

        await RunRefusedAsync(typeof(First), InsertAsync);
        await RunAsync(typeof(Second), () => Task.CompletedTask);
        await RunRefusedAsync(typeof(Second), InsertAsync);
    }

    [Fact]
    public async Task Other_classes_take_turns_on_the_servers_only_after_the_class_that_has_started_them()
    {
        var owner = new ClassSeries<Shop>(Tests, "Owner");
        await owner.SetUpAsync(() => _address.Value);
        await RunAsync(typeof(Second), ExpectNoServersAsync);
        await owner.EndAsync();

        await RunRefusedAsync(typeof(Second), InsertAsync);
        Assert.Equal(TimeLoss.LeftRunning, ((ITopologyFixture)Tests.Fixture).TestBed!.CauseOfTurns);
    }

    [Fact]
    public async Task A_traced_request_fails_its_test_beside_the_owner_and_after_it()
    {
        await using var shop = CreateTracedShop();
        var owner = new ClassSeries<Shop>(Tests, "Owner");
        await owner.SetUpAsync(() => shop.RunAsync(Insert));

        await RunRefusedAsync(typeof(Second), () => shop.RunAsync("SELECT 1"), nameof(TracedShop));
        await owner.EndAsync();
        await RunRefusedAsync(typeof(Second), () => shop.RunAsync("SELECT 1"), nameof(TracedShop));
    }

    [Fact]
    public async Task A_test_is_not_blamed_for_the_traced_write_of_a_task_that_the_owner_has_left_running()
    {
        await using var shop = CreateTracedShop();
        var hasBegun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var worker = Task.CompletedTask;
        await RunAsync(typeof(First), async () =>
        {
            await shop.GetAddressAsync();
            worker = hasBegun.Task.ContinueWith(_ => shop.RunAsync(Insert), TaskScheduler.Default).Unwrap();
        });

        await RunAsync(typeof(Second), () =>
        {
            hasBegun.SetResult();
            return worker;
        });
    }

    [Fact]
    public async Task A_fixture_that_each_of_its_tests_starts_is_not_tied_to_other_classes()
    {
        await RunAsync(typeof(First), InsertAsync);
        await RunAsync(typeof(First), () => Tests.Fixture.StartAsync());

        await RunAsync(typeof(Second), ExpectNoServersAsync);
    }

    [Fact]
    public async Task A_fixture_of_the_framework_is_not_tied_to_other_classes_when_a_set_up_is_its_first_user()
    {
        var owner = new ClassSeries<Shop>(Tests, "Owner", testClass: typeof(Declaring));
        await owner.SetUpAsync(() => _address.Value);
        await owner.RunAsync(InsertAsync);
        await owner.EndAsync();

        await RunAsync(typeof(Second), ExpectNoServersAsync);
    }

    [Fact]
    public async Task A_test_that_waits_for_its_turn_passes_when_the_fixture_is_disposed()
    {
        await RunAsync(typeof(First), InsertAsync);
        var waiting = Task.CompletedTask;

        await RunAsync(typeof(First), async () =>
        {
            waiting = await BeginOtherTestAsync();
            await Tests.Fixture.DisposeAsync();
        });

        await waiting;

        Task<Task> BeginOtherTestAsync()
        {
            using var separate = ExecutionContext.SuppressFlow();
            return Task.Run<Task>(() => Task.FromResult(RunAsync(typeof(Second), () => Task.CompletedTask)));
        }
    }

    [Fact]
    public async Task A_test_fails_with_the_line_if_it_writes_to_a_fixture_that_was_started_before_the_run()
    {
        var (started, address) = await StartBeforeRunAsync();
        await using var early = started;

        await RunAsync(typeof(First), () => Task.CompletedTask);
        await RunRefusedAsync(typeof(Second), () => ShopCache.RunAsync(address, "SET", "order", 1));

        Task<(Shop, string)> StartBeforeRunAsync()
        {
            using var separate = ExecutionContext.SuppressFlow();
            return Task.Run(() =>
            {
                var shop = new Shop();
                _ = shop.ConnectionString;

                // This use makes it join the run, without the fixtures of parallel tests.
                using var entered = Tests.Run.Enter();
                return (shop, shop.ConnectionString);
            });
        }
    }

    private async Task RunAsync(Type testClass, Func<Task> bodyAsync) =>
        Assert.Empty((await Tests.TryRunAsync(bodyAsync, [], testClass)).Problems);

    private async Task RunRefusedAsync(Type testClass, Func<Task> bodyAsync, string fixture = nameof(Shop))
    {
        var problem = Assert.Single((await Tests.TryRunAsync(bodyAsync, [], testClass)).Problems);
        Assert.Contains($"[assembly: AssemblyWideFixture(typeof({fixture}))]", problem.Message, StringComparison.Ordinal);
    }

    private Task ExpectNoServersAsync() => Task.Run(() => Assert.False(TestScope.Find(Tests.Run)!.UsesServers));

    private async Task InsertAsync() => Assert.True((bool)await ShopCache.RunAsync(await _address.Value, "SETNX", "order", 1));

    private TracedShop CreateTracedShop()
    {
        using var entered = Tests.Run.Enter();
        return new TracedShop();
    }

    private sealed class Shop : RedisFixture;

    /// <summary>The library sees the requests of Npgsql to a saved address, but not those of the client of Redis.</summary>
    private sealed class TracedShop() : PostgresFixture(SqlMigration.FromSql("CREATE TABLE orders (id int PRIMARY KEY)"))
    {
        private string? _address;

        public async Task RunAsync(string sql) => await ShopDatabase.RunAsync(await GetAddressAsync(), sql);

        public async Task<string> GetAddressAsync()
        {
            if (_address is null)
            {
                await StartAsync();
                _address = ConnectionString;
            }

            return _address;
        }
    }

    private sealed class First;

    private sealed class Second;

    private sealed class Declaring : IClassFixture<Shop>;
}
