using Armadillo.Testing.Postgres;
using Npgsql;

namespace Armadillo.Testing.Sweeps.Tests.Verdicts;

/// <summary>Blind spots and serial orders in whole sweeps.</summary>
[Collection(nameof(Ledger))]
public sealed class BlindSweepTests(Ledger system, TestDatabase database)
{
    private static readonly RaceOptions _races = new() { FreeRuns = 0 };

    [Fact]
    public async Task A_lost_deposit_of_a_random_amount_is_a_blind_spot_in_the_first_line_and_the_option_makes_it_fail()
    {
        var amount = 1000;
        var options = _races with { Arrange = _ => Task.FromResult(amount += 1111) };

        var result = await system.SweepRacesAsync(DepositAsync, options);
        var failure = await Assert.ThrowsAsync<SweepException>(
            () => system.SweepRacesAsync(DepositAsync, options with { FailOnBlindSpots = true, MaxOrders = 3 }));

        Assert.StartsWith(
            "The result equals that of a serial order, apart from 1 blind spot (accounts.balance: use fixed test data or an invariant),",
            $"{result}",
            StringComparison.Ordinal);
        Assert.Equal(("accounts.balance", false), (Assert.Single(result.Summary.BlindSpots).Subject, result.IsComplete));
        Assert.StartsWith("The sweep has 1 blind spot (accounts.balance: ", failure.Message, StringComparison.Ordinal);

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

    [Theory]
    [InlineData(null, 1)]
    [InlineData("NOTIFY*", 0)]
    public async Task A_notification_is_a_blind_spot_until_Ignore_names_it(string? pattern, int count)
    {
        var points = await system.SweepLostResponsesAsync(
            token => database.ExecuteAsync("INSERT INTO orders DEFAULT VALUES; NOTIFY orders", cancellationToken: token),
            new SweepOptions { RecoveryTimeout = TimeSpan.Zero, Ignore = pattern is null ? [] : [pattern] });

        var summary = points;
        Assert.Equal(count, summary.BlindSpots.Count(spot => spot.Subject.StartsWith("NOTIFY", StringComparison.Ordinal)));
        Assert.Equal(count == 1, $"{summary}".Split('\n')[0].Contains("NOTIFY orders", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("order 1,")]
    [InlineData("order 2,")]
    public async Task A_serial_order_with_a_result_that_no_control_has_becomes_a_control(string step)
    {
        // Each control that is made to explain the order has a line of its own, so only the order has the other guest.
        var guest = "ann";
        var options = _races with { Output = line => guest = line.Contains(step, StringComparison.Ordinal) ? "bob and cy" : "ann" };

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
