using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.Recordings;
using Armadillo.Testing.RequestFailures;
using ExampleShop;

namespace Examples.Postgres.RecordedRequests;

#region docs/data/recording-requests.md
[ObserveConnections]
public sealed class RecordedShop() : PostgresFixture(SqlMigration.FromFile("schema.sql"));

public sealed class QueryCountTests(TestDatabase database) : IClassFixture<RecordedShop>
{
    [Fact]
    public async Task Counting_the_orders_takes_one_query_and_writes_nothing()
    {
        var sent = await database.RecordRequestsAsync(() => new Orders(database.DataSource).CountAsync());

        sent.AssertExactly(1, Requests.Reading());
        sent.AssertNoRepeats();
        Assert.Empty(sent.Where(Requests.Writing()));
    }
}
#endregion

#region docs/data/recording-requests.md
public sealed class ResultTests(TestDatabase database) : IClassFixture<RecordedShop>
{
    [Fact]
    public async Task An_order_is_one_row_in_one_round_trip()
    {
        var (isPlaced, sent) = await database.RecordWithResultAsync(() => new Orders(database.DataSource).PlaceAsync("tea", 2));

        Assert.True(isPlaced);
        Assert.Equal(1, sent.Where(Requests.Writing("orders")).Sum(entry => entry.RowCount));
        sent.ByRoundTrip().AssertExactly(1);
        sent.AssertNothingLeftOpen();
    }
}
#endregion

public sealed class ShownTextTests(TestDatabase database) : IClassFixture<RecordedShop>
{
    [Fact]
    public async Task The_page_shows_a_real_failure_and_a_real_snapshot()
    {
        var orders = new Orders(database.DataSource);

        var sent = await database.RecordRequestsAsync(async () =>
        {
            for (var count = 0; count < 100; count++)
            {
                await orders.PlaceAsync("tea", count);
            }

            await using var connection = await database.DataSource.OpenConnectionAsync();
            await using var transaction = await connection.BeginTransactionAsync();
            await using var command = new Npgsql.NpgsqlCommand("DELETE FROM orders WHERE quantity IN (1, 2)", connection);
            await command.ExecuteNonQueryAsync();
            await transaction.CommitAsync();
        });

        var failure = Assert.Throws<RequestAssertionException>(() => sent.AssertNoRepeats());
        Manual.AssertShows("data/recording-requests.md", "These statements", failure.Message);
        Manual.AssertShows("data/recording-requests.md", "postgres", sent.ToString());
    }
}
