using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.RequestFailures;
using Npgsql;
using static Armadillo.Testing.Postgres.Tests.FailurePoints.ObservedBank;

namespace Armadillo.Testing.Postgres.Tests.FailurePoints;

[Needs("pgbouncer")]
[ExclusiveAccess]
[Collection(nameof(ObservedBank))]
public sealed class SelectionTests(TestDatabase database)
{
    private static readonly Requests _commitOfOrder = Requests.Commit.And(Requests.Writing("orders"));

    [Theory]
    [InlineData(1, "BEGIN", Order, Payment, "COMMIT")]
    [InlineData(1, $"BEGIN; {Order}; COMMIT")]
    [InlineData(1, $"BEGIN; {Payment}; COMMIT; BEGIN; {Order}", "COMMIT")]
    [InlineData(1, "BEGIN", Payment, "COMMIT AND CHAIN", Order, "COMMIT")]
    [InlineData(1, "BEGIN", Order, "COMMIT", "BEGIN", Payment, "COMMIT")]
    [InlineData(0, Order, "BEGIN", Payment, "COMMIT")]
    [InlineData(0, "BEGIN", "SELECT FROM orders", "COMMIT")]
    [InlineData(0, "BEGIN", Order, $"ROLLBACK; BEGIN; {Payment}", "COMMIT")]
    [InlineData(0, "BEGIN", Order, $"ROLLBACK; BEGIN; {Payment}; COMMIT")]
    public async Task A_commit_is_selected_by_what_its_own_transaction_wrote(int count, params string[] requests)
    {
        await using var connection = await OpenAsync(database.ConnectionString);
        var point = await database.FailurePoints.SetAsync(_commitOfOrder, PostgresErrors.SerializationFailure.AllowNoEffect());

        var sent = await database.RecordRequestsAsync(async () =>
        {
            foreach (var sql in requests)
            {
                await ObserveAsync(() => RunAsync(connection, sql));
            }
        });

        Assert.Equal((count, count), (await point.CountHitsAsync(), sent.Where(_commitOfOrder).Count));
    }

    [Fact]
    public async Task A_commit_is_selected_by_a_write_before_the_point_and_late_in_a_large_transaction()
    {
        await using var connection = await OpenAsync(database.ConnectionString);
        await using var transaction = await connection.BeginTransactionAsync();
        await RunAsync(connection, string.Join(';', Enumerable.Repeat($"SELECT '{new string('x', 50_000)}'", 30)));
        await RunAsync(connection, Order);

        await database.FailurePoints.SetAsync(Requests.Commit.And(Requests.Writing("orders")), PostgresErrors.SerializationFailure.Once());

        await database.ExecuteAsync($"BEGIN; {Payment}; COMMIT");
        await Assert.ThrowsAsync<PostgresException>(() => transaction.CommitAsync());
        Assert.Equal("0 orders, 1 payments, 2 accounts", await ReadRowsAsync(database));
    }

    [Fact]
    public async Task A_transaction_must_meet_each_condition_of_its_commit()
    {
        var requests = Requests.Writing("payments").And(Requests.Commit).And(Requests.Containing("orders"));
        await database.FailurePoints.SetAsync(requests, PostgresErrors.SerializationFailure);

        await database.ExecuteAsync($"BEGIN; {Order}; COMMIT; BEGIN; {Payment}; COMMIT");
        await Assert.ThrowsAsync<PostgresException>(() => database.ExecuteAsync($"BEGIN; {Order}; {Payment}; COMMIT"));
    }

    [Fact]
    public async Task A_subscription_is_selected_by_its_channel_or_its_text_and_not_as_any_request()
    {
        await database.FailurePoints.SetAsync(Requests.Any, Fail.Disconnect.AllowNoEffect());
        await database.FailurePoints.SetAsync(Requests.Containing("mails"), Fail.Disconnect);
        var point = await database.FailurePoints.SetAsync(Requests.Subscribing("jobs"), Fail.Disconnect.Once());

        await database.ExecuteAsync("LISTEN news");
        await Assert.ThrowsAsync<NpgsqlException>(() => database.ExecuteAsync("LISTEN jobs"));
        await Assert.ThrowsAsync<NpgsqlException>(() => database.ExecuteAsync("LISTEN mails"));
        Assert.Equal("LISTEN jobs", Assert.Single(point.GetHitRequests()).Statement.Source);
    }

    [Fact]
    public async Task A_subscription_uses_up_a_count_only_if_the_text_has_its_verb()
    {
        await database.FailurePoints.SetAsync(Requests.Containing("jobs"), Fail.Disconnect.Once());
        await database.FailurePoints.SetAsync(Requests.Containing("listen mails"), Fail.Disconnect.Once());

        await database.ExecuteAsync("LISTEN jobs");
        await Assert.ThrowsAsync<NpgsqlException>(() => database.ExecuteAsync("NOTIFY jobs"));
        await Assert.ThrowsAsync<NpgsqlException>(() => database.ExecuteAsync("LISTEN mails"));
    }
}
