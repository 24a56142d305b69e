using Armadillo.Testing.Postgres;
using Armadillo.Testing.SweptProgram;
using Npgsql;

namespace Armadillo.Testing.Sweeps.Tests.Races;

[Collection(nameof(Bookings))]
public sealed class RaceSweepTests(Bookings system, TestDatabase database)
{
    [Fact]
    public async Task A_lost_update_is_shown_side_by_side_and_its_order_replays_it()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(() => SweepAsync(DepositAsync));
        var replayed = await Assert.ThrowsAsync<SweepException>(() => SweepAsync(DepositAsync, new() { Only = failure.BrokenPoints[0] }));
        var named = await Assert.ThrowsAsync<SweepException>(
            () => SweepAsync(DepositAsync, new() { Only = "A first; B before A's UPDATE accounts" }));

        Assert.Equal(
            $$"""
            Lost update of accounts.balance: A overwrote the change of B
            The invariant is broken by order ABBA, with 1 preemption: the balance is 110

              A                                                                │ B
              RaceSweepTests.cs:___                                            │
                SELECT balance FROM accounts WHERE id = 1 [1 row]              │
                                                                               │ RaceSweepTests.cs:___
                                                                               │   SELECT balance FROM accounts WHERE id = 1 [1 row]
                                                                               │ RaceSweepTests.cs:___
                                                                               │   UPDATE accounts SET balance = 110 WHERE id = 1 [1 row]
              RaceSweepTests.cs:___                                            │
                UPDATE accounts SET balance = 110 WHERE id = 1 [1 row]         │

            The value that A wrote comes from a read before B's change, and so undid that change.
            Fix: {{Sweeps.Diagnoses.BugKind.LostUpdate.SqlFix}}.
            See docs/fixes.md#lost-update.

            Replay: new RaceOptions { Only = "A first; B before A's UPDATE accounts" }
            """,
            System.Text.RegularExpressions.Regex.Replace(failure.Message, @"(?<=\.cs:)\d{3}", "___"));
        Assert.Equal(failure.Message, replayed.Message);
        Assert.Equal(failure.Message, named.Message);
        Assert.Equal(6, system.Topology.Parts.BundleFiles.Count);
    }

    [Fact]
    public async Task An_action_that_waits_for_a_lock_lets_the_other_go_on_and_a_pass_says_what_it_covered()
    {
        var result = await SweepAsync(token => InTransactionAsync(token, $"{Store.ReadBalance} FOR UPDATE", Add(1, 10)));

        Assert.Equal(["AAABBB", "AABABBB", "ABAABBB", "BABBAAA", "BBABAAA", "BBBAAA"], result.Orders.Order(StringComparer.Ordinal));
        Assert.Equal(
            """
            The invariant holds in 6 orders: all with at most 2 preemptions, except those that only swap steps without a conflict.
            It also does in 3 free runs. Races in memory and within one statement show only there, and by chance.
            """,
            result.ToString());
    }

    [Fact]
    public async Task A_deadlock_is_an_outcome_that_the_invariant_judges()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(() => system.SweepRacesAsync(
            token => InTransactionAsync(token, Add(1, 10), Add(2, 10)),
            token => InTransactionAsync(token, Add(2, 10), Add(1, 10)),
            AssertBalanceAsync));

        Assert.Matches(@"(?s)\[waits\].*\[error 40P01\].*throws PostgresException", failure.Message);
    }

    [Fact]
    public async Task A_lock_in_the_application_passes_even_if_the_sweep_makes_its_timeout_expire()
    {
        using var gate = new SemaphoreSlim(1);

        var result = await SweepAsync(
            async token =>
            {
                Assert.True(await gate.WaitAsync(TimeSpan.FromMilliseconds(900), token));
                try
                {
                    await DepositAsync(token);
                }
                finally
                {
                    gate.Release();
                }
            },
            new RaceOptions { MaxOrders = 3, FreeRuns = 0 });

        Assert.False(result.IsComplete);
        Assert.Contains("the orders beyond MaxOrders, which is 3", result.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failure_of_a_serial_order_is_no_race_and_actions_that_never_meet_prove_nothing()
    {
        var serial = await Assert.ThrowsAsync<SweepException>(() => SweepAsync(ReadBalanceAsync));
        var apart = await Assert.ThrowsAsync<SweepException>(
            () => system.SweepRacesAsync(DepositAsync, _ => throw new InvalidOperationException("no"), _ => Task.CompletedTask));

        Assert.Equal("This is no race: the invariant is broken when B runs after A has ended. the balance is 100", serial.Message);
        Assert.StartsWith(
            "The race sweep is inconclusive: the actions never overlapped on a server. A used db, and B used none.\n"
            + "B has thrown in at least one order: InvalidOperationException: no",
            apart.Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Parallel_transactions_of_one_action_are_scheduled_and_do_not_block_the_sweep()
    {
        var result = await system.SweepRacesAsync(
            token => InTransactionAsync(token, Add(1, 5), Add(2, 5)),
            token => Task.WhenAll(InTransactionAsync(token, Add(1, 10), Add(2, 1)), InTransactionAsync(token, Add(1, 5), Add(2, 2))),
            AssertBalanceAsync,
            new RaceOptions { MaxOrders = 12, FreeRuns = 0 });

        Assert.Contains(result.Orders, order => order.Contains("B2", StringComparison.Ordinal));
        Assert.DoesNotContain("has thrown", result.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Three_actions_are_interleaved_and_the_invariant_gets_their_results()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(() => system.SweepRacesAsync(
            [AdmitAsync, AdmitAsync, AdmitAsync],
            (IReadOnlyList<RaceOutcome<bool>> outcomes, CancellationToken _) =>
            {
                Assert.True(outcomes.Any(outcome => !outcome.Value), "all three were admitted");
                return Task.CompletedTask;
            }));

        Assert.Contains("with 2 preemptions: all three were admitted", failure.Message, StringComparison.Ordinal);

        async Task<bool> AdmitAsync(CancellationToken token)
        {
            var isFirst = await database.CountAsync("orders") == 0;
            await database.ExecuteAsync("INSERT INTO orders DEFAULT VALUES", cancellationToken: token);
            return isFirst;
        }
    }

    [Fact]
    public async Task A_long_order_marks_the_conflicting_statements_and_folds_the_rest()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(() => SweepAsync(async token =>
        {
            for (var count = 0; count < 15; count++)
            {
                await database.ExecuteAsync("INSERT INTO lines DEFAULT VALUES", cancellationToken: token);
            }

            await DepositAsync(token);
        }));

        Assert.Contains("order A×16 B×17 A×1,", failure.Message, StringComparison.Ordinal);
        Assert.Equal(4, failure.Message.Count(character => character == '►'));
        Assert.Contains("… 15 other steps", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_race_within_one_statement_shows_in_a_free_run()
    {
        const string Insert = "INSERT INTO orders SELECT WHERE NOT EXISTS (SELECT FROM orders)";
        Task InsertAsync(CancellationToken token) => database.ExecuteAsync(Insert, cancellationToken: token);

        var failure = await Assert.ThrowsAsync<SweepException>(
            () => system.SweepRacesAsync(InsertAsync, InsertAsync, async _ => Assert.Equal(1, await database.CountAsync("orders"))));

        Assert.Equal(["free runs"], failure.BrokenPoints);
        Assert.Matches(@"(?s)broken by a free run.*The observed order:.*INSERT INTO orders.*it may not replay", failure.Message);
    }

    [Fact]
    [Slow]
    public async Task A_default_limit_that_leaves_out_orders_with_one_preemption_fails_the_sweep()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(() => system.SweepRacesAsync(
            [AddAsync, AddAsync, AddAsync, AddAsync, AddAsync],
            (IReadOnlyList<RaceOutcome<int>> _, CancellationToken _) => Task.CompletedTask,
            new RaceOptions { MaxPreemptions = 1, FreeRuns = 0 }));

        Assert.EndsWith("or MaxOrders = 500 to accept that.", failure.Message, StringComparison.Ordinal);

        async Task<int> AddAsync(CancellationToken token)
        {
            await database.ExecuteAsync(Add(1, 10), cancellationToken: token);
            return await ReadBalanceAsync(token);
        }
    }

    [Fact]
    public async Task All_invalid_options_are_named_at_once()
    {
        var failure = await Assert.ThrowsAsync<ArgumentException>(
            () => SweepAsync(DepositAsync, new RaceOptions { MaxPreemptions = 0, MaxOrders = 2, Only = "ABC" }));

        Assert.Matches("^MaxPreemptions is 0.*MaxOrders is 2.*Only is 'ABC'", failure.Message);
    }

    private static string Add(int account, int amount) => $"UPDATE accounts SET balance = balance + {amount} WHERE id = {account}";

    private Task<RaceSweepResult> SweepAsync(Func<CancellationToken, Task> action, RaceOptions? options = null) =>
        system.SweepRacesAsync(action, action, AssertBalanceAsync, options ?? new RaceOptions { FreeRuns = 3 });

    private Task<int> ReadBalanceAsync(CancellationToken token) =>
        database.ExecuteScalarAsync<int>(Store.ReadBalance, cancellationToken: token);

    private async Task DepositAsync(CancellationToken token) =>
        await database.ExecuteAsync("UPDATE accounts SET balance = $1 WHERE id = 1", [await ReadBalanceAsync(token) + 10], token);

    private async Task AssertBalanceAsync(CancellationToken token)
    {
        var balance = await ReadBalanceAsync(token);
        Assert.True(balance == 120, $"the balance is {balance}");
    }

    private async Task InTransactionAsync(CancellationToken token, params string[] statements)
    {
        await using var connection = await database.DataSource.OpenConnectionAsync(token);
        await using var transaction = await connection.BeginTransactionAsync(token);
        foreach (var sql in statements)
        {
            await using var command = new NpgsqlCommand(sql, connection);
            await command.ExecuteNonQueryAsync(token);
        }

        await transaction.CommitAsync(token);
    }
}
