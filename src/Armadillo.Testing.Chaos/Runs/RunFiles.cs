using System.Globalization;

namespace Armadillo.Testing.Chaos.Runs;

/// <summary>Saves the history of a run that has not passed, in the directory of the topology and in the failure bundle.</summary>
internal static class RunFiles
{
    /// <returns>The report, with the paths of the files.</returns>
    public static ChaosReport Save(Topology topology, ChaosReport report)
    {
        report = report with { Remarks = [.. report.Remarks.Select(topology.HideSecrets)] };
        try
        {
            var name = Enumerable.Range(1, int.MaxValue)
                .Select(number => string.Create(CultureInfo.InvariantCulture, $"chaos-run-{number}"))
                .First(candidate => !Path.Exists(Path.Combine(topology.Workspace.Directory, candidate)));
            var saved = report.SaveHistory(Path.Combine(topology.Workspace.Directory, name));

            // A test adapter keeps the directory when the test fails, and not when the test expects this verdict.
            if (!topology.AddToFailureBundle($"{name}/history.jsonl", saved.HistoryPath!)
                || !topology.AddToFailureBundle($"{name}/history.html", saved.PagePath!))
            {
                topology.Workspace.Keep("a chaos run has not passed");
            }

            return saved;
        }
        catch (Exception e)
        {
            // The verdict matters more.
            return report with { Remarks = [.. report.Remarks, $"The history could not be saved: {e.Message}"] };
        }
    }
}
