using System.Data.Common;
using System.Diagnostics;
using Armadillo.Testing;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;
using Armadillo.Testing.MariaDb;
using Armadillo.Testing.Postgres;
using Microsoft.Extensions.DependencyInjection;
using MySqlConnector;
using Npgsql;

namespace Armadillo.Benchmarks;

/// <summary>
/// The time from the end of a test that inserted, updated and deleted a row of a seeded table to the beginning of the next. Set
/// MYSQL_SERVER_DIRECTORY to measure MySQL too.
/// </summary>
internal static class SeededReset
{
    private const int WarmUpRounds = 3;
    private const int Rounds = 11;
    private const string Table = "CREATE TABLE products (id int PRIMARY KEY, code varchar(32) UNIQUE, stock int);";

    public static async Task RunAsync()
    {
        await using var services = new ServiceCollection().AddArmadillo().AddPostgres().BuildServiceProvider();
        await CompareAsync("PostgreSQL", [1_000_000, 100_000, 100], rows => SeedPostgres(new PostgresSpec(), rows));
        await using (var host = await services.GetRequiredService<IPostgresStarter>().StartAsync(new PostgresSpec()))
        {
            var existing = new PostgresSpec { ExistingServer = host.SuperuserConnectionString };
            await CompareAsync("existing PostgreSQL", [1_000_000, 100_000, 100], rows => SeedPostgres(existing, rows));
        }

        await CompareAsync("MariaDB", [1_000_000, 100_000, 100], rows => SeedMariaDb(new MariaDbSpec(), rows));
        await using (var host = await services.GetRequiredService<ITopologyStarter>().StartAsync(new MariaDbSpec { Name = "host" }))
        {
            var existing = new MariaDbSpec { ExistingServer = host["host"].Access["url"] };
            await CompareAsync("existing MariaDB", [100_000, 100], rows => SeedMariaDb(existing, rows));
        }

        if (Environment.GetEnvironmentVariable("MYSQL_SERVER_DIRECTORY") is { Length: > 0 } directory)
        {
            var mySql = new MariaDbSpec { Executable = Path.Combine(directory, "mysqld") };
            await CompareAsync("MySQL", [100_000, 100], rows => SeedMariaDb(mySql, rows));
        }
    }

    private static PostgresSpec SeedPostgres(PostgresSpec spec, int rows) => spec with
    {
        Name = "db",
        Migrations = [SqlMigration.FromSql($"{Table} INSERT INTO products SELECT n, 10000000 + n, 10 FROM generate_series(1, {rows}) n")],
    };

    private static MariaDbSpec SeedMariaDb(MariaDbSpec spec, int rows) => spec with
    {
        Name = "db",
        Migrations =
        [
            SqlMigration.FromSql($"""
                {Table}
                INSERT INTO products WITH RECURSIVE s (n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM s WHERE n < 999)
                SELECT 1000 * a.n + b.n + 1 AS id, 10000001 + 1000 * a.n + b.n, 10 FROM s a, s b
                WHERE 1000 * a.n + b.n < {rows} ORDER BY id;
                """),
        ],
    };

    private static async Task CompareAsync(string name, int[] sizes, Func<int, ITopologySpec> seed)
    {
        var all = new List<Series>();
        foreach (var rows in sizes)
        {
            all.Add(await MeasureAsync($"{name}, {rows:N0}", seed(rows), rows));
        }

        Series.Print(all);
    }

    private static async Task<Series> MeasureAsync(string name, ITopologySpec spec, int rows)
    {
        await using var run = new AssemblyRun(static _ => { });
        using var entered = run.Enter();
        await using var fixture = new Server(spec);
        var series = new Series(name);
        var scope = await run.BeginAsync(new Test(), typeof(object), [fixture], []);
        for (var round = 1; round <= WarmUpRounds + Rounds; round++)
        {
            var address = fixture["db"].Access["connectionString"];
            await using (DbConnection connection = spec is PostgresSpec ? new NpgsqlConnection(address) : new MySqlConnection(address))
            {
                await connection.OpenAsync();
                await using var command = connection.CreateCommand();
                command.CommandText = $"INSERT INTO products VALUES ({rows + 1}, 'tea', 1); "
                    + $"UPDATE products SET stock = 9 WHERE id = {round * rows / 50}; DELETE FROM products WHERE id = {rows / 2 + round}";
                await command.ExecuteNonQueryAsync();
            }

            var begin = Stopwatch.GetTimestamp();
            TestProblems.ThrowIfAny(await scope.EndAsync(TestOutcome.Passed, failure: null));
            scope = await run.BeginAsync(new Test(), typeof(object), [fixture], []);
            if (round > WarmUpRounds)
            {
                series.Add(Stopwatch.GetElapsedTime(begin));
            }
        }

        await scope.EndAsync(TestOutcome.Passed, failure: null);
        return series;
    }

    private sealed class Server(ITopologySpec spec) : SystemFixture(spec);

    private sealed class Test : ITestRun
    {
        TestIdentity ITestRun.Test { get; } = new("test", "test");

        public CancellationToken CancellationToken => CancellationToken.None;

        /// <summary>Shows a reset that has taken the slow path.</summary>
        public void WriteOutput(string text) => Console.WriteLine(text);

        public void Attach(string name, string path)
        {
        }
    }
}
