using System.Globalization;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;
using MySqlConnector;
using Xunit.Abstractions;

namespace Armadillo.Testing.MariaDb.Tests;

/// <summary>The reset of large tables. After each test of a series, the server's dump is compared with that of the baseline.</summary>
[Slow]
[Collection(nameof(ForeignServer))]
public sealed class RowUndoTests(ForeignServer foreign, ITestOutputHelper log)
{
    private const string Schema = """
        CREATE TABLE digits (d int PRIMARY KEY); INSERT INTO digits VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9);
        CREATE VIEW numbers AS SELECT a.d + 10 * b.d + 100 * c.d + 1000 * e.d AS n FROM digits a, digits b, digits c, digits e;
        CREATE TABLE items (id int PRIMARY KEY, code varchar(20) UNIQUE, stock int, weight float, note varchar(9));
        INSERT INTO items SELECT n, concat('c', n), n, n / 7, NULL FROM numbers WHERE n <= 4000;
        CREATE TABLE parts (id int PRIMARY KEY AUTO_INCREMENT, item int,
            FOREIGN KEY (item) REFERENCES items (id) ON DELETE CASCADE ON UPDATE CASCADE);
        INSERT INTO parts SELECT n + 1, n FROM numbers WHERE n < 2100;
        CREATE TABLE words (tenant int, word varchar(20) CHARSET latin1, day date, body longtext, PRIMARY KEY (tenant, word DESC, day));
        INSERT INTO words SELECT n % 2, concat(elt(1 + n % 3, 'ä', 'A', 'z'), n DIV 6), '2024-02-29', if(n = 1, repeat('Ł', 300000), '')
            FROM numbers WHERE n < 3100;
        CREATE TABLE tokens (id binary(4) PRIMARY KEY, n int);
        INSERT INTO tokens SELECT unhex(lpad(hex(n * 2000003), 8, '0')), n FROM numbers WHERE n < 2100;
        CREATE TABLE events (id int PRIMARY KEY, n int) PARTITION BY HASH (id) PARTITIONS 3;
        INSERT INTO events SELECT n, n FROM numbers WHERE n < 2100;
        CREATE TABLE keyless (n int, note text); INSERT INTO keyless SELECT n % 50, NULL FROM numbers WHERE n < 1500;
        CREATE TABLE sorted (kind enum('b', 'a'), id int, PRIMARY KEY (kind, id));
        INSERT INTO sorted SELECT 1 + n % 2, n FROM numbers WHERE n < 1200;
        CREATE TABLE codes (code char(12) /*!80000 COLLATE utf8mb4_0900_bin */ /*M! COLLATE utf8mb4_nopad_bin */ PRIMARY KEY, n int);
        INSERT INTO codes SELECT lpad(n + 1, 5, '0'), n FROM numbers WHERE n < 3000;
        CREATE TABLE in_memory (id int) ENGINE MEMORY;
        """;

    private const string MassInsert = "INSERT INTO keyless SELECT 100 + n + 10000 * d, NULL FROM numbers, digits WHERE d < 6";

    /// <summary>In each statement, <c>#</c> stands for a number from 1 to 1,000.</summary>
    private static readonly string[] _changes =
    [
        "INSERT IGNORE INTO items (id) VALUES (-5000 - #), (5000 + #); INSERT INTO parts (item) VALUES (5000 + #)",
        "UPDATE items SET stock = -# WHERE id IN (#, 998, 999, 1000, 4000)",
        "UPDATE IGNORE items SET id = id + 10000 WHERE id = #",
        "UPDATE items SET code = NULL WHERE id IN (#, 4000 - #); UPDATE IGNORE items SET code = concat('c', 4000 - id) WHERE code IS NULL",
        "UPDATE items SET stock = 2 * # + 1 - stock WHERE id IN (#, # + 1)",
        "UPDATE items SET note = 'NULL' WHERE id = #",
        "UPDATE items SET code = upper(code), weight = weight * 1.0000002 WHERE id = 3 * #",
        "DELETE FROM items WHERE id BETWEEN 2 * # AND 2 * # + 100",
        "REPLACE INTO items VALUES (#, 'c3999', 0, 0, '')",
        "UPDATE words SET word = upper(word) WHERE word LIKE concat('%', # % 500)",
        "UPDATE words SET body = insert(body, 200 * #, 1, '-') WHERE body <> ''",
        "INSERT IGNORE INTO words VALUES (0, 'Ä#', '2024-01-01', ''), (1, '', '2024-01-01', NULL), (7, 'ÿ', '2024-01-01', '')",
        "UPDATE IGNORE tokens SET id = reverse(id) WHERE n IN (#, 2 * #)",
        "UPDATE IGNORE events SET id = id + 3001 WHERE id = 2 * #",
        "ALTER TABLE events TRUNCATE PARTITION p1",
        "INSERT INTO keyless VALUES (# % 50, NULL), (# % 50, NULL)",
        "DELETE FROM keyless WHERE n = # % 50 LIMIT 2",
        "UPDATE keyless SET note = '' WHERE n = # % 50 LIMIT 1",
        "UPDATE IGNORE sorted SET kind = 3 - kind WHERE id = #",
        "INSERT INTO in_memory VALUES (#); DELETE FROM events WHERE id = #",
        "INSERT IGNORE INTO codes VALUES (concat('01000', char(9)), #), (concat('02000', char(0)), #)",
        "TRUNCATE tokens",
        "ALTER TABLE words FORCE",
        "BEGIN; DELETE FROM items WHERE id = #; INSERT INTO keyless VALUES (#, ''); ROLLBACK",
    ];

    [Fact]
    public async Task Only_changed_rows_are_written()
    {
        await using var tests = new TestSeries<Seeded>(() => new Seeded(new MariaDbSpec()));
        await AssertUndoesRowsAsync(tests, seed: 1);
        await AssertUndoesLateTransactionsAsync(tests);

        // No connection is open, but a client that connects for each poll may come at any time.
        await tests.Fixture.Application.CloseAsync();
        Assert.Equal("", await tests.RunAsync(() => tests.Fixture.RunAsync(MassInsert)));
        Assert.DoesNotContain("RestoreRowOrder", await FailAsync(), StringComparison.Ordinal);

        const string CreateView = "CREATE VIEW added AS SELECT 1 AS id";
        Assert.Contains("slow reset", await tests.RunAsync(() => tests.Fixture.RunAsync(CreateView)), StringComparison.Ordinal);
        Assert.Equal("", await tests.RunAsync(() => tests.Fixture.RunAsync("DELETE FROM items WHERE id = 7")));
        await FailAsync();
        var notes = tests.Fixture.Topology.Events.Events.Select(e => e.Describe());
        Assert.Single(notes, note => note.Contains("order of the rows in app.keyless on db has changed", StringComparison.Ordinal));

        Task<string> FailAsync() => tests.RunFailingAsync(static () => throw new InvalidOperationException("on purpose"));
    }

    [Fact]
    public async Task The_setting_keeps_the_order_of_a_large_table_without_a_key()
    {
        const string Order = "SELECT md5(group_concat(n)) FROM keyless";
        const string Delete = "DELETE FROM keyless WHERE n = 7 LIMIT 1";
        const string Keyless = "CREATE TABLE keyless (n int, note text); INSERT INTO keyless SELECT seq % 50, NULL FROM seq_0_to_1499";
        await using var tests = await Series.StartAsync(() => new Seeded(new MariaDbSpec(), Keyless) { RestoresRowOrder = true });
        var seeded = await tests.Fixture.RunAsync(Order);

        foreach (var change in new[] { Delete, $"{Delete}; INSERT INTO keyless VALUES (7, NULL)" })
        {
            Assert.Equal("", await tests.RunAsync(() => tests.Fixture.RunAsync(change)));
            Assert.Equal(seeded, await tests.Fixture.RunAsync(Order));
        }
    }

    [Fact]
    public async Task Only_changed_rows_are_written_on_an_existing_server()
    {
        var address = foreign.Server.Instance.Access["url"];
        await using var tests = new TestSeries<Seeded>(() => new Seeded(new MariaDbSpec { ExistingServer = address }));

        await AssertUndoesRowsAsync(tests, seed: 2);
    }

    [Fact]
    [Needs("mysql")]
    public async Task Only_changed_rows_are_written_on_MySQL()
    {
        await using var tests = new TestSeries<Seeded>(() => new Seeded(new MariaDbSpec { Executable = Prerequisites.MySqlServer }));

        await AssertUndoesRowsAsync(tests, seed: 3);
    }

    /// <summary>Either the committed or the uncommitted row differs. The transaction ends when the reset has met its lock.</summary>
    private static async Task AssertUndoesLateTransactionsAsync(TestSeries<Seeded> tests)
    {
        const string Rollbacks = "(SELECT variable_value FROM information_schema.global_status WHERE variable_name = 'COM_ROLLBACK')";
        var seeded = tests.Fixture;
        foreach (var (committed, open, end) in new[] { ("-1", "2500", "ROLLBACK"), ("2500", "-1", "COMMIT") })
        {
            Task late = Task.CompletedTask;
            Assert.Equal("", await tests.RunAsync(async () =>
            {
                await seeded.RunAsync($"UPDATE items SET stock = {committed} WHERE id = 2500");
                await MariaDbQuery.RunAsync(seeded.Application, $"BEGIN; UPDATE items SET stock = {open} WHERE id = 2500");
                var count = await seeded.RunAsync($"SELECT {Rollbacks}");
                late = MariaDbQuery.RunAsync(
                    seeded.Application, $"BEGIN NOT ATOMIC WHILE {Rollbacks} = '{count}' DO DO sleep(0.005); END WHILE; {end}; END");
            }));
            await late;
        }
    }

    private async Task AssertUndoesRowsAsync(TestSeries<Seeded> tests, int seed)
    {
        // Each change once, a few at a time, and then random combinations.
        var seeded = tests.Fixture;
        var random = new Random(seed);
        string[] all = [.. _changes];
        random.Shuffle(all);
        var combinations = Enumerable.Range(0, ResetRounds.Or(0)).Select(_ => random.GetItems(all, random.Next(1, 5)));
        foreach (var changes in all.Chunk(4).Concat(combinations))
        {
            var sql = string.Join("; ", changes.Select(change => change.Replace("#", $"{random.Next(1, 1001)}")));
            log.WriteLine(sql);
            var output = await tests.RunAsync(() => seeded.RunAsync(sql));
            Assert.True(output.Length == 0, output);
        }

        await AssertHasRangesAsync(seeded);

        // A reload would delete all 1,500 rows of the table without a key.
        const string Deletions = "SHOW GLOBAL STATUS LIKE 'Handler_delete'";
        var before = 0L;
        Assert.Equal("", await tests.RunAsync(async () =>
        {
            await seeded.RunAsync("UPDATE items SET stock = 0 WHERE id = 7; UPDATE keyless SET note = '' LIMIT 1");
            before = await ReadCounterAsync(seeded.Application, Deletions);
        }));
        Assert.InRange(await ReadCounterAsync(seeded.Application, Deletions) - before, 2, 100);
    }

    /// <summary>If the ranges of a key did not work, the table would still be reset, but as one range.</summary>
    private static async Task AssertHasRangesAsync(Seeded seeded)
    {
        await using var session = await SqlSession.OpenAsync(seeded.Address, default);
        var tables = await TableCatalog.ReadAsync(session, default);
        foreach (var (name, expected) in new[] { ("words", "999 1000 1000 101"), ("tokens", "999 1000 101"), ("sorted", "") })
        {
            var table = tables.Single(table => table.Name.Name == name);
            var conditions = await KeyRanges.ReadAsync(session, table, default);
            var queries = conditions.Select(condition => $"SELECT count(*) FROM {table.Name.Quoted} WHERE {condition};");
            var counts = await session.QueryAsync($"{string.Concat(queries)}DO 0", default);
            Assert.Equal(expected, string.Join(' ', counts.Select(row => row[0])));
        }
    }

    private static async Task<long> ReadCounterAsync(MySqlConnection connection, string query)
    {
        await using var command = new MySqlCommand(query, connection);
        await using var reader = await command.ExecuteReaderAsync();
        Assert.True(await reader.ReadAsync());
        return long.Parse(reader.GetString(1), CultureInfo.InvariantCulture);
    }

    private sealed class Seeded(MariaDbSpec server, string schema = Schema)
        : SystemFixture(server with { Name = "db", Migrations = [SqlMigration.FromSql(schema)], LoadTimeZones = false })
    {
        /// <summary>Stands for the connection of an application. It ends with the server.</summary>
        public MySqlConnection Application { get; private set; } = null!;

        public bool RestoresRowOrder { get; init; }

        public string Address => this["db"].Access["connectionString"];

        public Task<string?> RunAsync(string sql) => MariaDbQuery.RunAsync(Address, sql);

        protected override void ConfigureServices(IServiceCollection services) => services.Configure<TestOptions>(options =>
        {
            options.VerifyReset = true;
            options.RestoreRowOrder = RestoresRowOrder;
        });

        protected override Task OnStartedAsync(CancellationToken cancellationToken)
        {
            Application = new MySqlConnection($"{Address};Pooling=false");
            return Application.OpenAsync(cancellationToken);
        }
    }
}
