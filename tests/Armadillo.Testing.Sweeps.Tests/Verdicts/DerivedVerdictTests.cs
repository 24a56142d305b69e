using System.Net;
using Armadillo.Testing.Postgres;

namespace Armadillo.Testing.Sweeps.Tests.Verdicts;

[Collection(nameof(Bookings))]
public sealed class DerivedVerdictTests(Bookings system, TestDatabase database)
{
    private static readonly RaceOptions _options = new() { MaxOrders = 3, FreeRuns = 0 };

    [Fact]
    public async Task A_lost_update_is_found_in_one_line_and_the_message_shows_the_rows()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(() => system.SweepRacesAsync(DepositAsync));
        var accepted = await system.SweepRacesAsync(DepositAsync, _options with { Allow = SweepFindings.WrongData, FreeRuns = 1 });

        Assert.Equal(SweepFindings.WrongData, failure.Findings);
        Assert.StartsWith(
            "Lost update of accounts.balance: it is 110 instead of 120\nWrong data after order ABBA, with 1 preemption: ",
            failure.Message,
            StringComparison.Ordinal);
        Assert.Contains(
            """
              Compared with A, then B:
                expected   written to accounts (id=1, balance=120)
                but found  written to accounts (id=1, balance=110)

            The value that A wrote
            """,
            failure.Message,
            StringComparison.Ordinal);
        Assert.Contains("Found and allowed:\n  - WrongData, first at order 3", accepted.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Correct_code_with_generated_keys_and_a_trigger_passes_and_says_what_was_compared()
    {
        var result = await system.SweepRacesAsync(
            async token =>
            {
                if (await database.CountAsync("tags") == 0)
                {
                    await database.ExecuteAsync("INSERT INTO tags (name) VALUES ('tea') ON CONFLICT DO NOTHING", cancellationToken: token);
                }
            },
            _options);

        Assert.Contains(
            """
            Compared: history, tags, and what the callers were told.
            Masked: new keys in history.tag_id, tags.id; times, to a minute, in tags.at; generated values in tags.token.
            """,
            result.ToString(),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_table_that_only_a_disturbed_run_writes_is_compared_too()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(() => system.SweepRacesAsync(async token =>
        {
            var before = await database.CountAsync("orders");
            await database.ExecuteAsync("INSERT INTO orders DEFAULT VALUES", cancellationToken: token);
            if (await database.CountAsync("orders") > before + 1)
            {
                await database.ExecuteAsync("INSERT INTO charges VALUES ('extra')", cancellationToken: token);
            }
        }));

        Assert.Contains("written to charges (key=extra)", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_sweep_refuses_an_action_that_changes_nothing_and_one_that_remembers()
    {
        var count = 0;

        var reading = await Assert.ThrowsAsync<SweepException>(() => system.SweepRacesAsync(_ => database.CountAsync("orders")));
        var remembering = await Assert.ThrowsAsync<SweepException>(() => system.SweepLostResponsesAsync(
            token => database.ExecuteAsync("UPDATE accounts SET balance = $1 WHERE id = 1", [++count], token)));

        Assert.Contains("the action changes nothing that it can read", reading.Message, StringComparison.Ordinal);
        Assert.Contains("two undisturbed runs differ in more than generated values", remembering.Message, StringComparison.Ordinal);
        Assert.Empty(reading.BrokenPoints.Concat(remembering.BrokenPoints));
    }

    [Fact]
    public async Task A_refusal_names_Arrange_when_the_action_always_fails()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(
            () => system.SweepRacesAsync(_ => Task.FromResult(new HttpResponseMessage(HttpStatusCode.NotFound))));

        Assert.Matches("The caller got 404.*create the action's data in the option Arrange", failure.Message);
    }

    [Fact]
    public async Task Ignore_beside_an_invariant_that_decides_alone_is_refused()
    {
        var failure = await Assert.ThrowsAsync<ArgumentException>(
            () => system.SweepRacesAsync(DepositAsync, DepositAsync, _ => Task.CompletedTask, new RaceOptions { Ignore = ["audit"] }));

        Assert.Contains("pass the invariant as the option Invariant", failure.Message, StringComparison.Ordinal);
    }

    private async Task DepositAsync(CancellationToken token)
    {
        var balance = await database.ExecuteScalarAsync<int>(SweptProgram.Store.ReadBalance, cancellationToken: token);
        await database.ExecuteAsync("UPDATE accounts SET balance = $1 WHERE id = 1", [balance + 10], token);
    }
}
