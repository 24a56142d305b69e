using Armadillo.Testing.Baselines;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Events;
using Armadillo.Testing.Faults;
using Armadillo.Testing.Identity;
using Armadillo.Testing.Kits;
using Armadillo.Testing.TestBeds;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Runs;

/// <summary>Lets the next test find the servers as this one has found them: which there are, which run, which faults they have.</summary>
internal sealed class ServerState(TestBed testBed, Topology topology, LeasedTest test, StepCleanup cleanup) : RestoringStep
{
    private readonly List<InstanceStopResult> _uncleanRemovals = [];
    private int _eventCount;
    private IReadOnlyList<Instance> _instances = [];
    private IReadOnlyList<InstancePlan> _plans = [];
    private IReadOnlyList<Instance> _runningInstances = [];
    private IReadOnlyList<Fault> _faults = [];

    private TopologyBaseline Baseline => testBed.Baselines.GetActive(topology);

    private IEnumerable<ITestCleanup> Cleanups => testBed.Services.GetServices<ITestCleanup>();

    public override Task BeginAsync()
    {
        _eventCount = topology.Events.Events.Count;
        _instances = [.. topology.Instances];
        _plans = [.. _instances.Select(instance => instance.Plan)];
        _runningInstances = [.. _instances.Where(instance => instance.State == InstanceState.Running)];
        _faults = topology.Faults.Active;
        return Task.CompletedTask;
    }

    public override async Task RestoreAsync(TestEnd end)
    {
        if (testBed.IsStopping)
        {
            return;
        }

        await cleanup.RunAsync(end, "the recovery of the servers", RestoreServersAsync).ConfigureAwait(false);
        if (_uncleanRemovals.Count > 0 && cleanup.Crash is null)
        {
            // The end of the fixture reports only the servers that are still there.
            var stop = new TopologyStopResult(_uncleanRemovals, [], topology.Workspace.Directory)
            {
                KeepReason = topology.Workspace.KeepReason,
            };
            end.Problems.Add(new TopologyStopException(topology.Name, stop));
        }
    }

    private async Task RestoreServersAsync(CancellationToken cancellationToken)
    {
        // Links and suspended instances first, because nothing else could get an answer; stopped instances last, because their
        // start may need what is undone before.
        var actions = await new LinkCleanup(topology, Baseline).RunAsync(_faults, cancellationToken).ConfigureAwait(false);
        foreach (var fault in topology.Faults.Active.Except(_faults).Where(fault => fault.Applied is FullDiskFault))
        {
            await fault.Applied.HealAsync(cancellationToken).ConfigureAwait(false);
            actions.Add(fault.ToString());
        }

        foreach (var instance in topology.Instances.Except(_instances).ToList())
        {
            instance.Parts.Run?.MayLeave = true;
            await Task.WhenAll(Cleanups.Select(kit => kit.PrepareInstanceRemovalAsync(instance, cancellationToken)))
                .ConfigureAwait(false);
            var stop = await topology.RemoveInstanceAsync(instance, cancellationToken).ConfigureAwait(false);
            actions.Add($"{instance.Name} removed");
            if (!stop.IsClean && topology.Parts.Crashes.Unexpected.All(crash => crash.Instance != instance.Name))
            {
                _uncleanRemovals.Add(stop);
            }
        }

        foreach (var instance in _runningInstances.Where(instance => instance.State == InstanceState.Suspended))
        {
            await instance.ResumeAsync(cancellationToken).ConfigureAwait(false);
            actions.Add($"{instance.Name} resumed");
        }

        foreach (var kit in Cleanups)
        {
            actions.AddRange(await kit.UndoAsync(cancellationToken).ConfigureAwait(false));
        }

        // Not earlier, because a kit undoes a restart with other options.
        RequestReplacementIfChanged();
        var stoppedInstances = _runningInstances
            .Except(Baseline.GetApplications())
            .Where(instance => instance.State != InstanceState.Running && !instance.Parts.HasCompleted)
            .Where(topology.Instances.Contains)
            .ToList();
        await Task.WhenAll(stoppedInstances.Select(async instance =>
        {
            // An operation that the test has begun may still be in progress.
            await instance.StopAsync(cancellationToken).ConfigureAwait(false);
            await instance.StartAsync(cancellationToken).ConfigureAwait(false);
        })).ConfigureAwait(false);
        actions.AddRange(stoppedInstances.Select(instance => $"{instance.Name} started"));
        if (actions.Count == 0)
        {
            await WaitUntilRecoveredFromTestAsync(cancellationToken).ConfigureAwait(false);
            return;
        }

        if (!testBed.NeedsReplacement)
        {
            await WaitUntilRecoveredAsync(cancellationToken).ConfigureAwait(false);
        }

        topology.Events.Append(new Note($"cleaned up: {string.Join(", ", actions)}"));
        test.WriteLine($"cleaned up after the test: {string.Join(", ", actions)}");
    }

    private void RequestReplacementIfChanged()
    {
        foreach (var (instance, plan) in _instances.Zip(_plans))
        {
            if (!topology.Instances.Contains(instance))
            {
                testBed.RequestReplacement($"{instance.Name} was removed");
            }
            else if (!HasSameCommand(instance.Plan, plan))
            {
                testBed.RequestReplacement($"{instance.Name} runs with another executable or other options than its spec");
            }
        }
    }

    /// <summary>
    /// Waits after a test that has ended its faults itself: its servers run again, but the others may not know that yet. The test has done nothing wrong, so
    /// if that takes too long, the next one gets a fresh topology.
    /// </summary>
    private async Task WaitUntilRecoveredFromTestAsync(CancellationToken cancellationToken)
    {
        if (testBed.NeedsReplacement || !topology.Events.Events.Skip(_eventCount).Any(IsDisturbance))
        {
            return;
        }

        using var limit = Deadline.After(testBed.CleanupTimeout / 2, topology.Parts.Services.Time).CreateTokenSource(cancellationToken);
        try
        {
            await WaitUntilRecoveredAsync(limit.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is not InstanceCrashedException && !cancellationToken.IsCancellationRequested)
        {
            testBed.RequestReplacement("it has not recovered from that test");
            test.WriteLine($"has not recovered from this test; the next one gets a fresh topology: {e.Message}");
        }
    }

    private async Task WaitUntilRecoveredAsync(CancellationToken cancellationToken)
    {
        foreach (var kit in Cleanups)
        {
            await kit.WaitUntilRecoveredAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private static bool IsDisturbance(LifecycleEvent e) =>
        e is InstanceStateChanged or LinkFaultApplied or FaultChanged { Fault: FullDiskFault.Kind };

    /// <summary>A test may have restored what it changed, with a new list of the same arguments.</summary>
    private static bool HasSameCommand(InstancePlan plan, InstancePlan other) =>
        plan == other || (plan with { Arguments = other.Arguments, Environment = other.Environment } == other
            && Fingerprint.AreEqual(plan.Arguments, other.Arguments) && Fingerprint.AreEqual(plan.Environment, other.Environment));
}
