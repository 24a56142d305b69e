using Armadillo.Testing.Recordings;
using Armadillo.Testing.RequestFailures;

namespace Armadillo.Testing.Postgres.Tests.Recordings;

public sealed class HiddenWriteTests(TestDatabase database) : IClassFixture<StrictShop>
{
    private const string Deletion = "WITH gone AS (DELETE FROM orders RETURNING id)";
    private const string Update = "UPDATE counters SET n = 1;";

    [Theory]
    [InlineData($"{Deletion} SELECT id FROM gone ORDER BY id", 5L, false)]
    [InlineData($"{Deletion} SELECT count(*) FROM gone", null, true)]
    [InlineData($"{Deletion} SELECT (SELECT max(id) FROM gone)", null, true)]
    [InlineData($"{Deletion} SELECT id FROM gone WHERE id < 3", 2L, true)]
    [InlineData($"{Deletion} SELECT coalesce(max(id), 0) FROM gone", 1L, true)]
    [InlineData($"{Deletion} INSERT INTO orders SELECT id FROM gone", 5L, true)]
    [InlineData("WITH few AS (SELECT id FROM orders FOR UPDATE) SELECT count(*) FROM few", 1L, false)]
    public async Task The_count_of_a_writing_CTE_is_right_or_gets_a_warning(string sql, long? count, bool warns)
    {
        await database.ExecuteAsync("INSERT INTO orders SELECT generate_series(1, 5)");

        var sent = await database.RecordRequestsAsync(() => database.ExecuteAsync(sql));

        Assert.Equal(count, Assert.Single(sent).RowCount);
        Assert.Equal(warns, sent.Parsed.RecordedAction.Warnings.Printed.Count > 0);
    }

    [Theory]
    [InlineData($"LANGUAGE sql AS '{Update} SELECT 1'", "fails")]
    [InlineData($"BEGIN ATOMIC {Update} SELECT 1; END", "fails")]
    [InlineData($"LANGUAGE plpgsql AS 'DECLARE n2 int; BEGIN {Update} RETURN 1; END'", "fails")]
    [InlineData($"LANGUAGE plpgsql AS 'BEGIN IF false THEN NULL; {Update} END IF; RETURN 1; END'", "warns")]
    [InlineData("LANGUAGE sql AS 'SELECT 1'", "warns")]
    [InlineData("LANGUAGE sql STABLE AS 'SELECT 1'", "passes")]
    [InlineData($"LANGUAGE sql AS '{Update} SELECT 1'", "warns", "INSERT INTO orders VALUES (coalesce(7, next_number()))")]
    [InlineData($"LANGUAGE sql AS '{Update} SELECT 1'", "warns", "UPDATE orders SET id = next_number()")]
    public async Task A_function_in_a_write_is_counted_or_named(
        string definition, string outcome, string write = "INSERT INTO orders (id) VALUES (next_number())")
    {
        await database.ExecuteAsync("CREATE TABLE counters (n int)");
        await database.ExecuteAsync($"DO $$ BEGIN EXECUTE $f$CREATE FUNCTION next_number() RETURNS int {definition}$f$; END $$");
        var sent = await database.RecordRequestsAsync(() => database.ExecuteAsync(write));

        sent.AssertExactly(1, Requests.Writing("orders"));
        Assert.Empty(sent.Parsed.RecordedAction.Warnings.Printed);
        var failure = Record.Exception(() => sent.AssertExactly(0, Requests.Writing("counters")));

        var warns = sent.Parsed.RecordedAction.Warnings.Printed.Any(text => text.Contains("calls next_number()", StringComparison.Ordinal));
        Assert.Equal(outcome, failure is RequestAssertionException ? "fails" : warns ? "warns" : "passes");
    }
}
