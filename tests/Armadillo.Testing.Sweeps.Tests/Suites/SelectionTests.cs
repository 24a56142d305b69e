using Armadillo.Testing.Sweeps.Suites;
using static Armadillo.Testing.Sweeps.Tests.Suites.SimulatedBank;

namespace Armadillo.Testing.Sweeps.Tests.Suites;

public sealed class SelectionTests
{
    private readonly SimulatedRun _run = new("races");
    private readonly SimulatedBank _bank = new(balance: 10);

    [Fact]
    public async Task A_withdrawal_from_a_full_account_does_not_stand_for_that_of_the_last_money()
    {
        var rich = await _run.AddTestAsync(balance: 1000, new BankCall(Withdraw));
        var poor = await _run.AddTestAsync(balance: 10, new BankCall(Withdraw));

        Assert.Equal((0, 1), (rich.Findings.Count, poor.Findings.Count));
        Assert.Equal([$"wrong data | {Withdraw} | race with its copy"], _run.Rows);
    }

    [Fact]
    public async Task Requests_that_differ_only_in_their_values_are_swept_once_and_rows_that_are_only_added_make_no_pair()
    {
        await _run.AddTestAsync(_bank, Record(Comment, 1), Record(Comment, 2), Record(Comment, 1));

        Assert.Equal([Comment], _bank.Swept);
        Assert.Equal(new RequestCounts(Covered: 3), _run.Ledger.Counts);
    }

    [Fact]
    public async Task A_pair_on_two_rows_does_not_stand_for_a_pair_on_one()
    {
        await _run.AddTestAsync(balance: 10, new BankCall(Bonus, 1), new BankCall(Deposit, 2));
        Assert.Contains($"passed | {Bonus} + {Deposit}", _run.Rows);

        await _run.AddTestAsync(balance: 10, new BankCall(Deposit, 1), new BankCall(Bonus, 1));
        Assert.Contains($"wrong data | {Bonus} + {Deposit} | race of two requests", _run.Rows);
    }

    [Fact]
    public async Task A_request_that_was_refused_races_against_the_one_that_was_there_before_it()
    {
        var first = Record(Withdraw);
        _bank.User = "bob";
        await _run.AddTestAsync(_bank, first, Record(Withdraw));

        Assert.Contains($"wrong data | {Withdraw} + {Withdraw} | race of two requests", _run.Rows);
    }

    [Fact]
    public async Task A_request_that_was_refused_races_against_a_later_one_from_whose_data_it_writes()
    {
        var bank = new SimulatedBank(balance: 0);
        var refused = bank.Record(new BankCall(Withdraw));
        bank.SetBalance(Amount);
        await _run.AddTestAsync(bank, refused, bank.Record(new BankCall(Bonus)));

        Assert.Contains($"wrong data | {Bonus} + {Withdraw} | race of two requests", _run.Rows);
    }

    [Fact]
    public async Task A_request_that_writes_in_no_order_is_in_no_pair()
    {
        await _run.AddTestAsync(_bank, Record(Deposit), Record(Search));

        Assert.Equal([$"passed | {Deposit}"], _run.Rows);
    }

    [Fact]
    public async Task A_reader_races_once_against_a_write_to_what_it_reads_twice()
    {
        await _run.AddTestAsync(_bank, Record(Overview), Record(Deposit), Record(Overview), Record(Balance), Record(Comment));

        Assert.Equal([Deposit, Comment, $"{Overview} + {Deposit}"], _bank.Swept);
        Assert.Contains($"passed | {Overview} + {Deposit}", _run.Rows);
        Assert.Equal(new RequestCounts(Covered: 2, WithoutWrite: 3), _run.Ledger.Counts);
    }

    [Fact]
    public async Task A_reader_whose_race_proves_nothing_gets_no_row()
    {
        _bank.AfterPass = sweep => sweep.Routes.Count == 1 ? sweep : sweep with { WasThrottled = true };
        await _run.AddTestAsync(_bank, Record(Deposit), Record(Overview), Record(Upload));

        Assert.Equal([$"passed | {Deposit}", $"not swept | {Upload} | it is a stream"], _run.Rows);
    }

    [Theory]
    [InlineData(5, $"not swept | {Bonus} + {Deposit} | {TestSelection.TimeWasKept}")]
    [InlineData(9, $"wrong data | {Bonus} + {Deposit} | race of two requests")]
    public async Task A_pair_runs_only_if_the_time_limit_leaves_enough_for_the_routes_without_a_sweep(int minutes, string row)
    {
        _run.Ledger.AddEndpoints([Deposit, Bonus, Comment, Withdraw, Plan, Redeem]);
        _bank.TimeLeft = TimeSpan.FromMinutes(minutes);
        await _run.AddTestAsync(_bank, Record(Deposit), Record(Bonus), Record(Comment));

        Assert.Equal([Deposit, Bonus, Comment], _bank.Swept.Take(3));
        Assert.Contains(row, _run.Rows);
    }

    [Fact]
    public async Task A_copy_keeps_its_user_when_the_test_has_gone_on_as_another()
    {
        var request = Record(Comment);
        _bank.User = "bob";
        await _run.AddTestAsync(_bank, request);

        Assert.True(request.KeepsUser);
        Assert.Equal([$"passed | {Comment}"], _run.Rows);
    }

    [Fact]
    public async Task A_pair_with_a_request_that_cannot_be_sent_again_has_a_row()
    {
        await _run.AddTestAsync(_bank, Record(Upload, 1), Record(Upload, 2));

        Assert.Contains($"not swept | {Upload} + {Upload} | {Upload}: it is a stream", _run.Rows);
    }

    [Fact]
    public async Task A_request_that_only_promises_its_work_lowers_the_row_of_its_route()
    {
        var queued = new RecordedRequest(Deposit, new RequestRun("202", "ann", [])) { Fingerprint = "queued" };
        await _run.AddTestAsync(_bank, Record(Deposit), queued);

        Assert.Equal([$"partly swept | {Deposit} | it got 202, and wrote nothing before it responded"], _run.Rows);
    }

    [Fact]
    public async Task Pairs_beyond_the_limit_lower_their_row()
    {
        var bank = new SimulatedBank(balance: 0);
        var requests = new List<RecordedRequest>();
        for (var user = 0; user < 12; user++)
        {
            bank.User = $"user{user}";
            requests.Add(bank.Record(new BankCall(Deposit)));
        }

        await _run.AddTestAsync(bank, [.. requests]);

        Assert.Contains(
            $"partly swept | {Deposit} + {Deposit} | a test has more than 50 such pairs, and only so many were examined", _run.Rows);
    }

    [Fact]
    public async Task Requests_after_the_time_limit_lower_their_row()
    {
        await _run.AddTestAsync(balance: 1000, new BankCall(Withdraw));
        _bank.IsOutOfTime = true;
        await _run.AddTestAsync(_bank, Record(Withdraw));

        Assert.Equal([$"partly swept | {Withdraw} | SweepTimeLimit had passed"], _run.Rows);
    }

    [Fact]
    public async Task A_route_whose_copy_never_responds_gets_no_further_copies()
    {
        _bank.IsSilent = true;
        await _run.AddTestAsync(_bank, Record(Deposit));
        await _run.AddTestAsync(balance: 10, new BankCall(Deposit));

        Assert.Equal([$"not swept | {Deposit} | an undisturbed copy never responded, so no more were sent"], _run.Rows);
    }

    [Fact]
    public async Task A_sweep_whose_copies_have_used_something_up_is_no_pass()
    {
        _bank.AfterPass = sweep =>
        {
            _bank.IsThrottling = true;
            return sweep;
        };
        await _run.AddTestAsync(_bank, Record(Deposit));

        Assert.Equal([$"partly swept | {Deposit} | its copy got 204 before the sweep, and 429 after it"], _run.Rows);
    }

    [Fact]
    public async Task A_sweep_that_was_throttled_for_a_while_is_no_pass()
    {
        _bank.AfterPass = sweep => sweep with { WasThrottled = true };
        await _run.AddTestAsync(_bank, Record(Deposit));

        Assert.Equal([$"partly swept | {Deposit} | some of its copies got 429"], _run.Rows);
    }

    [Fact]
    public async Task A_sweep_that_has_not_had_the_writes_of_the_request_is_no_pass()
    {
        _bank.AfterPass = sweep => sweep with { Summary = new SweepSummary() };
        await _run.AddTestAsync(_bank, Record(Deposit));

        Assert.Equal(
            [$"partly swept | {Deposit} | only some of its copies were seen to send UPDATE accounts to db"], _run.Rows);
    }

    [Fact]
    public async Task Each_kind_of_gap_lowers_the_row_except_irregular_work_beside_the_request()
    {
        foreach (var kind in Enum.GetValues<GapKind>())
        {
            Assert.Equal(kind == GapKind.IrregularWork, await PassesWithAsync(new SweepGap(kind, "something")));
        }

        Assert.True(await PassesWithAsync(new SweepGap(GapKind.IrregularWork, "rows") { Table = "diary" }));
        Assert.False(await PassesWithAsync(new SweepGap(GapKind.IrregularWork, "rows") { Table = "Accounts" }));

        static async Task<bool> PassesWithAsync(SweepGap gap)
        {
            var (run, bank) = (new SimulatedRun(), new SimulatedBank(balance: 10));
            bank.AfterPass = sweep =>
            {
                sweep.Summary!.Gaps = [gap];
                return sweep;
            };
            await run.AddTestAsync(bank, bank.Record(new BankCall(Deposit)));
            return Assert.Single(run.Ledger.ListRows()).Verdict == RouteVerdict.Passed;
        }
    }

    [Fact]
    public async Task A_sweep_that_fails_is_listed_and_the_next_request_of_its_kind_is_swept()
    {
        _bank.AfterPass = _ => throw new InvalidOperationException("The server is down.\nDetails");
        await _run.AddTestAsync(_bank, Record(Withdraw, 1), Record(Deposit, 2));
        await _run.AddTestAsync(balance: 10, new BankCall(Deposit));

        Assert.Contains($"partly swept | {Deposit} | The server is down.", _run.Rows);
    }

    private RecordedRequest Record(string route, int account = 1) => _bank.Record(new BankCall(route, account));
}
