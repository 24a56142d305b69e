using Armadillo.Testing.Adapters;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Baselines;
using Npgsql;

namespace Armadillo.Testing.Postgres.Tests;

/// <summary>Tests that share one database and are not reset.</summary>
public sealed class SharedDataTests
{
    private const string Schema = "CREATE TABLE sales (id integer PRIMARY KEY, amount integer NOT NULL DEFAULT 0)";
    private const string Sales = "SELECT string_agg(id || '=' || amount, ',' ORDER BY id) FROM sales";

    /// <summary>Ends a test that would otherwise wait forever for servers that another one has.</summary>
    private static readonly TimeSpan _hangTimeout = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task The_data_outlasts_parallel_tests_a_kill_and_sweeps()
    {
        await using var tests = new TestSeries<Till>(() => new Till());
        var till = tests.Fixture;
        var parallel = new[] { await BeginAsync<AsksForSystem>(tests.Run, till), await BeginAsync<AsksForSystem>(tests.Run, till) };
        var isolated = await BeginAsync<AsksForDatabase>(tests.Run, till);
        await using var source = NpgsqlDataSource.Create(till["db"].Access["connectionString"]);
        foreach (var (index, scope) in parallel.Index())
        {
            var database = (TestDatabase)scope.Resolve(typeof(TestDatabase));
            await database.ExecuteAsync("INSERT INTO sales VALUES ($1)", [index]);
            Assert.Throws<InvalidOperationException>(() => database.FailurePoints);
            await EndAsync(scope);
        }

        await ((TestDatabase)isolated.Resolve(typeof(TestDatabase))).ExecuteAsync("INSERT INTO sales VALUES (99)");
        await EndAsync(isolated);
        await RunAloneAsync(async () =>
        {
            await RunAsync("INSERT INTO sales VALUES (2)");
            await till["db"].KillAsync();
        });
        Assert.Equal("0=0,1=0,2=0", await RunAsync(Sales));

        foreach (var id in new[] { 3, 4 })
        {
            await tests.RunAsync(() => RunAsync($"INSERT INTO sales VALUES ({id})"));
            await RunAloneAsync(() => till.SweepRacesAsync(
                _ => RunAsync($"UPDATE sales SET amount = amount + 1 WHERE id = {id}"),
                async _ => Assert.Equal("2", await RunAsync($"SELECT amount FROM sales WHERE id = {id}")),
                new RaceOptions { FreeRuns = 0 }));
        }

        await RunAloneAsync(() => RunAsync("INSERT INTO sales VALUES (5)"));
        Assert.Equal("0=0,1=0,2=0,3=0,4=0,5=0", await RunAsync(Sales));

        async Task RunAloneAsync(Func<Task> bodyAsync)
        {
            var scope = await BeginAsync<AsksForFaults>(tests.Run, till);
            scope.Enter();
            var failure = await Record.ExceptionAsync(bodyAsync);
            await EndAsync(scope);
            Assert.Null(failure);
        }

        async Task<string> RunAsync(string sql)
        {
            await using var command = source.CreateCommand(sql);
            return $"{await command.ExecuteScalarAsync()}";
        }
    }

    private static Task<TestScope> BeginAsync<TClass>(AssemblyRun run, object argument) =>
        run.BeginAsync(new SomeTest(typeof(TClass).Name), typeof(TClass), [argument], []).WaitAsync(_hangTimeout);

    private static async Task EndAsync(TestScope scope) => Assert.Empty(await scope.EndAsync(TestOutcome.Passed, null));

    [ObserveConnections]
    private sealed class Till() : SystemFixture(
        new PostgresSpec { Name = "db", Migrations = [SqlMigration.FromSql(Schema)], CacheMigrations = false })
    {
        public override bool TestsShareData => true;
    }

    private sealed record AsksForSystem(Till Till, TestDatabase Database);

    private sealed record AsksForFaults(Till Till, IFaults Faults);
}
