using Armadillo.Testing.Diagnostics;

namespace Armadillo.Testing;

/// <summary>
/// The exception that is thrown when some instances of a topology did not stop gracefully. Nothing is left running, and the directory is
/// kept.
/// </summary>
public sealed class TopologyStopException(string topology, TopologyStopResult stop) : Exception(Compose(topology, stop))
{
    /// <summary>The stop of each instance.</summary>
    public TopologyStopResult StopResult { get; } = stop;

    private static string Compose(string topology, TopologyStopResult stop)
    {
        ArgumentNullException.ThrowIfNull(stop);
        var unclean = stop.Instances.Where(i => !i.IsClean).Select(i => $"{Environment.NewLine}  - {i}");
        var problems = stop.Problems.Select(p => $"{Environment.NewLine}  - {p.Message}");
        var kept = stop.KeptDirectory is { } keptDirectory ? $"{Environment.NewLine}Kept: {keptDirectory} ({stop.KeepReason})" : "";
        var message = $"Topology '{topology}' did not end cleanly:{string.Concat(unclean.Concat(problems))}{kept}";
        return stop.Secrets?.Apply(message) ?? message;
    }
}
