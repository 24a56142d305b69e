using System.Globalization;
using System.Text;
using Armadillo.Testing.ContinuousIntegration;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Writes the report of a suite's sweep for the console, and as Markdown.</summary>
internal static class SuiteText
{
    private const string Limits =
        "Calls to mocks that return a value are not compared, and two requests race only if one test sends both.";

    /// <summary>Explains the words of the rows to a reader who does not know the manual.</summary>
    public const string Legend = "The sweep sends copies of the tests' requests. In a race, two of them run at once, in many orders of "
        + "their statements. For a lost response, the connection to a server breaks at one of their writes.";

    /// <summary>Says what has become of the requests, and what the run does not show.</summary>
    public static string DescribeLimits(SuiteReport report)
    {
        var counts = report.Counts;
        var text = new StringBuilder($"Requests: {counts.Total}. Swept, or like one that was: {counts.Covered}. ")
            .Append(CultureInfo.InvariantCulture, $"Without a write: {counts.WithoutWrite}. Left out: {counts.LeftOut}.");
        if (counts.Unselected > 0)
        {
            text.Append(CultureInfo.InvariantCulture, $" Not in SweepRoutes: {counts.Unselected}.");
        }

        if (!report.Shard.IsWhole)
        {
            text.Append(CultureInfo.InvariantCulture, $" For other shards: {counts.OfOtherShards}.");
        }

        text.Append('\n').Append(Limits);
        if (report.FailedTestCount > 0)
        {
            text.Append(' ').Append(SweepText.Count(report.FailedTestCount, "test"))
                .Append(" failed, so the suite may not have sent all of its requests.");
        }

        return text.ToString();
    }

    public static string Summarize(SuiteReport report)
    {
        var part = report.Shard.IsWhole ? "" : $" ({report.Shard})";
        if (report.IsPartial)
        {
            return $"This report is partial: the run{part} had not ended when it was saved. So far, it has {Count(report)}.";
        }

        if (report.HasSweptNothing)
        {
            return $"The sweep of the suite{part} has swept nothing. It needs a test that sends a writing request to an application in "
                + "the test process, whose servers come from a fixture that resets its data.";
        }

        return $"The sweep of the suite{part} has {Count(report)}.";
    }

    public static string Compose(SuiteReport report)
    {
        var text = new StringBuilder(Summarize(report)).Append('\n').Append(DescribeLimits(report));
        foreach (var (index, finding) in report.Findings.Index())
        {
            text.Append(CultureInfo.InvariantCulture, $"\n\n{index + 1}. {FindingText.GetTitle(finding)}\n\n{report.Describe(finding)}");
        }

        text.Append("\n\n").Append(Legend).Append('\n');
        var width = report.Rows.Select(row => row.Name.Length).DefaultIfEmpty().Max();
        foreach (var row in report.Rows)
        {
            text.Append('\n').Append($"  {RouteSweep.Describe(row.Verdict),-14}  {row.Name.PadRight(width)}  {row.Remarks}".TrimEnd());
        }

        report.ListEntryRemarks().ForEach(remark => text.Append("\n\n").Append(remark));
        return text.Append('\n').ToString();
    }

    public static string ComposeMarkdown(SuiteReport report)
    {
        var text = new StringBuilder($"### {GitHubText.EscapeCell(Summarize(report))}\n\n");
        text.Append(GitHubText.EscapeCell(DescribeLimits(report))).Append("\n\n");
        text.Append(GitHubText.EscapeCell(Legend)).Append('\n');
        if (report.Findings.Count > 0)
        {
            AppendTable(text, RowTable.OfFindings(report.Rows));
        }

        foreach (var finding in report.Findings)
        {
            text.Append("\n#### ").Append(GitHubText.EscapeCell(FindingText.GetTitle(finding))).Append("\n\n")
                .Append(Indent(report.Describe(finding)));
        }

        RowTable.ListOthers(report.Rows).ForEach(table => AppendTable(text, table));
        report.ListEntryRemarks().ForEach(remark => text.Append("\n---\n\n").Append(Indent(remark)));
        return text.Append('\n').ToString();

        // An indented block has no fence that the application's text could end.
        static string Indent(string block) => string.Concat(block.ReplaceLineEndings("\n").Split('\n').Select(line => $"    {line}\n"));
    }

    /// <summary>Returns the message with which a test fails.</summary>
    /// <param name="findings">The findings that it has reached.</param>
    /// <param name="accepted">The file of accepted findings.</param>
    /// <param name="isConsoleShown">Whether the user sees the report on the console. Otherwise the message has the details.</param>
    /// <param name="writer">Has added entries to the file; null when the run writes none.</param>
    public static string DescribeForTest(
        IReadOnlyList<RouteSweep> findings, AcceptedFindings accepted, bool isConsoleShown, EntryWriter? writer = null)
    {
        var lines = findings.Select(sweep => $"\n  {RouteSweep.Describe(sweep.Verdict)}: {sweep.Name}, {sweep.Remark}").Distinct();
        var details = isConsoleShown
            ? $"The report at the end of the run has the details, as does {SuitePage.FileName} beside the failure bundles."
            : string.Concat(FindingGroup.Of(findings).Select(finding => $"\n{FindingText.Describe(finding, accepted, writer)}\n"))
                + $"\nThe whole report is {SuitePage.FileName}, beside the failure bundles.";
        var unreviewed = findings.SelectMany(sweep => sweep.Findings).Any(accepted.Contains)
            ? $"\nAn entry of {accepted.FilePath} describes that, but has no reason."
            : "";
        return $"The sweep of this test's requests has found:{string.Concat(lines)}{unreviewed}\n{details}";
    }

    private static void AppendTable(StringBuilder text, RowTable table)
    {
        text.Append(table.IsFolded ? $"\n<details><summary>{table.Heading}</summary>" : $"\n#### {table.Heading}")
            .Append("\n\n| Verdict | Route | ").Append(table.Column).Append(" |\n|---|---|---|\n");
        foreach (var row in table.Rows)
        {
            string[] cells = [RouteSweep.Describe(row.Verdict), row.Name, table.Describe(row)];
            text.Append("| ").AppendJoin(" | ", cells.Select(GitHubText.EscapeCell)).Append(" |\n");
        }

        text.Append(table.IsFolded ? "\n</details>\n" : "");
    }

    private static string Count(SuiteReport report)
    {
        var seconds = report.Elapsed.TotalSeconds.ToString("0", CultureInfo.InvariantCulture);
        var (routes, run) = (SweepText.Count(report.SweptCount, "route"), $"({report.Sweeps}, {seconds} s)");
        if (report.Findings.Count == 0)
        {
            return $"no new finding on {routes} {run}";
        }

        var affected = report.AffectedCount == 1 ? "1 is" : $"{report.AffectedCount} are";
        return $"{SweepText.Count(report.Findings.Count, "finding")} on {routes} swept, of which {affected} affected {run}";
    }
}
