using Armadillo.Testing.Baselines;
using Armadillo.Testing.Events;
using Armadillo.Testing.Faults;

namespace Armadillo.Testing.Runs;

/// <summary>
/// Ends the link faults of a test in such a way that nothing that they or a suspension have held back reaches a server after the reset.
/// </summary>
internal sealed class LinkCleanup(Topology topology, TopologyBaseline baseline)
{
    /// <summary>Time that a server gets for a request that arrives late.</summary>
    private static readonly TimeSpan _settleTimeout = TimeSpan.FromSeconds(1);

    /// <param name="faultsToKeep">The faults that the test has found.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>What was done, for the output of the test.</returns>
    public async Task<List<string>> RunAsync(IReadOnlyCollection<Fault> faultsToKeep, CancellationToken cancellationToken)
    {
        var parts = topology.Parts;
        var faults = parts.Faults.OfTest.Select(fault => fault.Applied).OfType<AppliedLinkFault>().ToList();
        faults.FindAll(fault => !fault.IsOver).ForEach(fault => fault.SearchBypass());

        // They would repeat or continue the work of this test, and their pools may hold broken connections. A graceful stop would let them
        // do so, too. The reset starts them again.
        var disturbed = faults.SelectMany(FindDisturbed).ToHashSet();
        var stops = await KillApplicationsAsync(disturbed, "a fault of its connections", cancellationToken).ConfigureAwait(false);
        var stalled = FindStalled().Except(disturbed).ToHashSet();
        stops.AddRange(await KillApplicationsAsync(stalled, "a suspension", cancellationToken).ConfigureAwait(false));
        if (parts.Links is not { } links || (faults.Count == 0 && links.Faults.Count == 0))
        {
            return stops;
        }

        var actions = parts.Faults.DiscardLinkFaultsExcept(faultsToKeep).Select(fault => fault.ToString()).ToList();

        // The faults of the fixture go on. Instances that they delay may never be silent, so those alone are no reason to wait.
        var timeout = parts.Deadlines.Scale(_settleTimeout);
        await links.FlushRequestsOfTestsAsync(timeout, cancellationToken).ConfigureAwait(false);
        await links.WaitUntilSettledAsync(timeout, includesInstances: faults.Count > 0, cancellationToken).ConfigureAwait(false);
        if (disturbed.Count > 0)
        {
            foreach (var server in baseline.Servers)
            {
                server.ClosePooledConnections();
            }
        }

        return [.. actions, .. stops];
    }

    private async Task<List<string>> KillApplicationsAsync(HashSet<Instance> among, string reason, CancellationToken cancellationToken)
    {
        List<Instance> applications = among.Count == 0 ? [] : [.. baseline.GetApplications().Where(among.Contains)];
        await Task.WhenAll(applications.Select(application => application.Parts.Stop.KillIfRunningAsync(cancellationToken)))
            .ConfigureAwait(false);
        return applications.ConvertAll(application => $"{application.Name} stopped after {reason}");
    }

    /// <summary>Returns the instances that the test has suspended, and those that use them. Requests may have piled up there.</summary>
    private List<Instance> FindStalled()
    {
        // Reverse would copy the events of all earlier tests.
        var events = topology.Events.Events;
        var newestFirst = Enumerable.Range(1, events.Count).Select(age => events[^age]);

        // Only the suspensions of this library have a reason.
        var names = newestFirst.TakeWhile(e => e is not TestStarted)
            .Where(e => e is InstanceStateChanged { To: nameof(InstanceState.Suspended), Reason: null })
            .Select(e => e.Instance).ToHashSet();
        var suspended = topology.Instances.Where(instance => names.Contains(instance.Name)).ToList();
        return suspended.Count == 0 ? [] : [.. suspended, .. Dependents.Find(topology, suspended)];
    }

    private List<Instance> FindDisturbed(AppliedLinkFault fault)
    {
        var servers = topology.Instances.Where(instance => fault.LinkFault.HasAffected(instance.Name)).ToList();
        return fault.LinkFault.HasAffectedInstances ? [.. servers, .. Dependents.Find(topology, servers)] : servers;
    }
}
