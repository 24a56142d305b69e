using System.Globalization;
using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.MariaDb.Tests;

/// <summary>MySQL's reset compares only written tables. A dump would make it compare all, so these tests read the rows.</summary>
[Needs("mysql")]
[Slow]
public sealed class MySqlWrittenTablesTests(SharedSeries<MySqlWrittenTablesTests.ManyTables> series)
    : IClassFixture<SharedSeries<MySqlWrittenTablesTests.ManyTables>>
{
    private const int UntouchedRows = 500;
    private const string Insert = "INSERT INTO t1 VALUES (); INSERT INTO t59 VALUES ()";

    private const string HiddenWrite = """
        INSERT IGNORE INTO parts VALUES (10);
        UPDATE performance_schema.threads SET instrumented = 'NO' WHERE processlist_id = connection_id();
        INSERT INTO t30 VALUES ()
        """;

    [Theory]
    [InlineData(Insert, "SELECT count(*) FROM t59")]
    [InlineData("UPDATE t0 SET id = 7", "SELECT id FROM t0")]
    [InlineData("UPDATE t0 SET id = 8; SELECT id + 1, count(*) FROM t0 GROUP BY 1", "SELECT id FROM t0")]
    [InlineData("INSERT INTO merged VALUES (1)", "SELECT count(*) FROM part")]
    [InlineData(HiddenWrite, "SELECT count(*) FROM t30")]
    [InlineData("CALL widen()", "SELECT * FROM t2")]
    [InlineData(
        "UPDATE mysql.user SET max_questions = 5 WHERE user = 'mysql.sys'",
        "SELECT max_questions FROM mysql.user WHERE user = 'mysql.sys'")]
    public async Task After_ordinary_tests_the_reset_finds_a_change(string change, string query)
    {
        await RunOrdinaryTestsAsync(3);
        string? before = null, during = null;

        await series.Tests.RunAsync(async () =>
        {
            before = await RunAsync(query);
            await RunAsync(change);
            during = await RunAsync(query);
        });

        Assert.NotEqual(before, during);
        Assert.Equal(before, await RunAsync(query));
    }

    [Fact]
    public async Task The_reset_does_not_read_an_untouched_table()
    {
        const int Tests = 10;
        await RunOrdinaryTestsAsync(3);
        var before = await CountReadRowsAsync();

        await RunOrdinaryTestsAsync(Tests);

        // The query for the counter fills a temporary table, so the next reset compares all tables.
        Assert.InRange(await CountReadRowsAsync() - before, 0, Tests * UntouchedRows / 2);
    }

    private async Task RunOrdinaryTestsAsync(int count)
    {
        for (var test = 0; test < count; test++)
        {
            Assert.Equal("", await series.Tests.RunAsync(() => RunAsync(Insert)));
        }
    }

    private async Task<long> CountReadRowsAsync()
    {
        const string Query = "SELECT variable_value FROM performance_schema.global_status WHERE variable_name = 'Innodb_rows_read'";
        return long.Parse((await RunAsync(Query))!, CultureInfo.InvariantCulture);
    }

    private Task<string?> RunAsync(string sql) => MariaDbQuery.RunAsync(series.Tests.Fixture.ConnectionString, sql);

    public sealed class ManyTables() : MariaDbFixture(SqlMigration.FromSql(
        string.Concat(Enumerable.Range(0, 60).Select(number => $"CREATE TABLE t{number} (id int PRIMARY KEY AUTO_INCREMENT);"))
            + $"INSERT INTO t40 VALUES {string.Join(',', Enumerable.Repeat("()", UntouchedRows))};"
            + "CREATE TABLE parts (id int) PARTITION BY RANGE (id) (PARTITION low VALUES LESS THAN (10));"
            + "CREATE TABLE part (id int) ENGINE=MyISAM; CREATE TABLE merged (id int) ENGINE=MERGE UNION=(part) INSERT_METHOD=LAST;"
            + "INSERT INTO t0 VALUES (); INSERT INTO t2 VALUES ();"
            + "CREATE PROCEDURE widen() ALTER TABLE t2 ADD name varchar(9) DEFAULT 'new' FIRST"))
    {
        /// <summary>With this limit, the reset must split its query for the unchanged tables.</summary>
        protected override MariaDbSpec Configure(MariaDbSpec spec) => spec with
        {
            Executable = Prerequisites.MySqlServer,
            LoadTimeZones = false,
            Arguments = ["--max-allowed-packet=8192"],
            ExcludeFromReset = ["merged"],
        };
    }
}
