using Armadillo.Testing.Sweeps.Suites;
using Microsoft.Extensions.Options;
using static Armadillo.Testing.Sweeps.Tests.Suites.SimulatedBank;

namespace Armadillo.Testing.Sweeps.Tests.Suites;

/// <summary>Of three shards, the first has deposits and comments, the second withdrawals, and the third bonuses.</summary>
public sealed class ShardTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory().FullName;
    private readonly SimulatedRun[] _shards = [new("races", "1/3"), new("races", "2/3"), new("races", "3/3")];

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData("0/4")]
    [InlineData("5/4")]
    [InlineData("1/0")]
    [InlineData("-1/4")]
    [InlineData("2")]
    [InlineData("2/")]
    [InlineData("1/2/3")]
    [InlineData("a/b")]
    [InlineData("1/99999999999")]
    [InlineData(" ")]
    public void A_malformed_value_is_an_error_that_names_the_setting(string value) => Assert.StartsWith(
        $"SweepShard is '{value}'; it must be",
        new ArmadilloOptionsValidator().Validate(name: null, new ArmadilloOptions { SweepShard = value }).FailureMessage,
        StringComparison.Ordinal);

    [Theory]
    [InlineData(null, 1, 1)]
    [InlineData("1/1", 1, 1)]
    [InlineData(" 2 / 4 ", 2, 4)]
    public void A_value_has_a_number_and_a_count(string? value, int number, int count) =>
        Assert.Equal(new SweepShard(number, count), SweepShard.TryParse(value));

    [Theory]
    [InlineData(1, Deposit)]
    [InlineData(2, Withdraw)]
    [InlineData(3, Bonus)]
    [InlineData(3, "* /Bonus [v2]")]
    [InlineData(3, Bonus, Deposit)]
    [InlineData(3, Deposit, Bonus)]
    public void A_row_has_the_same_shard_in_every_process(int number, params string[] routes) =>
        Assert.Equal(number, Assert.Single(_shards, shard => shard.Ledger.Shard.Owns(routes)).Ledger.Shard.Number);

    [Theory]
    [InlineData(Bonus, Deposit)]
    [InlineData(Deposit, Bonus)]
    public async Task A_pair_across_two_shards_races_in_one_and_no_other_sends_a_needless_copy(string first, string second)
    {
        var banks = new List<SimulatedBank>();
        foreach (var shard in _shards)
        {
            var bank = new SimulatedBank(balance: 10);
            banks.Add(bank);
            RecordedRequest[] requests = [bank.Record(new BankCall(first)), bank.Record(new BankCall(second))];

            // As when an application stops between the two.
            var test = await shard.AddTestAsync(bank, requests[0]);
            Assert.True(test.HasWriters);
            await test.AddAsync([requests[1]]);
        }

        Assert.Equal([[Deposit], [], [Bonus, $"{Bonus} + {Deposit}"]], banks.Select(bank => bank.Swept.ToArray()));
        Assert.Equal([[Deposit], [], [Bonus, Deposit]], banks.Select(bank => bank.Copied.Order(StringComparer.Ordinal).ToArray()));
    }

    [Fact]
    public async Task Without_races_no_request_of_another_shard_is_copied()
    {
        var bank = new SimulatedBank(balance: 10);

        await new SimulatedRun("lost-responses", "3/3")
            .AddTestAsync(bank, bank.Record(new BankCall(Deposit)), bank.Record(new BankCall(Bonus)));

        Assert.Equal([Bonus], bank.Copied);
    }

    [Fact]
    public void An_endpoint_is_in_the_shard_of_the_requests_that_reach_it()
    {
        var whole = new SimulatedRun("races");
        foreach (var ledger in _shards.Append(whole).Select(run => run.Ledger))
        {
            ledger.AddEndpoints(["* /hooks", "POST /graphql [mutation pay]", "POST /graphql [mutation undo]", "POST /orders"], "Shop");
            ledger.AddEndpoints(["POST /orders"], "Admin");
            foreach (var route in new[] { "PUT /hooks", "POST /graphql [mutation pay ship]", "POST /orders" })
            {
                ledger.AddReceiver(route, "Shop");
                ledger.AddLeftOut(route, new SweepGap(GapKind.Request, "it is a stream"), test: null);
            }
        }

        Assert.Equal(5, whole.Rows.Count);
        Assert.Equal(whole.Rows.Order(StringComparer.Ordinal), _shards.SelectMany(shard => shard.Rows).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task The_report_names_its_shard_and_counts_the_requests_of_the_others()
    {
        await _shards[2].AddTestAsync(balance: 10, new BankCall(Bonus), new BankCall(Deposit), new BankCall(Search));

        var report = new SuiteReport(_shards[2].Ledger, Accept());

        foreach (var text in new[] { SuiteText.Compose(report), SuiteText.ComposeMarkdown(report), SuitePage.Compose(report) })
        {
            Assert.Matches(@"(?s)shard 3 of 3.*Requests\\?: 3.*For other shards\\?: 2.*Replay: [^\n]*ARMADILLO_SWEEP_SHARD=1/1", text);
        }

        Assert.Contains("shard 3 of 3", SuiteText.Summarize(new SuiteReport(_shards[2].Ledger, Accept(), isPartial: true)));
    }

    [Theory]
    [InlineData(Deposit, 1)]
    [InlineData("post /DEPOSIT", 1)]
    [InlineData("POST /depo*", 1)]
    [InlineData("POST /gone", 1)]
    [InlineData("POST /gone*", 1)]
    [InlineData($"{Deposit} + POST /gone", 1)]
    [InlineData(Bonus, 0)]
    [InlineData($"{Bonus} + {Deposit}", 0)]
    [InlineData("POST /*", 0)]
    [InlineData("*", 0)]
    public async Task An_unneeded_entry_is_reported_by_one_shard_and_any_other_entry_by_none(string route, int expected)
    {
        // No endpoint is declared, so a shard knows the routes of the others only from their requests.
        foreach (var shard in _shards)
        {
            await shard.AddTestAsync(balance: 10, new BankCall(Bonus), new BankCall(Deposit));
        }

        var reviews = _shards.Select(shard => new SuiteReport(shard.Ledger, Accept(route)).Entries).ToList();

        Assert.Equal(expected, reviews.Sum(review => review.Obsolete.Count));
        Assert.All(reviews[..2], review => Assert.Empty(review.Unchecked));
    }

    [Fact]
    public void An_entry_that_accepts_more_than_the_route_of_its_name_is_noticed_across_shards()
    {
        var (ledger, accepted) = (_shards[1].Ledger, Accept("POST /orders/*"));
        ledger.AddLeftOut("POST /orders/*", new SweepGap(GapKind.Request, "it is a stream"), test: null);
        accepted.Use(new AcceptedFinding("POST /orders/export", SweepKinds.Races, "WrongData"));

        Assert.Empty(ledger.ListRows());
        Assert.Single(new SuiteReport(ledger, accepted).Entries.ListProblems());
    }

    [Theory]
    [InlineData(Deposit, false)]
    [InlineData(Search, true)]
    public async Task A_shard_without_a_route_fails_only_if_no_other_has_a_writing_request(string route, bool fails)
    {
        await _shards[1].AddTestAsync(balance: 10, new BankCall(route));
        var tests = Options.Create(new TestOptions { BundleDirectory = _directory });
        var publisher = new SuitePublisher(_shards[1].Ledger, new ArmadilloOptions(), tests) { WriteReport = _ => { } };

        Assert.Equal(fails, publisher.End(_ => { }) is not null);
    }

    private static AcceptedFindings Accept(params string[] routes) =>
        new(AcceptedFindings.FileName, [.. routes.Select(route => new AcceptedFinding(route, SweepKinds.Races, "WrongData", "Reviewed."))]);
}
