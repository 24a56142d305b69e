using Armadillo.Testing.Recordings;
using Armadillo.Testing.RequestFailures;
using Npgsql;
using static Armadillo.Testing.Postgres.Tests.FailurePoints.ObservedBank;

namespace Armadillo.Testing.Postgres.Tests.Recordings;

public sealed class CountTests(TestDatabase database) : IClassFixture<StrictShop>
{
    [Fact]
    public async Task A_loop_repeats_round_trips_and_a_batch_does_not()
    {
        await using var connection = await database.DataSource.OpenConnectionAsync();
        await using var batch = new NpgsqlBatch(connection) { BatchCommands = { new(Order), new(Order) } };

        var loop = await database.RecordRequestsAsync(async () =>
        {
            await using var transaction = await connection.BeginTransactionAsync();
            await RunAsync(connection, Order);
            await RunAsync(connection, Order);
            await RunAsync(connection, Order);
            await transaction.CommitAsync();
        });
        var (rows, together) = await database.RecordWithResultAsync(() => batch.ExecuteNonQueryAsync());

        Assert.Equal([1, 1, 2, 3, 4], loop.Select(entry => entry.RoundTrip));
        loop.AssertNoRepeats(maxOccurrences: 3);
        Assert.Throws<RequestAssertionException>(() => loop.AssertNoRepeats(maxOccurrences: 2));
        Assert.Throws<RequestAssertionException>(() => loop.ByRoundTrip().AssertNoRepeats());
        Assert.Throws<RequestAssertionException>(() => loop.ByRoundTrip().AssertAtMost(2, Requests.Writing()));
        Assert.Equal(2, rows);
        together.ByRoundTrip().AssertNoRepeats();
        together.ByRoundTrip().AssertExactly(1);
        Assert.Equal("postgres (transaction 1, batch 1): INSERT INTO orders VALUES (?) [1 row]", together[1].ToString());
    }

    [Theory]
    [InlineData("@", "")]
    [InlineData("SET lock_timeout = 0; @", "")]
    [InlineData("@; @", "1,1")]
    [InlineData("@; BEGIN; @; COMMIT; @", "1,1,1,1,")]
    [InlineData("@; COMMIT; @; @", "1,1,2,2")]
    public async Task Implicit_transactions_agree_with_those_of_the_server(string script, string expected)
    {
        var sent = await database.RecordRequestsAsync(() => database.ExecuteAsync(script.Replace("@", Order, StringComparison.Ordinal)));

        Assert.Equal(expected, string.Join(',', sent.Select(entry => entry.Transaction)));
        Assert.Equal(
            await database.ExecuteScalarAsync<long>("SELECT count(DISTINCT xmin::text) FROM orders"),
            sent.DistinctBy(entry => entry.Transaction).Count());
    }

    [Fact]
    public async Task An_exact_count_fails_in_both_directions_and_lists_the_statements()
    {
        var sent = await database.RecordRequestsAsync(() => database.ExecuteAsync(Order));

        sent.AssertExactly(1, Requests.Writing("orders"));
        Assert.All<Action>(
            [() => sent.AssertExactly(0), () => sent.AssertExactly(2), () => sent.AssertExactly(1, Requests.Reading())],
            check => Assert.Contains("1 × INSERT", Assert.Throws<RequestAssertionException>(check).Message, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("SELECT * FROM orders ORDER BY public.to_day(note)")]
    [InlineData("SELECT \"Total\"()")]
    [InlineData("SELECT width_bucket(1, 0, 5, 2), pg_total_relation_size('orders')")]
    [InlineData("WITH a(x) AS (SELECT 1), b(y, z) AS (VALUES (2, 3)), c(n) AS MATERIALIZED (TABLE a) SELECT * FROM orders, b, c")]
    [InlineData("SELECT xmlelement(name a, note), localtimestamp(0) FROM orders WHERE note SIMILAR TO ('a') FETCH FIRST (1) ROW ONLY")]
    [InlineData("SELECT corr(x, n) FROM unnest('{1}'::int[]) WITH ORDINALITY t(x, n)")]
    [InlineData("drop table if exists ids; create temp table ids as (select to_day(note) from orders); drop table ids")]
    public async Task An_ordinary_read_writes_nothing(string sql)
    {
        var sent = await database.RecordRequestsAsync(() => database.ExecuteAsync(sql));

        Assert.Empty(sent.Where(Requests.Writing()));
        sent.AssertExactly(1, Requests.Reading());
    }

    [Theory]
    [InlineData("SELECT to_day('2020-01-01'), place()")]
    [InlineData("SELECT place_all(id) FROM orders")]
    [InlineData("SHOW timezone; SELECT pg_is_in_recovery(), place()")]
    [InlineData("SELECT pg_notify('a', 'b')")]
    [InlineData("SELECT to_day(note) INTO days FROM orders")]
    [InlineData("CREATE TEMP TABLE ids AS SELECT place()")]
    [InlineData("CREATE TEMP TABLE ids AS WITH gone AS (DELETE FROM orders RETURNING id) SELECT id FROM gone")]
    [InlineData("CREATE TEMP TABLE ids (id int); DROP TABLE orders")]
    public async Task A_statement_that_may_write_has_no_exact_count(string sql)
    {
        var sent = await database.RecordRequestsAsync(() => database.ExecuteAsync(sql));

        Assert.Throws<RequestAssertionException>(() => sent.AssertAtMost(0, Requests.Writing()));
        Assert.Throws<RequestAssertionException>(() => sent.AssertExactly(1, Requests.Writing()));
    }

    [Theory]
    [InlineData("CALL place_one()")]
    [InlineData("DO $$ BEGIN PERFORM place(); END $$")]
    public async Task The_rows_of_a_procedure_or_a_block_are_unknown(string sql)
    {
        var sent = await database.RecordRequestsAsync(() => database.ExecuteAsync(sql));

        Assert.Throws<InvalidOperationException>(() => sent.Sum(entry => entry.RowCount));
    }

    [Fact]
    public async Task A_stable_function_may_read_any_table()
    {
        var sent = await database.RecordRequestsAsync(() => database.ExecuteAsync("SELECT \"Total\"()"));

        Assert.Throws<RequestAssertionException>(() => sent.AssertAtMost(0, Requests.Reading("orders")));
    }
}
