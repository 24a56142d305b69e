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
            await (baseline.Startup?.PrepareTestAsync(lease.CleanupTimeout / 2, lease.Run.CancellationToken) ?? Task.CompletedTask)
                .ConfigureAwait(false);
            var (begin, wasNeverIdle) = (Stopwatch.GetTimestamp(), lease.Topology.Activity.IsNeverIdle);
            var lines = await lease.Topology.CancelOnCrashAsync(baseline.CaptureAsync, lease.Run.CancellationToken).ConfigureAwait(false);
            if (!wasNeverIdle && lease.Topology.Activity.IsNeverIdle)
            {
                Summary?.AddSlowStart(lease.TestBed.FixtureName, TimeLosses.NeverIdle, Stopwatch.GetElapsedTime(begin));
            }

            lines.ForEach(lease.Report);
            _runningInstances = [.. lease.Topology.Instances.Where(instance => instance.State == InstanceState.Running)];
            _baseline = baseline;
            await (baseline.Startup?.SetOwnerAsync(CreateStartupOwner()) ?? Task.CompletedTask).ConfigureAwait(false);
        }
    }

    public override Task ExamineAsync(TestEnd end)
    {
        if (end.Outcome != TestOutcome.Failed)
        {
            return Task.CompletedTask;
        }

        if (_baseline?.ApplicationWarning is { } warning)
        {
            lease.Run.WriteOutput(lease.Topology.HideSecrets($"[{lease.Topology.Name}] possible cause, from an earlier reset: {warning}"));
        }

        if (_baseline?.StartupWarning is { } startupWarning)
        {
            lease.Run.WriteOutput($"[{lease.Topology.Name}] possible cause: {startupWarning}");
        }

        return Task.CompletedTask;
    }

    public override async Task RestoreAsync(TestEnd end)
    {
        if (!lease.HasTest)
        {
            // Without an adapter, only the reset shows that a test has ended.
            await EndStartupsAsync(end).ConfigureAwait(false);
        }

        await (_baseline?.Startup?.PrepareResetAsync() ?? Task.CompletedTask).ConfigureAwait(false);
        if (_baseline is { } baseline && !lease.TestBed.NeedsReplacement)
        {
            await lease.CleanUpAsync(end, "the reset", token => ResetAsync(baseline, end, token)).ConfigureAwait(false);
        }
    }

    public override async Task EndAsync(TestEnd end)
    {
        try
        {
            if (_baseline is { HasApplication: true } baseline && lease.HostSearch is { } search)
            {
                baseline.AddSharedHosts(search);
            }

            await EndStartupsAsync(end).ConfigureAwait(false);
            await RestoreAsync(end).ConfigureAwait(false);
        }
        finally
        {
            await (_baseline?.Startup?.SetOwnerAsync(null) ?? Task.CompletedTask).ConfigureAwait(false);
        }
    }

    private StartupOwner CreateStartupOwner() => new()
    {
        Test = lease.HasTest ? lease.Run.Test.DisplayName : null,
        Search = lease.HostSearch,
        Report = lease.Report,
        CancellationToken = lease.HasTest ? lease.Run.CancellationToken : CancellationToken.None,
    };

    private async Task EndStartupsAsync(TestEnd end)
    {
        var hasFailed = end is { Outcome: TestOutcome.Failed, Failure: not null };
        if (_baseline?.Startup is { } startup && await startup.EndTestAsync(hasFailed).ConfigureAwait(false) is { } refusal)
        {
            end.Problems.Add(refusal);
        }
    }

    private async Task ResetAsync(TopologyBaseline baseline, TestEnd end, CancellationToken cancellationToken)
    {
        var begin = Stopwatch.GetTimestamp();
        var report = await lease.Topology
            .CancelOnCrashAsync(token => baseline.ResetAsync(_runningInstances, lease.CleanupTimeout / 2, token), cancellationToken)
            .ConfigureAwait(false);
        Summary?.CountReset(lease.TestBed.FixtureName);
        if (report.WasSlow)
        {
            var time = Stopwatch.GetElapsedTime(begin);
            var loss = TimeLosses.Explain(report, baseline);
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
