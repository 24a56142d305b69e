using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.RequestFailures;
using Npgsql;
using static Armadillo.Testing.Postgres.Tests.FailurePoints.ObservedBank;

namespace Armadillo.Testing.Postgres.Tests.FailurePoints;

[Needs("pgbouncer")]
[ExclusiveAccess]
[Collection(nameof(ObservedBank))]
public sealed class SlowStatementTests(TestDatabase database)
{
    [Theory]
    [InlineData(Order, false)]
    [InlineData(Order, true)]
    [InlineData($"BEGIN; {Payment}; {Order}", false)]
    public async Task A_timeout_ends_it_like_a_statement_that_waits_for_a_lock(string sql, bool isPooled)
    {
        await using var holder = await OpenAsync(database.ConnectionString);
        await RunAsync(holder, "BEGIN; LOCK orders");
        var real = await TimeOutAsync(() => RunAsync(holder, "ROLLBACK"));

        var point = await database.FailurePoints.SetAsync(Requests.Writing("orders"), Fail.SlowStatement());

        Assert.Equal(real, await TimeOutAsync(() => point.DisposeAsync().AsTask()));
        Assert.Equal(["TimeoutException", "Open", "0 orders, 0 payments, 2 accounts"], real[..3]);

        async Task<List<string?>> TimeOutAsync(Func<Task> endAsync)
        {
            var address = isPooled ? database.PooledConnectionString : database.ConnectionString;
            await using var connection = await OpenAsync($"{address};Cancellation Timeout=60000");
            await using var command = new NpgsqlCommand(sql, connection) { CommandTimeout = 1 };
            var error = await Assert.ThrowsAsync<NpgsqlException>(command.ExecuteNonQueryAsync);
            await endAsync();
            var next = await ObserveAsync(() => RunAsync(connection, "SELECT 1"));
            await RunAsync(connection, "COMMIT");
            return [error.InnerException?.GetType().Name, $"{connection.State}", await ReadRowsAsync(database), next];
        }
    }

    [Theory]
    [InlineData("SET lock_timeout = 20", Order, false)]
    [InlineData($"BEGIN; {Payment}; SET LOCAL lock_timeout = 20", Order, true)]
    [InlineData("BEGIN", $"/* short */ SET LOCAL lock_timeout TO '0.02s'; {Order}", false)]
    public async Task The_lock_timeout_of_its_session_ends_it_like_a_real_wait(string preparation, string sql, bool isPooled)
    {
        await using var holder = await OpenAsync(database.ConnectionString);
        await RunAsync(holder, "BEGIN; LOCK orders");
        var real = await TimeOutAsync();
        await RunAsync(holder, "ROLLBACK");

        await database.FailurePoints.SetAsync(Requests.Writing("orders"), Fail.SlowStatement());

        Assert.Equal(real, await TimeOutAsync());
        Assert.StartsWith("ERROR 55P03", real, StringComparison.Ordinal);
        Assert.Equal("0 orders, 0 payments, 2 accounts", await ReadRowsAsync(database));

        async Task<string> TimeOutAsync()
        {
            await using var connection = await OpenAsync(isPooled ? database.PooledConnectionString : database.ConnectionString);
            await RunAsync(connection, preparation);
            var seen = $"{await ObserveAsync(() => RunAsync(connection, sql))} {await ObserveAsync(() => RunAsync(connection, "SELECT"))}";
            await RunAsync(connection, "COMMIT");
            return seen;
        }
    }

    [Fact]
    public async Task A_cancellation_ends_its_own_statement_and_a_release_lets_the_other_run()
    {
        using var cancellation = new CancellationTokenSource();
        await using var connection = await OpenAsync($"{database.ConnectionString};Cancellation Timeout=60000");
        await using var command = new NpgsqlCommand(Order, connection);
        var point = await database.FailurePoints.SetAsync(Requests.Writing(), Fail.SlowStatement());
        var payment = database.ExecuteAsync(Payment);
        await point.WaitForHitAsync();
        var order = command.ExecuteNonQueryAsync(cancellation.Token);
        await point.WaitForHitAsync(2);

        await cancellation.CancelAsync();
        Assert.Equal("OperationCanceledException(57014)", await ObserveAsync(() => order));
        point.Release();
        await payment;

        Assert.Equal("0 orders, 1 payments, 2 accounts", await ReadRowsAsync(database));
    }

    [Fact]
    public async Task It_runs_when_its_time_is_over()
    {
        await database.FailurePoints.SetAsync(Requests.Any, Fail.SlowStatement(TimeSpan.FromMilliseconds(1)));

        Assert.Equal(1, await database.ExecuteAsync(Order));
    }
}
