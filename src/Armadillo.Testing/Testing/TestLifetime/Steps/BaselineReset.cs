using System.Diagnostics;
using Armadillo.Testing.Baselines;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.TestLifetime.Steps;

/// <summary>Captures the baseline before the first test that has the topology to itself, and returns to it after each such test.</summary>
internal sealed class BaselineReset(TopologyLease lease) : RestoringStep
{
    private TopologyBaseline? _baseline;
    private IReadOnlyList<Instance> _runningInstances = [];

    private TimeSummary? Summary => lease.TestBed.Summary;

    public override async Task BeginAsync()
    {
        if (lease.Baseline is { IsEmpty: false } baseline)
        {
            await (baseline.Startup?.SetOwnerAsync(null) ?? Task.CompletedTask).ConfigureAwait(false);
            if (baseline.IsProvisional && !await baseline.IsUntouchedAsync(lease.Run.CancellationToken).ConfigureAwait(false))
            {
                baseline.Discard();
            }

            baseline.IsProvisional = false;
            var (begin, wasNeverIdle) = (Stopwatch.GetTimestamp(), lease.Topology.Activity.IsNeverIdle);
            var lines = await lease.Topology.CancelOnCrashAsync(baseline.CaptureAsync, lease.Run.CancellationToken).ConfigureAwait(false);
            if (!wasNeverIdle && lease.Topology.Activity.IsNeverIdle)
            {
                Summary?.AddSlowStart(lease.TestBed.FixtureName, TimeLosses.NeverIdle, Stopwatch.GetElapsedTime(begin));
            }

            lines.ForEach(lease.Report);
            _runningInstances = [.. lease.Topology.Instances.Where(instance => instance.State == InstanceState.Running)];
            _baseline = baseline;
            await (baseline.Startup?.SetOwnerAsync(CreateStartupOwner(lease, captures: true)) ?? Task.CompletedTask).ConfigureAwait(false);
        }
    }

    /// <summary>Describes the holder of a lease as the code that may start applications.</summary>
    public static StartupOwner CreateStartupOwner(TopologyLease lease, bool captures) => new()
    {
        Test = lease.HasTest ? lease.Run.Test.DisplayName : null,
        Captures = captures,
        FastPathTimeout = lease.CleanupTimeout / 2,
        Report = lease.Report,
        OnApplicationChanged = time =>
            lease.TestBed.Summary?.AddSlowReset(lease.TestBed.FixtureName, TimeLosses.ChangingApplications, time),
        CancellationToken = lease.HasTest ? lease.Run.CancellationToken : CancellationToken.None,
    };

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

    public override async Task EndAsync(TestEnd end)
    {
        try
        {
            await RestoreAsync(end).ConfigureAwait(false);
        }
        finally
        {
            await (_baseline?.Startup?.SetOwnerAsync(null) ?? Task.CompletedTask).ConfigureAwait(false);
        }
    }

    private async Task ResetAsync(TopologyBaseline baseline, TestEnd end, CancellationToken cancellationToken)
    {
        var (begin, obstacle) = (Stopwatch.GetTimestamp(), baseline.Startup?.Obstacle);
        baseline.Startup?.OnReset();
        var report = await lease.Topology
            .CancelOnCrashAsync(token => baseline.ResetAsync(_runningInstances, lease.CleanupTimeout / 2, token), cancellationToken)
            .ConfigureAwait(false);
        Summary?.CountReset(lease.TestBed.FixtureName);
        if (report.WasSlow)
        {
            var time = Stopwatch.GetElapsedTime(begin);
            var loss = TimeLosses.Explain(report, baseline, obstacle);
            Summary?.AddSlowReset(lease.TestBed.FixtureName, loss with { Cause = lease.Topology.HideSecrets(loss.Cause) }, time);
        }

        if (report.FreshTopologyReason is { } reason)
        {
            lease.TestBed.RequestReplacement(reason);
        }

        // After the reset of a kit, the data is known to be right, so the application is one that cannot start twice.
        if (report.Crash is { } crash && baseline.Servers.OfType<CallbackBaseline>().FirstOrDefault() is { } server)
        {
            var message = $"{crash.Report.Instance} died when it was started again. The reset of {server.Instance.Name} may delete what it "
                + $"needs, such as the journal of its migrations (with Respawn, set TablesToIgnore).\n{crash.Message}";
            end.Problems.Add(new TestCleanupException(lease.Topology.Name, message, crash));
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
