using Armadillo.Testing.Baselines;

namespace Armadillo.Testing.Adapters.Steps;

/// <summary>Captures the baseline before the first test that has the topology to itself, and returns to it after each such test.</summary>
internal sealed class BaselineReset(Turn turn) : TestStep
{
    private TopologyBaseline? _baseline;
    private IReadOnlyList<Instance> _runningInstances = [];

    public override async Task BeginAsync()
    {
        if (turn.Baseline is { IsEmpty: false } baseline)
        {
            if (baseline.IsProvisional)
            {
                baseline.Discard();
            }

            await turn.Topology.CancelOnCrashAsync(baseline.CaptureAsync, turn.Run.CancellationToken).ConfigureAwait(false);
            _runningInstances = [.. turn.Topology.Instances.Where(instance => instance.State == InstanceState.Running)];
            _baseline = baseline;
            turn.AddReset(EndAsync);
        }
    }

    public override async Task EndAsync(TestEnd end)
    {
        if (_baseline is { } baseline && !turn.TestBed.DiffersFromSpec)
        {
            await turn.CleanUpAsync(end, token => ResetAsync(baseline, end, token)).ConfigureAwait(false);
        }
    }

    private async Task ResetAsync(TopologyBaseline baseline, TestEnd end, CancellationToken cancellationToken)
    {
        var report = await turn.Topology
            .CancelOnCrashAsync(token => baseline.ResetAsync(_runningInstances, turn.CleanupTimeout / 2, token), cancellationToken)
            .ConfigureAwait(false);
        turn.TestBed.DiffersFromSpec = report.NeedsFreshTopology;
        foreach (var line in report.Lines.Select(turn.Topology.Parts.Secrets.ApplyWithNewFiles))
        {
            turn.Topology.Events.Append(new Note($"cleaned up: {line}"));
            turn.Run.WriteOutput($"[{turn.Topology.Name}] cleaned up after the test: {line}");
        }

        if (turn.TestBed.Options.VerifyReset && !report.NeedsFreshTopology
            && await baseline.FindDifferencesAsync(cancellationToken).ConfigureAwait(false) is [_, ..] differences)
        {
            // Otherwise all later tests would fail with the same difference.
            turn.TestBed.DiffersFromSpec = true;
            end.Problems.Add(new ResetVerificationException(turn.Topology.Name, differences));
        }
    }
}
