using System.Globalization;
using System.Text;
using Armadillo.Testing.ContinuousIntegration;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Writes the report of a suite's sweep for the console, and as Markdown.</summary>
internal static class SuiteText
{
    private const string Limits = "The tests' own results do not count in this run, because the copies of their requests reach their "
        + "mocks. Calls to mocks are not compared, and two requests race only if one test sends both.";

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
        if (report.SweptCount == 0)
        {
            return "The sweep of the suite has swept nothing. It needs a test that sends a writing request to an application in the test "
                + "process, whose servers come from a fixture that resets its data.";
        }

        var findings = report.Findings.Count == 0 ? "no new finding" : SweepText.Count(report.Findings.Count, "finding");
        var seconds = report.Elapsed.TotalSeconds.ToString("0", CultureInfo.InvariantCulture);
        return $"The sweep of the suite has {findings} on {SweepText.Count(report.SweptCount, "route")} ({report.Sweeps}, {seconds} s).";
    }

    public static string Compose(SuiteReport report)
    {
        var text = new StringBuilder(Summarize(report)).Append('\n').Append(DescribeLimits(report)).Append('\n');
        var width = report.Rows.Select(row => row.Name.Length).DefaultIfEmpty().Max();
        foreach (var row in report.Rows)
        {
            text.Append('\n').Append($"  {RouteSweep.Describe(row.Verdict),-14}  {row.Name.PadRight(width)}  {row.Remarks}".TrimEnd());
        }

        foreach (var (index, finding) in report.Findings.Index())
        {
            text.Append(CultureInfo.InvariantCulture, $"\n\n{index + 1}. {GetTitle(finding)}\n\n{Describe(finding, report.Accepted)}");
        }

        ListEntryRemarks(report).ForEach(remark => text.Append("\n\n").Append(remark));
        return text.Append('\n').ToString();
    }

    public static string ComposeMarkdown(SuiteReport report)
    {
        var text = new StringBuilder($"### {GitHubText.EscapeCell(Summarize(report))}\n\n");
        text.Append(GitHubText.EscapeCell(DescribeLimits(report))).Append("\n\n");
        text.Append("| Verdict | Route | Remarks |\n|---|---|---|\n");
        foreach (var row in report.Rows)
        {
            string[] cells = [RouteSweep.Describe(row.Verdict), row.Name, row.Remarks];
            text.Append("| ").AppendJoin(" | ", cells.Select(GitHubText.EscapeCell)).Append(" |\n");
        }

        foreach (var finding in report.Findings)
        {
            text.Append("\n#### ").Append(GitHubText.EscapeCell(GetTitle(finding))).Append("\n\n")
                .Append(Indent(Describe(finding, report.Accepted)));
        }

        ListEntryRemarks(report).ForEach(remark => text.Append("\n---\n\n").Append(Indent(remark)));
        return text.Append('\n').ToString();

        // An indented block has no fence that the application's text could end.
        static string Indent(string block) => string.Concat(block.ReplaceLineEndings("\n").Split('\n').Select(line => $"    {line}\n"));
    }

    public static string GetTitle(RouteSweep sweep) => sweep.Routes is [var first, var second]
        ? $"{sweep.Description}: A is {first}, and B is {second}"
        : $"{sweep.Description}: {sweep.Name}";

    /// <summary>Returns the message of a finding, the test that has reached it, and how to replay and accept it.</summary>
    public static string Describe(RouteSweep finding, AcceptedFindings accepted)
    {
        var entries = finding.Findings.Select(entry => $"\n  {AcceptedFindings.Format(entry)}");
        return $"{finding.Text}\n\nReached by: {finding.TestName}\nReplay: {finding.Replay}\n"
            + $"To accept it, add this with a reason to {accepted.FilePath}:{string.Concat(entries)}";
    }

    /// <summary>Returns the message with which a test fails.</summary>
    /// <param name="findings">The findings that it has reached.</param>
    /// <param name="accepted">The file of accepted findings.</param>
    /// <param name="isConsoleShown">Whether the user sees the report on the console. Otherwise the message has the details.</param>
    public static string DescribeForTest(IReadOnlyList<RouteSweep> findings, AcceptedFindings accepted, bool isConsoleShown)
    {
        var lines = findings.Select(sweep => $"\n  {RouteSweep.Describe(sweep.Verdict)}: {sweep.Name}, {sweep.Description}").Distinct();
        var details = isConsoleShown
            ? "The report at the end of the run has the details."
            : string.Concat(findings.Select(finding => $"\n{Describe(finding, accepted)}\n"))
                + $"\nThe whole report is {SuitePage.FileName}, beside the failure bundles.";
        return $"The sweep of this test's requests has found:{string.Concat(lines)}\n{details}";
    }

    public static List<string> ListEntryRemarks(SuiteReport report)
    {
        (string Heading, IEnumerable<AcceptedFinding> Entries)[] lists =
        [
            ($"These entries of {report.Accepted.FilePath} are no longer needed:", report.Obsolete),
            ($"These entries of {report.Accepted.FilePath} were not checked, because their sweeps were incomplete:", report.Unchecked),
        ];
        return
        [
            .. lists.Where(list => list.Entries.Any())
                .Select(list => list.Heading + string.Concat(list.Entries.Select(entry => $"\n  {AcceptedFindings.Format(entry)}"))),
        ];
    }
}
