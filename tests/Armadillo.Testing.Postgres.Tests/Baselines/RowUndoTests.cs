using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Baselines;
using Npgsql;
using Xunit.Abstractions;

namespace Armadillo.Testing.Postgres.Tests.Baselines;

/// <summary>The reset of large tables. After each test of a series, all rows are compared with those that it has found.</summary>
[Slow]
[Collection(nameof(ForeignServer))]
public sealed class RowUndoTests : IClassFixture<SharedSeries<RowUndoTests.TablesInUse>>
{
    private const string MassInsert = "INSERT INTO keyless SELECT generate_series(100, 45000)";

    private readonly ForeignServer _foreign;
    private readonly TestSeries<TablesInUse> _inUse;
    private readonly ITestOutputHelper _output;

    /// <summary>Each test here stands for the code between the tests of its series.</summary>
    public RowUndoTests(ForeignServer foreign, SharedSeries<TablesInUse> inUse, ITestOutputHelper output)
    {
        (_foreign, _inUse, _output) = (foreign, inUse.Tests, output);
        ResourceOwner.ForSetUp().Enter();
    }

    private PostgresSpec Existing => new() { ExistingServer = _foreign.ConnectionString };

    [Fact]
    public Task Only_changed_rows_are_written() => AssertUndoesRowsAsync(_inUse, seed: 1);

    [Fact]
    public async Task On_an_existing_server_only_changed_rows_are_written_and_an_untouched_table_is_not_rewritten()
    {
        const string Versions = "SELECT concat((SELECT sum(xmin::text::bigint) FROM small), (SELECT sum(xmin::text::bigint) FROM items))";
        await using var tests = new TestSeries<TablesInUse>(() => new(Existing));
        var tables = tests.Fixture;
        await AssertUndoesRowsAsync(tests, seed: 2);
        await tables.Application!.CloseAsync();

        await RunAsync(tests, () => tables.RunAsync("UPDATE small SET id = id WHERE id = 1; DELETE FROM items WHERE id = 1"));
        Assert.Equal("1", await tables.RunAsync("SELECT id FROM small LIMIT 1"));
        var before = await tables.RunAsync(Versions);
        await RunAsync(tests, () => tables.RunAsync("INSERT INTO parts (item) VALUES (7)"));

        Assert.Equal(before, await tables.RunAsync(Versions));
    }

    [Fact]
    [Needs("newest-postgres")]
    [MatrixOnly(nameof(Only_changed_rows_are_written))]
    public async Task Only_changed_rows_are_written_on_the_newest_server()
    {
        await using var tests = new TestSeries<TablesInUse>(() => new(new() { Executable = Prerequisites.NewestPostgresServer }));
        await AssertUndoesRowsAsync(tests, seed: 3);
    }

    [Fact]
    public async Task A_mass_change_restarts_nothing_and_rows_are_undone_after_the_slow_path_and_after_a_kill()
    {
        await using var tests = new TestSeries<SeededTables>(() => new SeededTables(new PostgresSpec()));
        var tables = tests.Fixture;
        const string Change = "DELETE FROM items WHERE id % 500 = 7; UPDATE unlogged SET n = 1 WHERE id = 7";
        await RunAsync(tests, () => tables.RunAsync($"VACUUM FULL items\n\n{Change}"));

        // No connection is open, but a client that connects for each poll may come at any time.
        Assert.Equal("", await RunAsync(tests, () => tables.RunAsync(MassInsert)));

        Assert.Contains("slow reset", await RunAsync(tests, () => tables.RunAsync("DROP TABLE small")), StringComparison.Ordinal);
        Assert.Equal("", await RunAsync(tests, () => tables.RunAsync(Change)));

        Assert.DoesNotContain("slow", await RunAsync(tests, ChangeAndKillAsync), StringComparison.Ordinal);
        Assert.Equal("", await RunAsync(tests, () => tables.RunAsync(Change)));

        async Task ChangeAndKillAsync()
        {
            await tables.RunAsync(Change);
            await tables["db"].KillAsync();
        }
    }

    [Theory]
    [InlineData(false)]
    [MatrixData(true)]
    public async Task No_row_survives_that_an_application_writes_during_resets(bool isExisting)
    {
        const string Rows = "SELECT md5(string_agg(i::text, '' ORDER BY id)) FROM items i";
        await using var existing = isExisting ? new TestSeries<TablesInUse>(() => new(Existing)) : null;
        var tests = existing ?? _inUse;
        var tables = tests.Fixture;
        string? baseline = null;
        await tests.RunAsync(async () => baseline = await tables.RunAsync(Rows));
        var application = tables.Application!;
        var random = new Random(4);

        for (var round = 0; round < ResetRounds.Or(3); round++)
        {
            var reset = tests.RunAsync(() => tables.RunAsync("UPDATE items SET stock = -1 WHERE id = 3000"));
            while (!reset.IsCompleted)
            {
                var id = random.Next(1, 2000);
                await SeededTables.RunAsync(
                    application, $"UPDATE items SET stock = stock + 1 WHERE id = {id}; DELETE FROM items WHERE id = {id + 900}");
            }

            Assert.Equal(("", ""), (await reset, await tests.RunAsync(static () => { })));
            Assert.Equal(baseline, await tables.RunAsync(Rows));
        }
    }

    /// <returns>The output of the test.</returns>
    private static async Task<string> RunAsync<TTables>(TestSeries<TTables> tests, Func<Task> bodyAsync)
        where TTables : SeededTables
    {
        string? before = null;
        var output = await tests.RunAsync(async () =>
        {
            before = await tests.Fixture.RunAsync(SeededTables.Content);
            await bodyAsync();
        });

        Assert.Equal(before, await tests.Fixture.RunAsync(SeededTables.Content));
        return output;
    }

    private static async Task AssertUndoesLateTransactionsAsync(TestSeries<TablesInUse> tests)
    {
        var tables = tests.Fixture;
        foreach (var end in Matrix.Choose<string[]>(usual: ["COMMIT"], inMatrix: ["COMMIT", "ROLLBACK"]))
        {
            const string Begin = "BEGIN; DELETE FROM keyless WHERE n = 3; SAVEPOINT a; UPDATE events SET id = -id WHERE id = 2000";
            Assert.Equal("", await RunAsync(tests, () => SeededTables.RunAsync(tables.Application!, Begin)));

            // The reset cannot lock this table now.
            Assert.Equal("", await RunAsync(tests, () => tables.RunAsync("UPDATE keyless SET n = 99 WHERE n = 4")));
            Assert.Equal("", await RunAsync(tests, () => SeededTables.RunAsync(tables.Application!, end)));
        }
    }

    private async Task AssertUndoesRowsAsync(TestSeries<TablesInUse> tests, int seed)
    {
        var tables = tests.Fixture;
        string? witnesses = null;
        await tests.RunAsync(async () => witnesses = await tables.RunAsync(SeededTables.Witnesses));
        var application = tables.Application!;

        // Each change once, a few at a time, and then random combinations.
        var random = new Random(seed);
        var all = SeededTables.Changes.ToArray();
        random.Shuffle(all);
        var combinations = Enumerable.Range(0, ResetRounds.Or(0)).Select(_ => random.GetItems(all, random.Next(1, 5)));
        foreach (var changes in all.Chunk(3).Concat(combinations))
        {
            var sql = string.Join("\n\n", changes.Select(change => change.Replace("#", $"{random.Next(1, 1001)}")));
            _output.WriteLine(sql.Replace("\n\n", " | "));
            Assert.Equal("", await RunAsync(tests, () => tables.RunAsync(sql)));
        }

        await AssertUndoesLateTransactionsAsync(tests);

        Assert.Equal("", await RunAsync(tests, () => tables.RunAsync(MassInsert)));
        Assert.Equal(witnesses, await SeededTables.RunAsync(application, SeededTables.Witnesses));
    }

    public sealed class TablesInUse(PostgresSpec server) : SeededTables(server)
    {
        public TablesInUse()
            : this(new PostgresSpec())
        {
        }

        /// <summary>Stands for the connection of an application. It ends with the server.</summary>
        public NpgsqlConnection? Application { get; private set; }

        protected override async Task OnStartedAsync(CancellationToken cancellationToken) => Application = await OpenAsync();
    }
}
