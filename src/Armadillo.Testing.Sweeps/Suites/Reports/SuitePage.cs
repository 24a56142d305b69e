using System.Globalization;
using System.Text;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Writes the report of a suite's sweep as one page without scripts.</summary>
internal static class SuitePage
{
    public const string FileName = "sweep-report.html";

    private const string Head = $$"""
        <!doctype html>
        <html lang="en">
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width">
        <title>Sweep of the suite</title>
        <style>
        {{SequenceDiagram.Style}}
          body { max-width: 1120px; margin: 0 auto; padding: 20px; overflow-wrap: anywhere; } a { color: inherit; }
          h1 { font-size: 22px; margin: 0; } h2, body > details > summary { font-size: 16px; } h2 { margin: 26px 0 4px; }
          h3 { font-size: 16px; margin: 0; } h4 { margin: 16px 0 4px; } body > details { margin-top: 10px; }
          header summary, td summary, section > details > summary { font-weight: 400; color: var(--soft); } td details { padding: 0; }
          section { margin-top: 18px; padding: 14px 16px; border: 1px solid var(--line); border-radius: 8px; }
          .badge { display: inline-block; margin: 2px 6px 2px 0; padding: 1px 9px; border: 1px solid; border-radius: 12px;
            color: var(--bad); font-size: 13px; font-weight: 600; white-space: nowrap; }
          .Passed { color: light-dark(#1a7f37, #57c271); } .NeedsRetry, .Accepted, .PartlySwept { color: var(--accent); }
          .NotSwept { color: var(--soft); } .fix { padding: 6px 10px; border-left: 3px solid var(--accent); background: var(--panel); }
          table { width: 100%; border-collapse: collapse; table-layout: fixed; }
          th, td { padding: 4px 10px 4px 0; border-bottom: 1px solid var(--line); text-align: left; vertical-align: baseline; }
          .routes th:first-child { width: 155px; } .routes th:nth-child(2) { width: 42%; } .rows th { width: 95px; }
          .rows td:nth-child(2) { width: 24%; } .race th, .race td { padding: 4px 8px; border: 1px solid var(--line); }
          .step { background: var(--panel); } .step i { display: block; color: var(--soft); font-style: normal; }
          pre, .step { font: 12.5px/1.4 ui-monospace, "DejaVu Sans Mono", monospace; }
          pre { margin: 6px 0; padding: 10px; border-radius: 6px; background: var(--panel); overflow-x: auto; }
          .exception, .next, td pre { white-space: pre-wrap; } .exception { border-left: 3px solid var(--bad); border-radius: 0; }
          mark { background: light-dark(#ffe9a8, #5a4a14); color: inherit; } .source b { color: var(--soft); font-size: 12.5px; }
          @media (max-width: 700px) { body, section { padding: 10px; } .routes th { display: none !important; }
            .routes, .rows, :is(.routes, .rows) :is(tbody, tr, th, td) { display: block; width: auto !important; border: 0; padding: 0; }
            :is(.routes, .rows) tr + tr { margin-top: 6px; padding-top: 6px; border-top: 1px solid var(--line); } }
        </style>

        """;

    public static string Compose(SuiteReport report)
    {
        var page = new StringBuilder(Head);
        AppendHeader(page, report);
        var others = RowTable.ListOthers(report.Rows);
        if (report.Findings.Count > 0)
        {
            page.Append(DrawTable(RowTable.OfFindings(report.Rows), report, later: others));
        }

        foreach (var (index, finding) in report.Findings.Index())
        {
            page.Append(CultureInfo.InvariantCulture, $"<section id=\"sweep-{index}\">\n{DrawFinding(finding, report)}</section>\n");
        }

        report.ListEntryRemarks().ForEach(remark => page.Append(Html.Element("pre", remark, "next")).Append('\n'));
        page.AppendJoin("", others.Select((table, index) => DrawTable(table, report, later: others[(index + 1)..])));
        return page.Append("</html>\n").ToString();
    }

    private static void AppendHeader(StringBuilder page, SuiteReport report)
    {
        page.Append("<header>\n<h1>Sweep report</h1>\n").Append(Html.Element("p", SuiteText.Summarize(report))).Append("\n<p>");
        foreach (var rows in report.Rows.GroupBy(row => row.Verdict))
        {
            page.Append(Html.Element("span", $"{RouteSweep.Describe(rows.Key)}: {rows.Count()}", $"badge {rows.Key}"));
        }

        // Without a finding, the limits of the run are the most important thing to know.
        var about = $"{DescribeRun(report)} {DescribeCost(report.Cost)}\n{SuiteText.DescribeLimits(report)}".Split('\n');
        var paragraphs = string.Concat(about.Select(text => Html.Element("p", text, "legend")));
        page.Append("</p>\n").Append(Html.Element("p", SuiteText.Legend, "legend")).Append('\n')
            .Append(Html.Fold("About this run", paragraphs, isOpen: report.Findings.Count == 0 || report.FailedTestCount > 0))
            .Append("</header>\n");
    }

    private static string DescribeRun(SuiteReport report)
    {
        var start = string.Create(CultureInfo.InvariantCulture, $"The run began on {report.StartTime:yyyy-MM-dd HH:mm:ss} UTC.");
        return report.IsPartial ? $"{start} Routes that it had not reached are missing, and those below may get further sweeps." : start;
    }

    private static string DescribeCost(SweepCost cost) =>
        $"Its sweeps took {SweepText.Count(cost.RunCount, "run")}, {SweepText.Count(cost.ResetCount, "reset")} "
            + $"and {SweepText.Count(cost.WaitCount, "wait")} for an idle system.";

    private static string DrawFinding(FindingGroup finding, SuiteReport report)
    {
        var shown = finding.Shown;
        var html = new StringBuilder($"<h3>{DrawBadge(shown.Verdict)} {Html.Encode(shown.Title ?? shown.Description)}</h3>\n");
        html.Append(Html.Element("p", FindingText.GetTitle(finding), "legend")).Append('\n');
        if (finding.Names.Count > 1)
        {
            html.Append(Html.Element("pre", FindingText.DescribePlaces(finding), "next")).Append('\n');
        }

        var message = Html.Fold("The whole message", Html.Element("pre", shown.Text), isOpen: shown.Diagrams.Length == 0);
        return html.Append(shown.Diagrams).Append(message).Append("<h4>Replay or accept</h4>\n")
            .Append(Html.Element("pre", report.DescribeNextSteps(finding), "next")).Append('\n').ToString();
    }

    /// <param name="table">The table.</param>
    /// <param name="report">The report.</param>
    /// <param name="later">The tables after it. A row's other sweeps go into its last table, so no gap is in a finding's cell.</param>
    private static string DrawTable(RowTable table, SuiteReport report, List<RowTable> later)
    {
        var repeated = later.SelectMany(other => other.Rows).Select(row => row.Name).ToHashSet();
        var html = new StringBuilder($"<table class=\"routes\">\n<tr><th>Verdict<th>Route<th>{table.Column}\n");
        foreach (var row in table.Rows)
        {
            var route = Html.Element("code", row.Name);
            var index = report.Findings.FindIndex(finding => finding.Sweeps.Any(sweep => ReferenceEquals(sweep, row.Sweeps[0])));
            html.Append("<tr><td>").Append(DrawBadge(row.Verdict)).Append("<td>")
                .Append(index < 0 ? route : $"<a href=\"#sweep-{index}\">{route}</a>").Append("<td>")
                .Append(Html.Encode(table.Describe(row))).Append(repeated.Contains(row.Name) ? "" : DrawOtherSweeps(row)).Append('\n');
        }

        html.Append("</table>\n");
        return table.IsFolded ? Html.Fold(table.Heading, html.ToString()) : $"{Html.Element("h2", table.Heading)}\n{html}";
    }

    private static string DrawOtherSweeps(RouteRow row)
    {
        var texts = row.Sweeps.Where(sweep => !sweep.IsFinding && sweep.Test is not null).Select(sweep =>
        {
            var title = sweep.Sweep.Length == 0 ? sweep.Name : FindingText.GetTitle(sweep);
            return Html.Element("pre", $"{RouteSweep.Describe(sweep.Verdict)}, {title}\n\n{sweep.Text}\n\nReached by: {sweep.TestName}");
        }).ToList();
        return texts.Count == 0 ? "" : Html.Fold(row.HasFinding ? "Its other sweeps" : "Details", string.Concat(texts));
    }

    private static string DrawBadge(RouteVerdict verdict) => Html.Element("span", RouteSweep.Describe(verdict), $"badge {verdict}");
}
