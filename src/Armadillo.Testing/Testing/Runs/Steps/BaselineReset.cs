using System.Diagnostics;
using Armadillo.Testing.Baselines;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Events;
using Armadillo.Testing.Hints;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>Captures the baseline before the first test that has the topology to itself, and returns to it after each such test.</summary>
internal sealed class BaselineReset(TestBed testBed, Topology topology, LeasedTest test, StepCleanup cleanup) : RestoringStep
{
    private TopologyBaseline? _baseline;
    private IReadOnlyList<Instance> _runningInstances = [];
    private long _beginTimestamp;

    private TimeSummary? Summary => testBed.Summary;

    public override async Task BeginAsync()
    {
        var baseline = testBed.Baselines.GetActive(topology);
        if (baseline.IsEmpty)
        {
            return;
        }

        var cancellationToken = test.CancellationToken;
        await baseline.ConfirmAsync(cancellationToken).ConfigureAwait(false);
        await CaptureAsync(baseline, cancellationToken).ConfigureAwait(false);
        _runningInstances = [.. topology.Instances.Where(instance => instance.State == InstanceState.Running)];
        _baseline = baseline;
        _beginTimestamp = Stopwatch.GetTimestamp();
    }

    /// <summary>Captures shared data as it is now, once for each test. Every reset returns to that until the test has ended.</summary>
    public async Task CaptureSharedDataAsync(CancellationToken cancellationToken)
    {
        if (_baseline is not { KeepsData: true } baseline)
        {
            return;
        }

        baseline.KeepsData = false;
        baseline.Discard();
        try
        {
            await CaptureAsync(baseline, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            baseline.KeepsData = true;
            await baseline.CaptureAsync(CancellationToken.None).ConfigureAwait(false);
            throw;
        }
    }

    public override async Task RestoreAsync(TestEnd end)
    {
        if (_baseline is not { } baseline)
        {
            return;
        }

        if (!testBed.NeedsReplacement)
        {
            await cleanup.RunAsync(end, "the reset", token => ResetAsync(baseline, end, token)).ConfigureAwait(false);
        }
    }

    public override async Task EndAsync(TestEnd end)
    {
        if (_baseline is not { } baseline)
        {
            return;
        }

        try
        {
            await RestoreAsync(end).ConfigureAwait(false);
        }
        finally
        {
            baseline.KeepsData = testBed.SharesData;
            Summary?.CountTest(Stopwatch.GetElapsedTime(_beginTimestamp));
        }
    }

    private async Task CaptureAsync(TopologyBaseline baseline, CancellationToken cancellationToken)
    {
        var begin = Stopwatch.GetTimestamp();
        var wasNeverIdle = topology.Activity.IsNeverIdle;
        var lines = await topology.CancelOnCrashAsync(baseline.CaptureAsync, cancellationToken).ConfigureAwait(false);
        if (!wasNeverIdle && topology.Activity.IsNeverIdle)
        {
            Summary?.AddSlowStart(testBed.FixtureName, TimeLoss.NeverIdle, Stopwatch.GetElapsedTime(begin));
        }

        lines.ForEach(test.Report);
    }

    private async Task ResetAsync(TopologyBaseline baseline, TestEnd end, CancellationToken cancellationToken)
    {
        var driver = new ResetDriver(testBed, baseline, ResetOccasion.AfterTest(test.Run.Test, _runningInstances));
        var report = await driver.RunAsync(Show, cancellationToken).ConfigureAwait(false);

        // After the reset of a kit, the data is known to be right, so the application is one that cannot start twice.
        if (report.Crash is { } crash && baseline.Servers.OfType<CallbackBaseline>().FirstOrDefault() is { } server)
        {
            var message = $"{crash.Report.Instance} died when it was started again. The reset of {server.Instance.Name} may delete what it "
                + $"needs, such as the journal of its migrations (with Respawn, set TablesToIgnore).\n{crash.Message}";
            end.Problems.Add(new TestCleanupException(topology.Name, message, crash));
        }

        if (report.Differences.Count > 0)
        {
            end.Problems.Add(new ResetVerificationException(topology.Name, report.Differences));
        }
    }

    private void Show(ResetNote note)
    {
        note = note with { Text = topology.Parts.Secrets.ApplyWithNewFiles(note.Text) };
        topology.Events.Append(new Note($"cleaned up: {note.Text}"));
        test.WriteLine(note.Describe());
    }
}
