using Armadillo.Testing.Sweeps.Suites;

namespace Armadillo.Testing.Sweeps.Tests.Suites;

public sealed class SuiteReportTests : IDisposable
{
    private const string Finding = "ServerError with 201 and 500";

    private readonly string _path = Path.GetTempFileName();
    private readonly SimulatedRun _run = new("races");

    public void Dispose() => File.Delete(_path);

    [Theory]
    [InlineData("POST /orders [v2]", "POST /orders [v1]", false)]
    [InlineData("POST /Cart", "POST /Cart [Add]", false)]
    [InlineData("* /hooks", "PUT /hooks", true)]
    [InlineData("* /graphql", "POST /graphql [mutation pay]", true)]
    [InlineData("POST /graphql [mutation ship]", "POST /graphql [mutation pay]", false)]
    [InlineData("POST /graphql [mutation ship]", "POST /graphql [mutation pay ship]", true)]
    public void An_endpoint_has_a_row_of_its_own_unless_a_sweep_has_reached_it(string endpoint, string swept, bool isReached)
    {
        _run.Ledger.AddEndpoints([endpoint]);
        _run.Ledger.Add(Passed(swept));

        Assert.Equal(isReached, !_run.Rows.Contains($"not swept | {endpoint} | no test of this run has called it"));
    }

    [Fact]
    public void A_route_that_was_only_swept_in_a_pair_is_not_swept()
    {
        _run.Ledger.AddEndpoints(["POST /cancel"]);
        _run.Ledger.AddWithoutWrite("POST /cancel", "409");
        _run.Ledger.Add(Passed("POST /cancel", "POST /ship"));

        Assert.Contains("not swept | POST /cancel | each request to it got an error and wrote nothing", _run.Rows);
    }

    [Fact]
    public void An_application_is_not_swept_by_the_requests_to_another_with_the_same_route()
    {
        _run.Ledger.AddEndpoints(["POST /orders"], "Shop");
        _run.Ledger.AddEndpoints(["POST /orders"], "Admin");
        _run.Ledger.AddReceiver("POST /orders", "Shop");
        _run.Ledger.Add(Passed("POST /orders"));

        Assert.Equal(["passed | POST /orders", "not swept | POST /orders [Admin] | no test of this run has called it"], _run.Rows);
    }

    [Fact]
    public void A_test_has_the_details_of_its_finding_where_the_console_is_hidden()
    {
        RouteSweep[] findings = [Passed("POST /orders") with { Verdict = RouteVerdict.WrongData, Text = "Wrong data after order ABBA" }];

        Assert.Matches("(?s)order ABBA.*Replay: .*sweep-report.html", SuiteText.DescribeForTest(findings, Load(), isConsoleShown: false));
        Assert.DoesNotContain("ABBA", SuiteText.DescribeForTest(findings, Load(), isConsoleShown: true), StringComparison.Ordinal);
    }

    [Fact]
    public void A_row_passes_only_with_each_of_the_sweeps()
    {
        var run = new SimulatedRun("races,lost-responses");
        run.Ledger.Add(Passed("POST /orders"));
        Assert.Equal(RouteVerdict.PartlySwept, run.Ledger.ListRows()[0].Verdict);

        run.Ledger.Add(Passed("POST /orders") with { Sweep = SweepKinds.LostResponses });
        Assert.Equal(RouteVerdict.Passed, run.Ledger.ListRows()[0].Verdict);
    }

    [Fact]
    public void An_accepted_finding_does_not_hide_a_gap()
    {
        AcceptedFinding[] entries = [new("POST /orders", SweepKinds.Races, Finding, "A double click.")];
        _run.Ledger.Add(Passed("POST /orders") with { Verdict = RouteVerdict.Accepted, Accepted = entries });
        _run.Ledger.AddLeftOut("POST /orders", new SweepGap(GapKind.Request, "it is a stream"), test: null);

        Assert.Equal(["partly swept | POST /orders | race with its copy accepted: A double click.; it is a stream"], _run.Rows);
    }

    [Theory]
    [InlineData("POST /orders", "POST /orders", true)]
    [InlineData("POST /orders", "POST /orders [v2]", true)]
    [InlineData("POST /graphql/{**slug}", "POST /graphql/{**slug} [mutation pay]", true)]
    [InlineData("POST /Cart + POST /Cart", "POST /Cart [Add] + POST /Cart [Remove]", true)]
    [InlineData("POST /orders [v2]", "POST /orders [v2]", true)]
    [InlineData("POST /orders [v1]", "POST /orders [v2]", false)]
    [InlineData("POST /order", "POST /orders", false)]
    public void An_entry_without_a_variant_accepts_the_finding_of_every_variant(string entry, string route, bool isAccepted) =>
        Assert.Equal(isAccepted, Load(entry).Use(new AcceptedFinding(route, SweepKinds.Races, Finding)) is not null);

    [Fact]
    public void An_entry_is_no_longer_needed_only_if_its_route_is_gone_or_has_passed_without_a_gap()
    {
        _run.Ledger.AddEndpoints(["POST /untested", "POST /versioned [v1]", "POST /versioned [v2]"]);
        _run.Ledger.Add(Passed("POST /fixed"));
        _run.Ledger.Add(Passed("POST /versioned [v1]"));
        _run.Ledger.Add(Passed("POST /partial") with { Gaps = [new SweepGap(GapKind.Orders, "some orders")] });

        var report = new SuiteReport(_run.Ledger, Load("POST /fixed", "POST /gone", "POST /partial", "POST /untested", "POST /versioned"));

        Assert.Equal(["POST /fixed", "POST /gone"], report.Entries.Obsolete.Select(entry => entry.Route));
        Assert.Equal(["POST /partial", "POST /untested", "POST /versioned"], report.Entries.Unchecked.Select(entry => entry.Route));
    }

    [Fact]
    public void The_setting_SweepRoutes_selects_all_variants_of_a_pattern_or_one()
    {
        var ledger = new SuiteLedger(new ArmadilloOptions { SweepRoutes = ["POST /a", "POST /b [v1]"] });
        string[] routes = ["POST /a [v1]", "POST /a [v2]", "POST /b [v1]", "POST /b [v2]"];

        Assert.Equal(routes[..3], routes.Where(ledger.Includes));
    }

    [Fact]
    public void The_report_says_what_has_become_of_the_requests()
    {
        _run.Ledger.AddSwept(hasVerdict: true);
        _run.Ledger.AddWithoutWrite("GET /orders", "200");
        _run.Ledger.AddWithoutServer("GET /stub");
        _run.Ledger.AddLeftOut("POST /files", new SweepGap(GapKind.Request, "it is a stream"), test: null);

        Assert.Contains(
            "Requests: 4. Swept, or like one that was: 1. Without a write: 2. Left out: 1.\n",
            SuiteText.Compose(new SuiteReport(_run.Ledger, Load())),
            StringComparison.Ordinal);
    }

    private static RouteSweep Passed(params string[] routes) => new(routes, SweepKinds.Races, RouteVerdict.Passed, "");

    private AcceptedFindings Load(params string[] routes)
    {
        var entries = routes.Select(route => AcceptedFindings.Format(new AcceptedFinding(route, SweepKinds.Races, Finding, "Reviewed.")));
        File.WriteAllText(_path, $"[{string.Join(',', entries)}]");
        return AcceptedFindings.Load(_path);
    }
}
