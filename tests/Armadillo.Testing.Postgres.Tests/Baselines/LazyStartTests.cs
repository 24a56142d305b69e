using Armadillo.Testing.Adapters;
using Armadillo.Testing.Ownership;
using Armadillo.Testing.Tests.Baselines;
using Npgsql;

namespace Armadillo.Testing.Postgres.Tests.Baselines;

/// <summary>A fixture that is started once, behind a saved connection string.</summary>
public sealed class LazyStartTests : IAsyncLifetime
{
    private const string Line = "[assembly: AssemblyWideFixture(typeof(Shop))]";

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
        var owner = new ClassSeries<Shop>(Tests, "Owner");
        await owner.SetUpAsync(InsertAsync);
        await owner.EndAsync();

        await RunAsync(typeof(Second), () => Assert.ThrowsAsync<PostgresException>(InsertAsync));
        await RunAsync(typeof(Second), () => Assert.ThrowsAsync<PostgresException>(InsertAsync));

        Assert.Contains(Line, Assert.Single(_warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_class_that_sends_a_request_beside_the_owner_is_named_and_gets_the_reset_from_then_on()
    {
        await new ClassSeries<Shop>(Tests, "Owner").SetUpAsync(() => _address.Value);

        await RunAsync(typeof(Second), () => ExecuteAsync("SELECT 1"));

        Assert.Matches("a test of Second has used its servers .*AssemblyWideFixture", Assert.Single(_warnings));
        await RunAsync(typeof(Second), InsertAsync);
        await RunAsync(typeof(Second), InsertAsync);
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

    private Task InsertAsync() => ExecuteAsync("INSERT INTO orders VALUES (1)");

    private async Task ExecuteAsync(string sql)
    {
        await using var source = NpgsqlDataSource.Create(await _address.Value);
        await using var command = source.CreateCommand(sql);
        await command.ExecuteNonQueryAsync();
    }

    private sealed class Shop() : PostgresFixture(SqlMigration.FromSql("CREATE TABLE orders (id int PRIMARY KEY)"));

    private sealed class First;

    private sealed class Second;
}
