using System.Collections.Concurrent;
using Armadillo.Testing.Baselines;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Kits;
using Armadillo.Testing.TestBeds;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Runs;

/// <summary>
/// Makes up for the cleanup that an unexpected crash has prevented, so that a class keeps its data. It runs before the next test, when
/// the crash has been reported and its files have been collected.
/// </summary>
/// <remarks>Servers without a baseline, or with an interrupted set-up, are still replaced.</remarks>
internal sealed class CrashRecovery
{
    private readonly ConcurrentQueue<(TopologyLease Lease, CrashReport? Crash)> _interrupted = [];

    /// <summary>Returns the recovery of a test bed; null without an adapter.</summary>
    public static CrashRecovery? Of(TestBed testBed) => testBed.Services.GetService<CrashRecovery>();

    /// <summary>Returns the recovery of a test bed whose servers have crashed and are worth keeping; otherwise null.</summary>
    public static CrashRecovery? FindIfNeeded(TestBed testBed)
    {
        var recovery = testBed.CanRecover ? Of(testBed) : null;
        return recovery is not null && IsWorthwhile(testBed) ? recovery : null;
    }

    /// <summary>Remembers a lease that has ended without its cleanup.</summary>
    public void Add(TopologyLease lease) => _interrupted.Enqueue((lease, lease.Cleanup.Crash));

    /// <summary>Forgets the tests that a crash has interrupted.</summary>
    public void Forget() => _interrupted.Clear();

    /// <summary>Restarts and resets the servers, which the caller has to itself. If that fails, the topology needs a replacement.</summary>
    public async Task RunAsync(TestBed testBed, CancellationToken cancellationToken)
    {
        var crash = testBed.Topology.CrashReports.FirstUnaccepted!;
        var description = testBed.UnusableReason;
        Exception? error = null;
        testBed.BeginRecovery();
        try
        {
            await RecoverAsync(testBed, crash, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            error = e;
        }

        testBed.EndRecovery(description, error);
        cancellationToken.ThrowIfCancellationRequested();
    }

    /// <summary>Returns whether fresh servers would lack something that later tests need, and there is a baseline to return to.</summary>
    private static bool IsWorthwhile(TestBed testBed)
    {
        var data = SetUpData.Of(testBed);
        var isNeeded = !testBed.CanBeReplaced || data.IsNeededOn(testBed.Topology);
        return isNeeded && !testBed.SharesData && data.HasAllBaselines(testBed.Topology);
    }

    private async Task RecoverAsync(TestBed testBed, CrashReport crash, CancellationToken cancellationToken)
    {
        LibraryWork.Enter();
        var data = SetUpData.Of(testBed);
        var baseline = data.Store.GetActive(testBed.Topology);
        var leases = _interrupted.Where(entry => entry.Crash == crash).Select(entry => entry.Lease).ToList();
        Forget();
        await baseline.Reset.StartInterruptedServersAsync(cancellationToken).ConfigureAwait(false);
        if (leases is [{ IsShared: false } lease] && lease.Steps.HaveAllBegun)
        {
            // They would repeat the interrupted work during the reset, which starts them again.
            await Task.WhenAll(baseline.GetApplications().Select(instance => instance.Parts.Stop.KillIfRunningAsync(cancellationToken)))
                .ConfigureAwait(false);
            await lease.ResumeCleanupAsync(new RecoveryRun(lease.Test.Run.Test, data, cancellationToken)).ConfigureAwait(false);
            return;
        }

        await RestartAsync(testBed, baseline, cancellationToken).ConfigureAwait(false);
        await Task.WhenAll(leases.Select(other => other.Steps.Resources.ReleaseAsync(TestOutcome.Failed)))
            .WaitAsync(testBed.CleanupTimeout, testBed.Topology.Parts.Services.Time, cancellationToken).ConfigureAwait(false);
        await data.RestoreActiveAsync(testBed, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Restarts what has crashed between two tests, or under tests that could not disturb the servers in any other way.</summary>
    private static async Task RestartAsync(TestBed testBed, TopologyBaseline baseline, CancellationToken cancellationToken)
    {
        var topology = testBed.Topology;
        var crashed = topology.Parts.Crashes.Unexpected.Select(report => report.Instance).ToHashSet();
        var stopped = topology.Instances.Where(instance => crashed.Contains(instance.Name) && !instance.Parts.HasProcess).ToList();
        var applications = stopped.Intersect(baseline.GetApplications()).ToList();
        await Task.WhenAll(stopped.Except(applications).Select(StartAsync)).ConfigureAwait(false);
        await Task.WhenAll(applications.Select(StartAsync)).ConfigureAwait(false);
        foreach (var cleanup in testBed.Services.GetServices<ITestCleanup>())
        {
            await cleanup.WaitUntilRecoveredAsync(cancellationToken).ConfigureAwait(false);
        }

        SetUpData.Of(testBed).AddNotes(stopped.ConvertAll(instance => $"{instance.Name} was restarted after its crash"));

        Task StartAsync(Instance instance) => instance.StartAsync(cancellationToken);
    }

    /// <summary>Stands for a test that has ended. Its cleanup is noted in the output of the next test.</summary>
    private sealed class RecoveryRun(TestIdentity test, SetUpData data, CancellationToken cancellationToken) : ITestRun
    {
        public TestIdentity Test => test;

        public CancellationToken CancellationToken => cancellationToken;

        public void WriteOutput(string text) => data.AddNotes([$"after the crash in {test.DisplayName}: {text}"]);

        public void Attach(string name, string path) => WriteOutput($"{name}: {path}");
    }
}
