using System.Globalization;
using Armadillo.Testing.Chaos.Histories;

namespace Armadillo.Testing.Chaos.Reports;

/// <summary>Writes the message of a run. The cause comes first.</summary>
internal static class ReportText
{
    public const string SeedVariable = "ARMADILLO_CHAOS_SEED";

    private const int MaxFaults = 6;

    public static string Compose(ChaosReport report)
    {
        var heading = report.Verdict switch
        {
            ChaosVerdict.Passed => "The chaos run has passed.",
            ChaosVerdict.Violated => "The chaos run found a violation.",
            ChaosVerdict.NoProgress => "The system did not recover in the chaos run.",
            ChaosVerdict.Crashed => "A server crashed in the chaos run.",
            _ => "The chaos run is inconclusive.",
        };
        var counts = string.Create(
            CultureInfo.InvariantCulture,
            $"{report.SucceededCount:N0} succeeded, {report.FailedCount:N0} failed, {report.UnknownCount:N0} unknown");
        string?[] lines =
        [
            $"{heading} {report.Summary}",
            .. report.Evidence.Select(line => $"  {line}"),
            .. DescribeFaults(report),
            $"Operations: {counts}.{(report.CommonError is { } error ? $" Most common error: {error}" : "")}",
            .. report.Remarks,
            $"To replay it, set {SeedVariable}={report.Replay}. That repeats the faults, not the servers' timing.",
            report.PagePath is null ? null : $"History: {report.PagePath} and {Path.GetFileName(report.HistoryPath)}",
        ];
        return string.Join('\n', lines.OfType<string>());
    }

    /// <summary>Returns each operation of the evidence, and the fault during or after which it ran.</summary>
    public static List<string> DescribeEvidence(ChaosReport report)
    {
        var lines = OperationSummary.Describe(report.EvidenceOperations);
        for (var index = 0; index < lines.Count && report.Faults.Count > 0; index++)
        {
            var operation = report.EvidenceOperations[index];
            if (FindFault(operation, report.Faults) is { } fault)
            {
                lines[index] += $", {(operation.Start <= fault.End ? "during" : "after")} fault {ValueText.Number(fault.Number)}";
            }
            else
            {
                lines[index] += ", before any fault";
            }
        }

        return lines;
    }

    private static ChaosFault? FindFault(OperationSummary operation, IReadOnlyList<ChaosFault> faults) =>
        faults.LastOrDefault(fault => fault.Start <= operation.End);

    /// <summary>Of many faults, lists those of the evidence, or else the last ones.</summary>
    private static IEnumerable<string> DescribeFaults(ChaosReport report)
    {
        var faults = report.Faults;
        var relevant = report.EvidenceOperations.Select(operation => FindFault(operation, faults)).OfType<ChaosFault>().Distinct().ToList();
        var shown = faults.Count <= MaxFaults ? faults : relevant.Count > 0 ? relevant : [.. faults.TakeLast(MaxFaults)];
        var effective = faults.Count(fault => fault.TookEffect).ToString(CultureInfo.InvariantCulture);
        var heading = faults.Count == 0 ? "No fault was applied."
            : $"{ValueText.Count(faults.Count, "fault")}, {effective} with an effect{(shown.Count < faults.Count ? ", including" : "")}:";
        return shown.OrderBy(fault => fault.Start).Select(fault => $"  {fault}").Prepend(heading);
    }
}
