using System.Data.Common;
using System.Diagnostics;
using Armadillo.Testing;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.MariaDb;
using Armadillo.Testing.Postgres;
using MySqlConnector;
using Npgsql;
using Respawn;

namespace Armadillo.Benchmarks;

/// <summary>The time from the end of a test that wrote two rows to the beginning of the next, and Respawn on the same tables.</summary>
internal static class Reset
{
    private const int Rounds = 40;
    private const string Insert = "INSERT INTO t1 VALUES (1, 'a'); INSERT INTO t2 VALUES (1, 'b')";

    public static async Task RunAsync()
    {
        foreach (var count in new[] { 50, 500 })
        {
            var schema = string.Concat(Enumerable.Range(0, count).Select(n => $"CREATE TABLE t{n} (id int PRIMARY KEY, name text);"));
            await MeasureAsync(
                $"PostgreSQL, {count} tables",
                new PostgresSpec { Name = "db", Migrations = [SqlMigration.FromSql(schema)] },
                static text => new NpgsqlConnection(text),
                new RespawnerOptions { DbAdapter = DbAdapter.Postgres, SchemasToInclude = ["public"] });
            await MeasureAsync(
                $"MariaDB, {count} tables",
                new MariaDbSpec { Name = "db", Migrations = [SqlMigration.FromSql(schema)] },
                static text => new MySqlConnection(text),
                new RespawnerOptions { DbAdapter = DbAdapter.MySql, SchemasToInclude = ["app"] });
            if (Environment.GetEnvironmentVariable("MYSQL_SERVER_DIRECTORY") is { Length: > 0 } directory)
            {
                var executable = Path.Combine(directory, "mysqld");
                await MeasureAsync(
                    $"MySQL, {count} tables",
                    new MariaDbSpec { Name = "db", Executable = executable, Migrations = [SqlMigration.FromSql(schema)] },
                    static text => new MySqlConnection(text),
                    new RespawnerOptions { DbAdapter = DbAdapter.MySql, SchemasToInclude = ["app"] });
            }
        }
    }

    private static async Task MeasureAsync(string name, ITopologySpec spec, Func<string, DbConnection> connect, RespawnerOptions options)
    {
        await using var run = new AssemblyRun(static _ => { });
        using var entered = run.Enter();
        await using var fixture = new Server(spec);
        var (fast, slow, respawn) = (new Series(name), new Series("the slow path"), new Series("Respawn"));
        var scope = await BeginAsync();
        for (var round = 0; round < Rounds; round++)
        {
            await ExecuteAsync(Insert);
            fast.Add(await TimeAsync(GoToNextTestAsync));
        }

        for (var round = 0; round < 5; round++)
        {
            await ExecuteAsync("CREATE VIEW added AS SELECT 1 AS id");
            slow.Add(await TimeAsync(GoToNextTestAsync));
        }

        await using var connection = await OpenAsync();
        var respawner = await Respawner.CreateAsync(connection, options);
        for (var round = 0; round < Rounds; round++)
        {
            await ExecuteAsync(Insert);
            respawn.Add(await TimeAsync(() => respawner.ResetAsync(connection)));
        }

        await scope.EndAsync(TestOutcome.Passed, failure: null);
        Series.Print(fast, respawn);
        Series.Print(slow);

        Task<TestScope> BeginAsync() => run.BeginAsync(new Test(), typeof(object), [fixture], []);

        async Task GoToNextTestAsync()
        {
            TestProblems.ThrowIfAny(await scope.EndAsync(TestOutcome.Passed, failure: null));
            scope = await BeginAsync();
        }

        async Task<DbConnection> OpenAsync()
        {
            var opened = connect(fixture["db"].Access["connectionString"]);
            await opened.OpenAsync();
            return opened;
        }

        async Task ExecuteAsync(string sql)
        {
            await using var opened = await OpenAsync();
            await using var command = opened.CreateCommand();
            command.CommandText = sql;
            await command.ExecuteNonQueryAsync();
        }
    }

    private static async Task<TimeSpan> TimeAsync(Func<Task> action)
    {
        var begin = Stopwatch.GetTimestamp();
        await action();
        return Stopwatch.GetElapsedTime(begin);
    }

    private sealed class Server(ITopologySpec spec) : SystemFixture(spec);

    private sealed class Test : ITestRun
    {
        TestIdentity ITestRun.Test { get; } = new("test", "test");

        public CancellationToken CancellationToken => CancellationToken.None;

        public void WriteOutput(string text)
        {
        }

        public void Attach(string name, string path)
        {
        }
    }
}
