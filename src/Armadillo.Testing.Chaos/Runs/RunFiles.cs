using System.Globalization;
using Armadillo.Testing.Chaos.Reports;

namespace Armadillo.Testing.Chaos.Runs;

/// <summary>Saves the history of a run that has not passed, in the directory of the topology and in the failure bundle.</summary>
internal static class RunFiles
{
    /// <returns>The report, with the paths of the files.</returns>
    public static ChaosReport Save(Topology topology, RunResult result)
    {
        result = result with { Report = result.Report with { Remarks = [.. result.Report.Remarks.Select(topology.HideSecrets)] } };
        try
        {
            var name = Enumerable.Range(1, int.MaxValue)
                .Select(number => string.Create(CultureInfo.InvariantCulture, $"chaos-run-{number}"))
                .First(candidate => !Path.Exists(Path.Combine(topology.Workspace.Directory, candidate)));
            var directory = Directory.CreateDirectory(Path.Combine(topology.Workspace.Directory, name)).FullName;
            var (history, page) = (Path.Combine(directory, "history.jsonl"), Path.Combine(directory, "history.html"));
            using (var file = File.Create(history))
            {
                result.Workload.WriteJsonLines(file, topology.HideSecrets);
            }

            HistoryPage.Write(page, result.Report, result.Evidence, index => result.Workload.Summarize(index, topology.HideSecrets));

            // A test adapter keeps the directory when the test fails, and not when the test expects this verdict.
            if (!topology.AddToFailureBundle($"{name}/history.jsonl", history)
                || !topology.AddToFailureBundle($"{name}/history.html", page))
            {
                topology.Workspace.Keep("a chaos run has not passed");
            }

            return result.Report with { HistoryPath = history, PagePath = page };
        }
        catch (Exception e)
        {
            // The verdict matters more.
            return result.Report with { Remarks = [.. result.Report.Remarks, $"The history could not be saved: {e.Message}"] };
        }
    }
}
