using System.Text;
using System.Text.Json;
using Armadillo.Testing.Chaos.Histories;

namespace Armadillo.Testing.Chaos.Reports;

/// <summary>Writes the page that draws a history. It is one file, and needs no network.</summary>
internal static class HistoryPage
{
    /// <summary>About 15 MB. The history file has all of them.</summary>
    public const int MaxOperations = 200_000;

    private const string ResourceName = "Armadillo.Testing.Chaos.Reports.history.html";

    /// <param name="path">The file to create.</param>
    /// <param name="report">The run.</param>
    public static void Write(string path, ChaosReport report)
    {
        var (evidence, summarize) = (report.Recording.Evidence, report.Recording.Summarize);
        var total = report.SucceededCount + report.FailedCount + report.UnknownCount;
        var first = Math.Clamp((evidence.Count > 0 ? evidence[0] : total) - (MaxOperations / 2), 0, Math.Max(0, total - MaxOperations));
        var data = new
        {
            total,
            summary = report.Summary,
            faults = report.Faults.Select(
                fault => new { start = Round(fault.Start), end = Round(fault.End), fault.TookEffect, text = $"{fault}" }),
            servers = report.Recording.Servers,
            evidence = report.EvidenceOperations.Select(ToRow),
            affected = report.Recording.Affected.Select(index => ToRow(summarize(index))),
            operations = Enumerable.Range(first, Math.Min(total, MaxOperations)).Select(index => ToRow(summarize(index))),
        };
        using var template = new StreamReader(typeof(HistoryPage).Assembly.GetManifestResourceStream(ResourceName)!);
        var parts = template.ReadToEnd().Split("/*data*/null");
        using var file = File.Create(path);
        file.Write(Encoding.UTF8.GetBytes(parts[0]));

        // The default encoder escapes "<", so no value can end the script element.
        JsonSerializer.Serialize(file, data, JsonSerializerOptions.Web);
        file.Write(Encoding.UTF8.GetBytes(parts[1]));
    }

    private static object[] ToRow(OperationSummary operation) =>
        [operation.Client, Round(operation.Start), Round(operation.End), (int)operation.Outcome, operation.Text];

    private static double Round(TimeSpan time) => Math.Round(time.TotalMilliseconds, 3);
}
