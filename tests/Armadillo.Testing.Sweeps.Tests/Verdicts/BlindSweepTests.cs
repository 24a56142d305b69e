using Armadillo.Testing.Postgres;
using Npgsql;

namespace Armadillo.Testing.Sweeps.Tests.Verdicts;

/// <summary>Blind spots and serial orders in whole sweeps.</summary>
[Collection(nameof(Ledger))]
public sealed class BlindSweepTests(Ledger system, TestDatabase database)
{
    private static readonly RaceOptions _races = new() { FreeRuns = 0 };

    [Fact]
    public async Task A_lost_deposit_of_a_random_amount_fails_as_a_blind_spot_unless_Ignore_names_it_or_there_is_an_invariant()
    {
        var amount = 1000;
        var sweep = system.Arrange(_ => Task.FromResult(amount += 1111));
        var options = _races with { MaxOrders = 3, Ignore = ["audit"] };

        var failure = await Assert.ThrowsAsync<SweepException>(() => sweep.SweepRacesAsync((_, token) => DepositAsync(token), options));
        var ignored = await sweep.SweepRacesAsync((_, token) => DepositAsync(token), options with { Ignore = ["accounts.balance"] });
        var result = await sweep.WithInvariant((_, _) => Task.CompletedTask).SweepRacesAsync((_, token) => DepositAsync(token), options);

        Assert.StartsWith("The sweep has a blind spot: it cannot compare accounts.balance, ", failure.Message, StringComparison.Ordinal);
        Assert.EndsWith("""Ignore = ["audit", "accounts.balance"]""", failure.Message, StringComparison.Ordinal);
        Assert.Empty(ignored.Summary.BlindSpots);
        Assert.Equal(("accounts.balance", false), (Assert.Single(result.Summary.BlindSpots).Subject, result.IsComplete));

        async Task DepositAsync(CancellationToken token)
        {
            var balance = await database.ExecuteScalarAsync<int>(SweptProgram.Store.ReadBalance, cancellationToken: token);
            await database.ExecuteAsync(
                $"UPDATE accounts SET balance = {balance + amount} WHERE id = 1; INSERT INTO charges VALUES ('top-up')",
                cancellationToken: token);
        }
    }

    [Fact]
    public async Task A_reference_to_the_wrong_one_of_two_rows_whose_ids_Arrange_generates_is_found()
    {
        const string Arrange = "INSERT INTO bookings (guest, seat_id) SELECT gen_random_uuid(), seat FROM generate_series(1, 2) seat";
        var options = new SweepOptions
        {
            RecoveryTimeout = TimeSpan.Zero,
            Arrange = token => database.ExecuteAsync(Arrange, cancellationToken: token),
        };

        var failure =
            await Assert.ThrowsAsync<SweepException>(() => system.SweepLostResponsesAsync(token => ChargeAsync(2, token), options));
        var summaries = new List<SweepSummary>();
        var correct = await system.SweepLostResponsesAsync(token => ChargeAsync(1, token), options with { OnSummary = summaries.Add });

        Assert.Matches(@"but found +written to charges \(key=\*1 \(from bookings #", failure.Message);
        Assert.Empty(Assert.Single(summaries).BlindSpots);
        Assert.Same(summaries[0], correct);

        async Task ChargeAsync(int seatOfRetry, CancellationToken token)
        {
            const string Charge = "DELETE FROM charges; INSERT INTO charges SELECT guest FROM bookings WHERE seat_id = ";
            try
            {
                await using var command = database.DataSource.CreateCommand($"{Charge} 1");
                await command.ExecuteNonQueryAsync(token);
            }
            catch (NpgsqlException)
            {
                await database.ExecuteAsync($"{Charge} {seatOfRetry}", cancellationToken: token);
            }
        }
    }

    [Fact]
    public async Task A_notification_in_every_run_is_a_blind_spot_until_Ignore_names_it()
    {
        var options = new SweepOptions { RecoveryTimeout = TimeSpan.Zero };

        var failure = await Assert.ThrowsAsync<SweepException>(() => system.SweepLostResponsesAsync(OrderAsync, options));
        var summary = await system.SweepLostResponsesAsync(OrderAsync, options with { Ignore = ["NOTIFY orders"] });

        Assert.EndsWith("""Ignore = ["NOTIFY orders"]""", failure.Message, StringComparison.Ordinal);
        Assert.Empty(summary.BlindSpots);

        Task OrderAsync(CancellationToken token) =>
            database.ExecuteAsync("INSERT INTO orders DEFAULT VALUES; NOTIFY orders", cancellationToken: token);
    }

    [Fact]
    public async Task What_only_the_first_use_does_and_a_new_token_fail_no_sweep()
    {
        var isFirstUse = true;

        var result = await system.SweepRacesAsync(
            async token =>
            {
                var firstUse = Interlocked.Exchange(ref isFirstUse, false) ? "; NOTIFY started; INSERT INTO lines DEFAULT VALUES" : "";
                await database.ExecuteAsync($"INSERT INTO orders DEFAULT VALUES{firstUse}", cancellationToken: token);
                return new { resetToken = Random.Shared.Next(100_000, 1_000_000) };
            },
            _races);

        Assert.Contains(result.Summary.BlindSpots, spot => spot.Subject == "response.resetToken");
    }

    [Fact]
    public async Task A_row_that_only_every_second_run_writes_is_a_blind_spot()
    {
        var run = 0;

        var failure = await Assert.ThrowsAsync<SweepException>(() => system.SweepRacesAsync(
            token => database.ExecuteAsync(
                $"INSERT INTO orders DEFAULT VALUES; INSERT INTO lines SELECT WHERE {run} % 2 = 0", cancellationToken: token),
            _races with { Arrange = _ => Task.FromResult(run++) }));

        Assert.Contains("blind spot: it cannot compare the rows of lines", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("order 1,")]
    [InlineData("order 2,")]
    public async Task A_serial_order_with_a_result_that_no_control_has_becomes_a_control(string step)
    {
        // Each control that is made to explain the order has a line of its own, so only the order has the other guest.
        var guest = "ann";
        var options = _races with
        {
            Output = line => guest = line.Contains(step, StringComparison.Ordinal) ? "bob and cy" : "ann",
            Invariant = _ => Task.CompletedTask,
        };

        var result = await system.SweepRacesAsync(
            async token =>
            {
                await database.CountAsync("bookings");
                await database.ExecuteAsync("INSERT INTO bookings (guest) VALUES ($1)", [guest], token);
            },
            options);

        Assert.Equal("bookings.guest", Assert.Single(result.Summary.BlindSpots).Subject);
    }
}
