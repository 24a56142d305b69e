using System.Globalization;
using System.Text;
using Armadillo.Testing.Stacks;

namespace Armadillo.Testing.Diagnostics;

/// <summary>Writes a crash report for people: the cause first, the command line last, nothing twice.</summary>
internal static class CrashReportText
{
    /// <param name="report">The report.</param>
    /// <param name="maxLogLines">Maximum of log lines.</param>
    /// <param name="isWhole">Whether it has everything. The message of a failed test has enough to know why.</param>
    internal static string Compose(CrashReport report, int maxLogLines, bool isWhole)
    {
        var text = new StringBuilder(report.Summary);
        text.AppendLine();
        var omitsFrames = !isWhole && PrintedBacktrace.IsRepeatedIn(report);
        var lastLines = report.LastLines.Where(line => !omitsFrames || !PrintedBacktrace.IsFrame(line.Text)).TakeLast(maxLogLines).ToList();
        var causes = report.Causes.TakeLast(isWhole ? 20 : 1).SelectMany(cause => cause.Lines).ToList();

        AppendLines(text, "cause", causes);
        lastLines.RemoveAll(line => causes.Contains(line.Text));

        foreach (var sanitizerReport in report.Sanitizers)
        {
            text.AppendLine(CultureInfo.InvariantCulture, $"  {sanitizerReport}");
            if (isWhole)
            {
                AppendLines(text, "its report", [.. sanitizerReport.Text.Split('\n').Take(40)]);
            }
        }

        if (report.Stacks is { } stacks)
        {
            if (stacks.Threads.Count > 0 && stacks.Pid != report.Process.Pid)
            {
                text.AppendLine(CultureInfo.InvariantCulture, $"  its child process {stacks.Pid} crashed:");
            }

            StackText.AppendCrashed(text, stacks, isWhole ? 64 : 8);
            Append(text, "stacks", stacks.Problems);
        }

        AppendLines(text, "important log lines", [.. report.ImportantLines.Except(lastLines).Select(line => line.Text).Except(causes).TakeLast(maxLogLines)]);
        AppendLines(text, "last log lines", [.. lastLines.Select(line => line.Text)]);
        Append(text, "link fault", report.LinkFaults);
        Append(text, "active", report.Circumstances);
        Append(text, "problem", report.AnalysisErrors);
        if (CrashHints.Find(report) is { } hint)
        {
            text.AppendLine(CultureInfo.InvariantCulture, $"  hint: {hint}");
        }

        if (report.CoreFile is not null)
        {
            text.AppendLine(CultureInfo.InvariantCulture, $"  core file: {report.CoreFile}");
        }

        if (isWhole)
        {
            AppendDetails(text, report);
        }

        text.AppendLine(CultureInfo.InvariantCulture, $"  artifacts: {report.Directory}");
        text.AppendLine(CultureInfo.InvariantCulture, $"  server: {report.ServerDescription}{(report.Test is null ? "" : $", during {report.Test}")}");
        text.Append(isWhole && report.RestartCommand is { } restartCommand ? $"  start it again: {restartCommand}" : $"  command line: {report.CommandLine}");
        return report.HideSecrets(text.ToString());
    }

    private static void AppendDetails(StringBuilder text, CrashReport report)
    {
        if (report.Exit.Resources is { } resources)
        {
            var threads = report.Stacks?.Threads.Count is > 0 and var count ? $", {count} threads" : "";
            text.AppendLine(CultureInfo.InvariantCulture, $"  used: at most {resources.PeakMemoryBytes >> 20} MB of memory, {resources.ProcessorTime.TotalSeconds:0.00} s of processor time{threads}");
        }

        Append(text, "other instance", report.OtherInstances);
        if (report.Stacks is { } stacks)
        {
            StackText.AppendOthers(text, stacks);
        }
    }

    private static void Append(StringBuilder text, string title, IReadOnlyList<string> entries)
    {
        foreach (var entry in entries)
        {
            text.AppendLine(CultureInfo.InvariantCulture, $"  {title}: {entry}");
        }
    }

    private static void AppendLines(StringBuilder text, string title, List<string> lines)
    {
        var nonBlankLines = lines.Where(line => !string.IsNullOrWhiteSpace(line)).ToList();
        if (nonBlankLines.Count == 0)
        {
            return;
        }

        text.AppendLine(CultureInfo.InvariantCulture, $"  {title}:");
        foreach (var line in nonBlankLines)
        {
            text.AppendLine(CultureInfo.InvariantCulture, $"    | {line}");
        }
    }
}
