using Armadillo.Testing.Baselines;

namespace Armadillo.Testing.TestLifetime.Steps;

/// <summary>Captures the baseline before the first test that has the topology to itself, and returns to it after each such test.</summary>
internal sealed class BaselineReset(TopologyLease lease) : RestoringStep
{
    private TopologyBaseline? _baseline;
    private IReadOnlyList<Instance> _runningInstances = [];

    public override async Task BeginAsync()
    {
        if (lease.Baseline is { IsEmpty: false } baseline)
        {
            if (baseline.IsProvisional)
            {
                baseline.Discard();
            }

            var lines = await lease.Topology.CancelOnCrashAsync(baseline.CaptureAsync, lease.Run.CancellationToken).ConfigureAwait(false);
            lines.ForEach(lease.Report);
            _runningInstances = [.. lease.Topology.Instances.Where(instance => instance.State == InstanceState.Running)];
            _baseline = baseline;
        }
    }

    public override Task ExamineAsync(TestEnd end)
    {
        if (end.Outcome == TestOutcome.Failed && _baseline?.ApplicationWarning is { } warning)
        {
            lease.Run.WriteOutput(lease.Topology.HideSecrets($"[{lease.Topology.Name}] possible cause, from an earlier reset: {warning}"));
        }

        return Task.CompletedTask;
    }

    public override async Task RestoreAsync(TestEnd end)
    {
        if (_baseline is { } baseline && !lease.TestBed.NeedsReplacement)
        {
            await lease.CleanUpAsync(end, "the reset", token => ResetAsync(baseline, end, token)).ConfigureAwait(false);
        }
    }

    private async Task ResetAsync(TopologyBaseline baseline, TestEnd end, CancellationToken cancellationToken)
    {
        var report = await lease.Topology
            .CancelOnCrashAsync(token => baseline.ResetAsync(_runningInstances, lease.CleanupTimeout / 2, token), cancellationToken)
            .ConfigureAwait(false);
        if (report.FreshTopologyReason is { } reason)
        {
            lease.TestBed.RequestReplacement(reason);
        }

        foreach (var line in report.Lines.Select(lease.Topology.Parts.Secrets.ApplyWithNewFiles))
        {
            lease.Topology.Events.Append(new Note($"cleaned up: {line}"));
            lease.Run.WriteOutput($"[{lease.Topology.Name}] cleaned up after the test: {line}");
        }

        if (lease.TestBed.Options.VerifyReset && !lease.TestBed.NeedsReplacement
            && await baseline.FindDifferencesAsync(cancellationToken).ConfigureAwait(false) is [_, ..] differences)
        {
            // Otherwise all later tests would fail with the same difference.
            lease.TestBed.RequestReplacement("it differs from its baseline after the reset");
            end.Problems.Add(new ResetVerificationException(lease.Topology.Name, differences));
        }
    }
}
