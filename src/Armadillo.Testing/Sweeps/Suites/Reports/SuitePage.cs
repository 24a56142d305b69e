using System.Globalization;
using System.Net;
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
          body { max-width: 1120px; margin: 0 auto; padding: 20px; }
          h1 { font-size: 20px; margin: 0; } h2 { font-size: 16px; margin-top: 28px; }
          table { width: 100%; margin-top: 16px; border-collapse: collapse; } a { color: inherit; }
          th, td { padding: 5px 12px 5px 0; border-bottom: 1px solid var(--line); text-align: left; vertical-align: top; }
          td:nth-child(2) { width: 42%; }
          td:first-child { font-weight: 600; white-space: nowrap; } td:last-child, .NotSwept { color: var(--soft); }
          .WrongData, .WrongResponse, .ServerError { color: var(--bad); } .Accepted, .PartlySwept { color: var(--accent); }
          pre { padding: 10px; border: 1px solid var(--line); border-radius: 6px; background: var(--panel); overflow-x: auto;
            font: 12.5px/1.4 ui-monospace, "DejaVu Sans Mono", monospace; }
        </style>

        """;

    public static string Compose(SuiteReport report)
    {
        var page = new StringBuilder(Head);
        var legend = $"{DescribeRun(report)} {DescribeCost(report.Cost)}\n{SuiteText.DescribeLimits(report)}";
        page.Append(Element("h1", SuiteText.Summarize(report))).Append("<p class=\"legend\">")
            .Append(Encode(legend).Replace("\n", "<br>", StringComparison.Ordinal)).Append("</p>\n");
        var others = report.Rows.SelectMany(row => row.Sweeps).Where(sweep => !sweep.IsFinding && sweep.Test is not null).ToList();
        AppendTable(page, report.Rows, [.. report.Findings.Select(finding => finding.Sweeps), .. others.Select(sweep => new[] { sweep })]);
        report.ListEntryRemarks().ForEach(remark => page.Append(Element("pre", remark)));
        foreach (var (index, finding) in report.Findings.Index())
        {
            var title = $"{RouteSweep.Describe(finding.Shown.Verdict)}, {FindingText.GetTitle(finding)}";
            AppendSection(page, index, Element("h2", title) + Element("pre", report.Describe(finding)) + finding.Shown.Diagrams);
        }

        if (others.Count > 0)
        {
            page.Append(Element("h2", "What the other sweeps have covered"));
        }

        foreach (var (index, sweep) in others.Index())
        {
            AppendSection(page, report.Findings.Count + index, Describe(sweep));
        }

        return page.Append("</html>\n").ToString();
    }

    private static string DescribeRun(SuiteReport report)
    {
        var start = string.Create(CultureInfo.InvariantCulture, $"The run began on {report.StartTime:yyyy-MM-dd HH:mm:ss} UTC.");
        return report.IsPartial ? $"{start} Routes that it had not reached are missing, and those below may get further sweeps." : start;
    }

    private static string DescribeCost(SweepCost cost) =>
        $"Its sweeps took {SweepText.Count(cost.RunCount, "run")}, {SweepText.Count(cost.ResetCount, "reset")} "
            + $"and {SweepText.Count(cost.WaitCount, "wait")} for an idle system.";

    /// <param name="page">The page.</param>
    /// <param name="rows">The rows.</param>
    /// <param name="sections">The sweeps that each section of the page stands for.</param>
    private static void AppendTable(StringBuilder page, List<RouteRow> rows, List<IReadOnlyList<RouteSweep>> sections)
    {
        var targets = new Dictionary<RouteSweep, int>(ReferenceEqualityComparer.Instance);
        foreach (var (index, sweeps) in sections.Index())
        {
            foreach (var sweep in sweeps)
            {
                targets[sweep] = index;
            }
        }

        page.Append("<table>\n<tr><th>Verdict<th>Route<th>Remarks\n");
        foreach (var row in rows)
        {
            var route = $"<code>{Encode(row.Name)}</code>";
            var link = targets.TryGetValue(row.Sweeps[0], out var index) ? $"<a href=\"#sweep-{index}\">{route}</a>" : route;
            page.Append(CultureInfo.InvariantCulture, $"<tr><td class=\"{row.Verdict}\">{RouteSweep.Describe(row.Verdict)}")
                .Append(CultureInfo.InvariantCulture, $"<td>{link}<td>{Encode(row.Remarks)}\n");
        }

        page.Append("</table>\n");
    }

    private static void AppendSection(StringBuilder page, int index, string html) =>
        page.Append(CultureInfo.InvariantCulture, $"<section id=\"sweep-{index}\">\n").Append(html).Append("</section>\n");

    private static string Describe(RouteSweep sweep)
    {
        var title = $"{RouteSweep.Describe(sweep.Verdict)}, {(sweep.Sweep.Length == 0 ? sweep.Name : FindingText.GetTitle(sweep))}";
        return $"<details>{Element("summary", title)}{Element("pre", $"{sweep.Text}\n\nReached by: {sweep.TestName}")}</details>\n";
    }

    private static string Element(string name, string text) => $"<{name}>{Encode(text)}</{name}>\n";

    private static string Encode(string text) => WebUtility.HtmlEncode(text);
}
