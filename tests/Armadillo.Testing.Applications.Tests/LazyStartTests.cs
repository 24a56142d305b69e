using Armadillo.Testing.Adapters;
using Armadillo.Testing.Ownership;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.Redis;
using Armadillo.Testing.Tests.Baselines;
using Npgsql;

namespace Armadillo.Testing.Applications.Tests;

/// <summary>A fixture that is started once, behind a saved connection string.</summary>
public sealed class LazyStartTests : IAsyncLifetime
{
    private const string Line = "[assembly: AssemblyWideFixture(typeof(Shop))]";
    private const string Insert = "INSERT INTO orders VALUES (1)";

    private readonly List<string> _warnings = [];
    private readonly Lazy<Task<string>> _address;

    public LazyStartTests()
    {
        Tests = new TestSeries<Shop>(() => new(), new AssemblyRun(_ => { }) { Warn = _warnings.Add });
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
    public async Task Later_tests_of_any_class_keep_the_reset_and_the_run_names_the_line()
    {
        foreach (var testClass in (Type[])[typeof(First), typeof(First), typeof(First), typeof(Second), typeof(Second)])
        {
            await RunAsync(testClass, InsertAsync);
        }

        Tests.Run.StartedFixtures.WarnOfUndeclared();
        Assert.Contains(Line, Assert.Single(_warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_reset_outlasts_the_class_whose_set_up_has_started_the_fixture()
    {
        var owner = new ClassSeries<Shop>(Tests, "Owner");
        await owner.SetUpAsync(() => _address.Value);
        await RunAsync(typeof(Second), ExpectNoServersAsync);
        await owner.EndAsync();

        await RunAsync(typeof(Second), InsertAsync);
        await RunAsync(typeof(Second), InsertAsync);
    }

    [Fact]
    public async Task Later_classes_of_a_collection_keep_the_reset_before_its_teardown()
    {
        var collection = new SetUpScope(Tests.Run, parent: null, new("Orders", typeof(object)) { FixtureTypes = [typeof(First)] });
        foreach (var testClass in (Type[])[typeof(First), typeof(Second)])
        {
            var scope = new SetUpScope(Tests.Run, collection, new(testClass.Name, testClass) { IsClass = true });
            SetUpScope.Follow(() => scope);
            await RunAsync(testClass, InsertAsync);
            await RunAsync(testClass, InsertAsync);
            scope.End();
        }

        await Tests.Fixture.DisposeAsync();
        Assert.Contains(Line, Assert.Single(_warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Other_classes_keep_the_seed_of_the_set_up_that_has_started_the_fixture()
    {
        await using var shop = CreateTracedShop();
        var owner = new ClassSeries<Shop>(Tests, "Owner");
        await owner.SetUpAsync(() => shop.RunAsync(Insert));
        await owner.EndAsync();

        await RunAsync(typeof(Second), () => Assert.ThrowsAsync<PostgresException>(() => shop.RunAsync(Insert)));
        await RunAsync(typeof(Second), () => Assert.ThrowsAsync<PostgresException>(() => shop.RunAsync(Insert)));

        Assert.Contains("[assembly: AssemblyWideFixture(typeof(TracedShop))]", Assert.Single(_warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_class_that_sends_a_request_beside_the_owner_is_named_and_gets_the_reset_from_then_on()
    {
        await using var shop = CreateTracedShop();
        await new ClassSeries<Shop>(Tests, "Owner").SetUpAsync(shop.GetAddressAsync);

        await RunAsync(typeof(Second), () => shop.RunAsync("SELECT 1"));

        Assert.Matches("a test of Second has used its servers .*AssemblyWideFixture", Assert.Single(_warnings));
        await RunAsync(typeof(Second), () => shop.RunAsync(Insert));
        await RunAsync(typeof(Second), () => shop.RunAsync(Insert));
    }

    [Fact]
    public async Task A_fixture_that_each_of_its_tests_starts_is_not_tied_to_other_classes()
    {
        await RunAsync(typeof(First), InsertAsync);
        await RunAsync(typeof(First), () => Tests.Fixture.StartAsync());

        await RunAsync(typeof(Second), ExpectNoServersAsync);

        Tests.Run.StartedFixtures.WarnOfUndeclared();
        Assert.Empty(_warnings);
    }

    private async Task RunAsync(Type testClass, Func<Task> bodyAsync) =>
        Assert.Empty((await Tests.TryRunAsync(bodyAsync, [], testClass)).Problems);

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
}
