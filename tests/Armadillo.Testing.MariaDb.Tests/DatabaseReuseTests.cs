using Armadillo.Testing.Tests.Baselines;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Tests;

[Slow]
public sealed class DatabaseReuseTests
{
    private const string Schema = """
        CREATE TABLE customers (id int PRIMARY KEY AUTO_INCREMENT, name varchar(50)); INSERT INTO customers (name) VALUES ('Ana');
        CREATE TABLE notes (id int); INSERT INTO notes VALUES (2), (1);
        CREATE VIEW names AS SELECT name FROM customers;
        CREATE USER reader;
        /*M! CREATE SEQUENCE numbers */
        """;

    private const string State = """
        INSERT INTO customers (name) VALUES ('new');
        SELECT concat_ws(' ', last_insert_id(), (SELECT group_concat(name) FROM names), (SELECT group_concat(id) FROM notes),
            (SELECT count(*) FROM information_schema.columns WHERE table_schema = database() AND table_name = 'notes'),
            (SELECT count(*) FROM mysql.tables_priv WHERE db = database()), 1 /*M! * nextval(numbers) */)
        """;

    [Fact]
    public Task MariaDB_reuses_a_database_only_as_good_as_new() => CheckAsync(executable: null);

    [Fact]
    [Needs("mysql")]
    public Task MySQL_reuses_a_database_only_as_good_as_new() => CheckAsync(Prerequisites.MySqlServer);

    private static async Task CheckAsync(string? executable)
    {
        await using var tests = new TestSeries<Shop>(() => new(executable));
        await tests.RunAsync(static () => { });

        await AssertThatTheLastTestIsLockedOutAsync(tests);
        await AssertThatOtherChangesDropTheDatabaseAsync(tests);
        await AssertThatParallelTestsHaveTheirOwnAsync(tests);

        // The waiting databases are no reason for the slow path.
        Assert.Equal("", await tests.RunAsync(static () => { }));
        await AssertThatWhatATestCreatesElsewhereKeepsItsNameAndDefinerAsync(tests);
    }

    private static async Task AssertThatWhatATestCreatesElsewhereKeepsItsNameAndDefinerAsync(TestSeries<Shop> tests)
    {
        var first = await RunAsync(tests, database => MariaDbQuery.RunAsync(
            database.ConnectionString, $"CREATE DATABASE {database.Name}_archive; CREATE PROCEDURE {database.Name}_archive.p() DO 0"));

        var second = await RunAsync(tests, database => MariaDbQuery.RunAsync(database.ConnectionString, $"CALL {first.Name}_archive.p()"));

        Assert.NotEqual(first.Name, second.Name);
    }

    private static async Task AssertThatTheLastTestIsLockedOutAsync(TestSeries<Shop> tests)
    {
        await using var leaked = new MySqlConnection();
        var first = await RunAsync(tests, async database =>
        {
            leaked.ConnectionString = $"{database.ConnectionString};Pooling=false";
            await leaked.OpenAsync();
            await MariaDbQuery.RunAsync(leaked, "DELETE FROM notes WHERE id = 2; BEGIN; DELETE FROM customers; USE mysql");
        });

        var second = await RunAsync(tests, async _ =>
        {
            await Assert.ThrowsAsync<MySqlException>(() => MariaDbQuery.RunAsync(leaked, "COMMIT"));
            await Assert.ThrowsAsync<MySqlException>(() => MariaDbQuery.RunAsync(first.ConnectionString, "DELETE FROM notes"));
        });

        Assert.Equal(first.Name, second.Name);
    }

    private static async Task AssertThatOtherChangesDropTheDatabaseAsync(TestSeries<Shop> tests)
    {
        var altered = await RunAsync(tests, database => database.ExecuteAsync("ALTER TABLE notes ADD text text"));
        var granted = await RunAsync(tests, database => database.ExecuteAsync("GRANT SELECT ON notes TO reader"));
        await using var asRoot = new MySqlConnection();
        var visited = await RunAsync(tests, database =>
        {
            asRoot.ConnectionString = $"{database.ConnectionString};Pooling=false;User ID=root";
            return asRoot.OpenAsync();
        });
        var last = await RunAsync(tests, static _ => Task.CompletedTask);

        Assert.Distinct([altered.Name, granted.Name, visited.Name, last.Name]);
    }

    private static async Task AssertThatParallelTestsHaveTheirOwnAsync(TestSeries<Shop> tests)
    {
        var used = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => Task.Run(async () =>
        {
            List<string> names = [];
            for (var round = 0; round < 10; round++)
            {
                names.Add((await RunAsync(tests, database => database.ExecuteAsync("DELETE FROM customers"))).Name);
            }

            return names;
        })));

        Assert.InRange(used.SelectMany(names => names).Distinct().Count(), 1, 3);
    }

    /// <summary>Runs a test that first checks its database.</summary>
    private static async Task<TestMariaDb> RunAsync(TestSeries<Shop> tests, Func<TestMariaDb, Task> bodyAsync)
    {
        TestMariaDb? used = null;
        Assert.Empty(await tests.TryRunAsync<TestMariaDb>(async database =>
        {
            used = database;
            Assert.Equal("2 Ana,new 2,1 1 0 1", await MariaDbQuery.RunAsync(database.ConnectionString, State));
            await bodyAsync(database);
        }));
        return used!;
    }

    private sealed class Shop(string? executable) : MariaDbFixture(SqlMigration.FromSql(Schema))
    {
        protected override MariaDbSpec Configure(MariaDbSpec spec) =>
            spec with { Executable = executable, LoadTimeZones = false, ExcludeFromReset = ["notes"] };
    }
}
