using Armadillo.Testing.Records;
using Armadillo.Testing.Secrets;
using Armadillo.Testing.Sweeps.Suites;
using Armadillo.Testing.Sweeps.Tests.Verdicts;
using Armadillo.Testing.Sweeps.Verdicts;
using static Armadillo.Testing.Sweeps.Tests.Verdicts.Sample;

namespace Armadillo.Testing.Sweeps.Tests.Suites;

public sealed class FakeVerdictTests
{
    private static readonly ResultRow _order = Added("orders", "'item':'tea'");
    private static readonly ResultRow _mail = CallFake("IMailer", "Send", "ann");

    private readonly Specification _mailsOnce = Specification.Of(_ => Run([_order, _mail]));

    [Fact]
    public void A_call_for_a_transaction_that_failed_is_wrong_data() =>
        Assert.Equal("WrongData with 500; Send to IMailer has a request too many", Sign(Run([_mail], Told(500))));

    [Theory]
    [InlineData(5, "UncomparedCall")]
    [InlineData(15, "WrongData")]
    [InlineData(25, "UncomparedCall")]
    public void Only_a_call_between_the_first_write_and_the_failure_is_known_to_belong_to_the_failed_work(long time, string verdict)
    {
        var insert = Request("INSERT orders", "orders") with { Timestamp = 10 };
        var commit = Request("COMMIT", "orders") with { Timestamp = 20, Fate = RequestFate.NeverArrived };
        var call = new FakeCall("IMailer", "Send", [new Field("address", "ann")]) { Timestamp = time };

        Assert.Equal(verdict, _mailsOnce.Decide(Run(SentRows.ListFakeCalls([call], [insert, commit]), Told(500))));
    }

    [Fact]
    public void The_end_of_a_unit_of_work_may_be_missing_after_an_error()
    {
        var (begin, commit) = (CallFake("IUnitOfWork", "Begin", ""), CallFake("IUnitOfWork", "Commit", ""));

        Assert.Equal("UnsentCall", Specification.Of(_ => Run([begin, _order, commit])).Decide(Run([begin, _order], Told(500))));
    }

    [Fact]
    public void A_call_that_a_retry_repeats_is_wrong_data() => Assert.Equal("WrongData", _mailsOnce.Decide(Run([_order, _mail, _mail])));

    [Theory]
    [InlineData(500, "UnsentCall")]
    [InlineData(200, "WrongData")]
    public void A_call_may_be_missing_only_if_the_caller_got_an_error(int status, string verdict) =>
        Assert.Equal(verdict, _mailsOnce.Decide(Run([_order], Told(status))));

    [Fact]
    public void A_fake_that_has_got_only_some_of_its_calls_is_wrong_data()
    {
        var (text, archive) = (CallFake("IFiles", "Save", "a.md"), CallFake("IFiles", "Save", "a.zip"));

        Assert.Equal("WrongData", Specification.Of(_ => Run([_order, text, archive])).Decide(Run([_order, text], Told(500))));
    }

    [Fact]
    public void A_call_that_may_undo_another_is_a_gap_and_no_finding()
    {
        var seen = Run([_mail, CallFake("IMailer", "Recall", "ann")], Told(500));

        Assert.Equal("UncomparedCall", _mailsOnce.Decide(seen));
        Assert.Contains("IMailer", Assert.Single(_mailsOnce.Summarize(seen).Gaps).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_call_that_sometimes_comes_after_the_response_may_be_missing()
    {
        var seen = Run([_order]) with { FakeGaps = [new FakeGap("IMailer", "late") { UnreliableMethod = "Send" }] };

        Assert.Equal("UncomparedCall", _mailsOnce.Decide(seen));
    }

    [Fact]
    public void A_finding_in_the_data_has_the_signature_that_it_has_without_fakes() =>
        Assert.Equal("WrongData with 200; orders has a row too many", Sign(Run([_order, _order, _mail, _mail])));

    [Fact]
    public void Calls_that_name_other_rows_are_the_difference_and_not_those_rows()
    {
        static RunResult Announce(bool isTwiceTheFirst)
        {
            var (first, second) = (Guid.NewGuid(), Guid.NewGuid());
            ResultRow[] runs = [Added("runs", $"'id':'{first}'"), Added("runs", $"'id':'{second}'")];
            Guid[] started = [first, isTwiceTheFirst ? first : second];
            return Run([.. runs, .. started.Select(id => CallFake("IHub", "Start", $"{id}"))]);
        }

        var judgement = Specification.Of(_ => Announce(isTwiceTheFirst: true)).Judge(Announce(isTwiceTheFirst: false));

        Assert.Equal(["Start to IHub"], judgement.Differences.Select(difference => difference.Row.Subject).Distinct());
    }

    [Fact]
    public void The_name_of_the_interface_ignores_its_calls() =>
        Assert.Equal("orders", Assert.Single(new IgnoreList(["IMailer"]).Apply(Run([_order, _mail])).Rows).Subject);

    private static ResultRow CallFake(string service, string method, string address) =>
        SentRows.Read(new FakeCall(service, method, [new Field("address", address)]));

    private string Sign(RunResult seen) => FindingSignature.Of(
        new FindingMessage(_mailsOnce.Judge(seen), seen).ToException(_mailsOnce.Allowed, new SecretMask("/topology")), areCopies: true);
}
