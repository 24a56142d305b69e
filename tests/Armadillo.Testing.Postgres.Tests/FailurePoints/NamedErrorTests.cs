using System.Data;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.RequestFailures;
using Npgsql;
using static Armadillo.Testing.Postgres.Tests.FailurePoints.ObservedBank;

namespace Armadillo.Testing.Postgres.Tests.FailurePoints;

/// <summary>Provokes each error for real, and then injects it. The full disk is in the tests of disk faults.</summary>
[Needs("pgbouncer")]
[ExclusiveAccess]
[Collection(nameof(ObservedBank))]
public sealed class NamedErrorTests(TestDatabase database)
{
    private const string Withdraw = "UPDATE accounts SET balance = 0 WHERE id = 1";

    private delegate Task Provocation(NpgsqlConnection own, NpgsqlConnection other);

    [Fact]
    public async Task A_deadlock_is_like_the_real_one()
    {
        var waiting = Task.CompletedTask;
        await CompareAsync(PostgresErrors.Deadlock, Withdraw, isPooled: false, async (own, other) =>
        {
            await RunAsync(own, "SET LOCAL deadlock_timeout = 1; SELECT FROM accounts WHERE id = 2 FOR UPDATE");
            await RunAsync(other, $"BEGIN; SET LOCAL deadlock_timeout = '1h'; {Withdraw}");
            waiting = RunAsync(other, "SELECT FROM accounts WHERE id = 2 FOR UPDATE");
            while (!await database.ExecuteScalarAsync<bool>("SELECT cardinality(pg_blocking_pids($1)) > 0", [other.ProcessID]))
            {
                Assert.False(waiting.IsCompleted);
            }
        },
        () => waiting);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task A_serialization_failure_is_like_the_real_one(bool isPooled) =>
        CompareAsync(PostgresErrors.SerializationFailure, Withdraw, isPooled, (_, other) => RunAsync(other, Withdraw));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task A_serialization_failure_at_the_commit_is_like_the_real_one(bool isPooled) =>
        CompareAsync(PostgresErrors.SerializationFailure, "COMMIT", isPooled, async (own, other) =>
        {
            await RunAsync(own, "SELECT FROM payments");
            await RunAsync(other, "BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT FROM orders; INSERT INTO payments VALUES (1); COMMIT");
            await RunAsync(other, "DELETE FROM payments");
        });

    [Fact]
    public Task A_unique_violation_is_like_the_real_one() => CompareAsync(
        PostgresErrors.UniqueViolation("accounts_pkey"),
        "INSERT INTO Accounts VALUES (3)",
        isPooled: false,
        (own, _) => RunAsync(own, "INSERT INTO accounts VALUES (3)"));

    [Fact]
    public Task A_lock_timeout_is_like_the_real_one() =>
        CompareAsync(PostgresErrors.LockTimeout, Withdraw, isPooled: false, async (own, other) =>
        {
            await RunAsync(other, $"BEGIN; {Withdraw}");
            await RunAsync(own, "SET LOCAL lock_timeout = 1");
        });

    [Fact]
    public Task A_statement_timeout_is_like_the_real_one() =>
        CompareAsync(PostgresErrors.StatementTimeout, Withdraw, isPooled: false, async (own, other) =>
        {
            await RunAsync(other, $"BEGIN; {Withdraw}");
            await RunAsync(own, "SET LOCAL statement_timeout = 100");
        });

    [Fact]
    public Task A_read_only_transaction_is_like_the_real_one() =>
        CompareAsync(PostgresErrors.ReadOnly, Withdraw, isPooled: false, (own, _) => RunAsync(own, "SET TRANSACTION READ ONLY"));

    [Fact]
    public async Task A_fatal_error_closes_the_connection_like_the_real_one()
    {
        await using var real = await OpenAsync(database.ConnectionString);
        await using var injected = await OpenAsync(database.ConnectionString);
        await database.FailurePoints.SetAsync(Requests.Writing("orders"), PostgresErrors.Error("57P01", "terminating connection"));

        var expected = await ObserveAsync(() => RunAsync(real, "SELECT pg_terminate_backend(pg_backend_pid())"));

        Assert.Equal(expected, await ObserveAsync(() => RunAsync(injected, Order)));
        Assert.Equal(real.FullState, injected.FullState);
    }

    private async Task CompareAsync(Fail error, string sql, bool isPooled, Provocation provokeAsync, Func<Task>? endAsync = null)
    {
        var requests = sql == "COMMIT" ? Requests.Commit : Requests.Writing("accounts");

        var real = await RunTransactionAsync(sql, isPooled, provokeAsync, endAsync);
        var injected = await RunTransactionAsync(sql, isPooled, (_, _) => database.FailurePoints.SetAsync(requests, error.Once()), null);

        Assert.Equal(real, injected);
        Assert.Equal("0 orders, 0 payments, 2 accounts", injected[^1]);
    }

    /// <returns>The error, the state of the connection after it, and the rows that remain.</returns>
    private async Task<List<string?>> RunTransactionAsync(string sql, bool isPooled, Provocation prepareAsync, Func<Task>? endAsync)
    {
        await using var own = await OpenAsync(isPooled ? database.PooledConnectionString : database.ConnectionString);
        await using var other = await OpenAsync(database.ConnectionString);
        await using var transaction = await own.BeginTransactionAsync(IsolationLevel.Serializable);
        await RunAsync(own, Order);
        await prepareAsync(own, other);

        var error = await Assert.ThrowsAsync<PostgresException>(() => sql == "COMMIT" ? transaction.CommitAsync() : RunAsync(own, sql));

        List<string?> seen = [error.Severity, error.SqlState, error.MessageText, error.ConstraintName, error.TableName];
        seen.Add(await ObserveAsync(() => RunAsync(own, "SELECT 1")));
        seen.Add(await ObserveAsync(() => transaction.CommitAsync()));
        seen.Add(await ObserveAsync(() => RunAsync(own, "SELECT 1")));
        await (endAsync?.Invoke() ?? Task.CompletedTask);
        await RunAsync(other, "ROLLBACK");
        return [.. seen, await ReadRowsAsync(database)];
    }
}
