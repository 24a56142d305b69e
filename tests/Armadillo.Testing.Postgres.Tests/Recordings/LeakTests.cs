using Armadillo.Testing.Recordings;
using Armadillo.Testing.RequestFailures;
using Npgsql;
using static Armadillo.Testing.Postgres.Tests.FailurePoints.ObservedBank;

namespace Armadillo.Testing.Postgres.Tests.Recordings;

public sealed class LeakTests(StrictShop shop, TestDatabase database) : IClassFixture<StrictShop>
{
    [Fact]
    public async Task Only_the_action_that_has_begun_a_transaction_has_left_it_open()
    {
        await using var connection = await database.DataSource.OpenConnectionAsync();

        var beginning = await database.RecordRequestsAsync(() => RunAsync(connection, $"BEGIN; {Order}"));
        var within = await database.RecordRequestsAsync(() => RunAsync(connection, Order));
        await RunAsync(connection, "ROLLBACK");

        var failure = Assert.Throws<RequestAssertionException>(beginning.Where(Requests.Reading()).AssertNothingLeftOpen);
        Assert.Contains("1 × INSERT INTO orders", failure.Message, StringComparison.Ordinal);
        within.AssertNothingLeftOpen();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_disposed_connection_leaves_nothing_open(bool isPooled)
    {
        await using var source = NpgsqlDataSource.Create($"{database.ConnectionString};Pooling={isPooled}");

        var sent = await database.RecordRequestsAsync(async () =>
        {
            await using var connection = await source.OpenConnectionAsync();
            await RunAsync(connection, $"BEGIN; {Order}");
        });

        sent.AssertExactly(1, Requests.Writing());
        sent.AssertNothingLeftOpen();
    }

    [Fact]
    public async Task A_pool_with_a_name_fails_only_while_its_connection_is_in_use()
    {
        await using var source = new NpgsqlDataSourceBuilder(database.ConnectionString) { Name = "shop" }.Build();
        await using var connection = source.CreateConnection();

        var leaked = await database.RecordRequestsAsync(connection.OpenAsync);
        var returned = await database.RecordRequestsAsync(connection.CloseAsync);

        var failure = Assert.Throws<RequestAssertionException>(leaked.AssertNothingLeftOpen);
        Assert.Matches("not returned to .*pool.* name", failure.Message);
        returned.AssertNothingLeftOpen();
    }

    [Fact]
    public async Task A_pool_with_a_name_for_another_database_causes_no_doubt()
    {
        await using var other = await shop.CreateDatabaseAsync();
        await using var source = new NpgsqlDataSourceBuilder(other.ConnectionString) { Name = "reports" }.Build();
        await using var connection = source.CreateConnection();

        var sent = await database.RecordRequestsAsync(async () =>
        {
            await connection.OpenAsync();
            await Task.WhenAll(RunAsync(connection, "SELECT * FROM orders"), database.ExecuteAsync(Order));
        });

        sent.Except(Requests.Reading()).AssertNothingLeftOpen();
    }

    [Fact]
    public async Task The_counters_of_the_driver_show_a_leaked_connection()
    {
        await using var connection = new NpgsqlConnection(database.ConnectionString);

        var sent = await database.RecordRequestsAsync(connection.OpenAsync);

        var failure = Assert.Throws<RequestAssertionException>(sent.AssertNothingLeftOpen);
        Assert.Contains("not returned 1 of its connections", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_batch_without_a_complete_response_has_an_open_transaction_and_no_count()
    {
        await using var holder = await database.DataSource.OpenConnectionAsync();
        await using var connection = await database.DataSource.OpenConnectionAsync();
        await using var command = new NpgsqlCommand("BEGIN; SELECT generate_series(1, 10000); DELETE FROM orders", connection);
        await RunAsync(holder, "BEGIN; LOCK orders");

        var (reader, sent) = await database.RecordWithResultAsync(() => command.ExecuteReaderAsync());
        var countFailure = Record.Exception(() => sent[^1].RowCount);
        await RunAsync(holder, "ROLLBACK");
        await reader.DisposeAsync();

        Assert.IsType<InvalidOperationException>(countFailure);
        var failure = Assert.Throws<RequestAssertionException>(sent.AssertNothingLeftOpen);
        Assert.Contains("a transaction open", failure.Message, StringComparison.Ordinal);
    }
}
