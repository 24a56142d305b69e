using Armadillo.Testing.Sweeps.Suites;

namespace Armadillo.Testing.Sweeps.Tests.Suites;

public sealed class ReportLayoutTests
{
    private readonly SuiteLedger _ledger = new(new ArmadilloOptions { Sweep = SweepKinds.Races });

    private SuiteReport Report => new(_ledger, new AcceptedFindings(AcceptedFindings.FileName, []));

    [Fact]
    public void Findings_come_first_then_gaps_and_the_other_routes_are_folded()
    {
        _ledger.AddEndpoints(["POST /uncalled"]);
        _ledger.Add(Swept("POST /fine", RouteVerdict.Passed));
        _ledger.Add(Swept("POST /gap", RouteVerdict.Passed) with { Gaps = [new SweepGap(GapKind.Orders, "some orders")] });
        _ledger.Add(Swept("POST /minor", RouteVerdict.ServerError) with { Text = "minor steps" });
        _ledger.Add(Swept("POST /worst", RouteVerdict.WrongData) with { Text = "worst steps" });

        Assert.All(
            [SuitePage.Compose(Report), SuiteText.ComposeMarkdown(Report)],
            text => Assert.Matches(
                "(?s)worst steps.*minor steps.*/gap.*<details><summary>Passed.*/fine.*<details><summary>Not called.*/uncalled", text));
        Assert.Matches("(?s)worst steps.*minor steps.*\n  passed +POST /fine", SuiteText.Compose(Report));
    }

    [Fact]
    public void No_cell_has_both_a_finding_and_a_gap()
    {
        _ledger.Add(Swept("POST /a", RouteVerdict.WrongData) with { Title = "<bug>", Gaps = [new SweepGap(GapKind.Orders, "<gap>")] });

        Assert.Matches("(?s)<td>race with its copy: &lt;bug&gt;\n.*<td>not covered: &lt;gap&gt;\n", SuitePage.Compose(Report));
        Assert.Equal("race with its copy: <bug>  (also: not covered: <gap>)", Report.Rows[0].Remarks);
    }

    [Fact]
    public void A_cell_repeats_nothing()
    {
        var found = Swept("POST /a", RouteVerdict.WrongData) with { Gaps = [new(GapKind.Orders, "x"), new(GapKind.Data, "y")] };
        var refused = RouteSweep.LeftOut(["POST /a"], new SweepGap(GapKind.Request, "z"));
        RouteSweep[] sweeps =
        [
            found, found with { Title = "one" }, found with { Title = "one" },
            refused with { Sweep = SweepKinds.Races }, refused with { Sweep = SweepKinds.LostResponses },
        ];

        var row = new RouteRow("POST /a", sweeps, []);

        Assert.Equal("race with its copy: one, and a finding of no known kind", row.Findings);
        Assert.Equal("lost responses and races could not be checked: z; not covered: x; y", row.Gaps);
    }

    private static RouteSweep Swept(string route, RouteVerdict verdict) => new([route], SweepKinds.Races, verdict, "");
}
