using Armadillo.Testing.Recordings;
using Armadillo.Testing.RequestFailures;

namespace Armadillo.Testing.Postgres.Tests.Recordings;

public sealed class HiddenWriteTests(TestDatabase database) : IClassFixture<StrictShop>
{
    private const string Deletion = "WITH gone AS (DELETE FROM orders RETURNING id)";

    [Theory]
    [InlineData($"{Deletion} SELECT id FROM gone ORDER BY id", 5L)]
    [InlineData($"{Deletion} SELECT count(*) FROM gone", null)]
    [InlineData($"{Deletion} SELECT (SELECT max(id) FROM gone)", null)]
    [InlineData($"{Deletion} SELECT id FROM gone WHERE id < 3", null)]
    [InlineData($"{Deletion} INSERT INTO orders SELECT id FROM gone", null)]
    [InlineData("WITH few AS (SELECT id FROM orders FOR UPDATE) SELECT count(*) FROM few", 1L)]
    public async Task The_count_of_a_writing_CTE_is_right_or_throws(string sql, long? count)
    {
        await database.ExecuteAsync("INSERT INTO orders SELECT generate_series(1, 5)");

        var entry = Assert.Single(await database.RecordRequestsAsync(() => database.ExecuteAsync(sql)));

        if (count is null)
        {
            Assert.Matches("its WITH clause changes", Assert.Throws<InvalidOperationException>(() => entry.RowCount).Message);
        }
        else
        {
            Assert.Equal(count, entry.RowCount);
        }
    }

    [Theory]
    [InlineData("coalesce(7, place())", true)]
    [InlineData("\"Total\"()", false)]
    [InlineData("cbrt(8)", false)]
    public async Task A_function_in_a_write_counts_as_a_possible_write_if_it_may_write(string call, bool mayWrite)
    {
        await database.ExecuteAsync("CREATE TABLE counters (n int)");
        var sent = await database.RecordRequestsAsync(() => database.ExecuteAsync($"INSERT INTO orders (id) VALUES ({call})"));

        sent.AssertExactly(1, Requests.Writing("orders"));
        Assert.Equal(mayWrite, Record.Exception(() => sent.AssertAtMost(0, Requests.Writing("counters"))) is RequestAssertionException);
    }
}
