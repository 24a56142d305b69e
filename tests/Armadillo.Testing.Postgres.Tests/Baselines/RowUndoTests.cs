using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Baselines;
using Npgsql;
using Xunit.Abstractions;

namespace Armadillo.Testing.Postgres.Tests.Baselines;

/// <summary>The reset of large tables. After each test of a series, all rows are compared with those that it has found.</summary>
[Slow]
public sealed class RowUndoTests : IClassFixture<ForeignServer>
{
    private const string MassInsert = "INSERT INTO keyless SELECT generate_series(100, 45000)";

    private readonly ForeignServer _foreign;
    private readonly ITestOutputHelper _output;

    /// <summary>Each test here stands for the code between the tests of its series.</summary>
    public RowUndoTests(ForeignServer foreign, ITestOutputHelper output)
    {
        (_foreign, _output) = (foreign, output);
        ResourceOwner.ForSetUp().Enter();
    }

    private PostgresSpec Existing => new() { ExistingServer = _foreign.ConnectionString };

    [Fact]
    public Task Only_changed_rows_are_written() => AssertUndoesRowsAsync(new PostgresSpec(), seed: 1);

    [Fact]
    public Task Only_changed_rows_are_written_on_an_existing_server() => AssertUndoesRowsAsync(Existing, seed: 2);

    [Fact]
    [Needs("newest-postgres")]
    [MatrixOnly(nameof(Only_changed_rows_are_written))]
    public Task Only_changed_rows_are_written_on_the_newest_server() =>
        AssertUndoesRowsAsync(new PostgresSpec { Executable = Prerequisites.NewestPostgresServer }, seed: 3);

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

    [Fact]
    public async Task An_untouched_table_of_an_existing_server_is_not_rewritten()
    {
        const string Versions = "SELECT concat((SELECT sum(xmin::text::bigint) FROM small), (SELECT sum(xmin::text::bigint) FROM items))";
        await using var tests = new TestSeries<SeededTables>(() => new SeededTables(Existing));
        var tables = tests.Fixture;
        await RunAsync(tests, () => tables.RunAsync("UPDATE small SET id = id WHERE id = 1; DELETE FROM items WHERE id = 1"));
        Assert.Equal("1", await tables.RunAsync("SELECT id FROM small LIMIT 1"));
        var before = await tables.RunAsync(Versions);

        await RunAsync(tests, () => tables.RunAsync("INSERT INTO parts (item) VALUES (7)"));

        Assert.Equal(before, await tables.RunAsync(Versions));
    }

    [Theory]
    [InlineData(false)]
    [MatrixData(true)]
    public async Task No_row_survives_that_an_application_writes_during_resets(bool isExisting)
    {
        const string Rows = "SELECT md5(string_agg(i::text, '' ORDER BY id)) FROM items i";
        var spec = isExisting ? Existing : new PostgresSpec();
        await using var tests = new TestSeries<SeededTables>(() => new SeededTables(spec) { HasApplication = true });
        var tables = tests.Fixture;
        string? baseline = null;
        await tests.RunAsync(async () => baseline = await tables.RunAsync(Rows));
        await using var application = tables.Application!;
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
    private static async Task<string> RunAsync(TestSeries<SeededTables> tests, Func<Task> bodyAsync)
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

    private static async Task AssertUndoesLateTransactionsAsync(TestSeries<SeededTables> tests)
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

    private async Task AssertUndoesRowsAsync(PostgresSpec spec, int seed)
    {
        await using var tests = new TestSeries<SeededTables>(() => new SeededTables(spec) { HasApplication = true });
        var tables = tests.Fixture;
        string? witnesses = null;
        await tests.RunAsync(async () => witnesses = await tables.RunAsync(SeededTables.Witnesses));
        await using var application = tables.Application!;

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
}
