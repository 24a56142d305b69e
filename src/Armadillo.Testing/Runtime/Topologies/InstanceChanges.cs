using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Events;
using Armadillo.Testing.Network;

namespace Armadillo.Testing.Topologies;

/// <summary>Adds instances to a running topology and removes them.</summary>
internal sealed class InstanceChanges(TopologyParts parts) : IDisposable
{
    private readonly SemaphoreSlim _lock = new(1, 1);
    private readonly Dictionary<Instance, IReadOnlyList<PortLease>> _addedLeases = [];

    public async Task<Instance> AddAsync(InstanceSpec spec, CancellationToken cancellationToken)
    {
        parts.Use.ThrowIfShared($"Adding {spec.Name}");
        using var turn = await _lock.EnterAsync(cancellationToken).ConfigureAwait(false);
        ThrowIfNotRunning();

        // What the others depended on at their start may have been removed.
        var changedSpec = parts.Plan.Spec with
        {
            Instances = [.. parts.Instances.Select(other => other.Plan.Spec with { DependsOn = [] }), spec],
            Gates = [.. parts.Plan.Spec.Gates.Select(gate => gate with { DependsOn = [] })],
            Prepare = null,
        };
        var (plan, leases) = await parts.Services.Planner.PlanAddedInstanceAsync(
            changedSpec, [.. parts.Instances.Select(other => other.Plan.Allocation)], parts.Workspace, parts.Deadlines.Within(spec.StartTimeout), cancellationToken).ConfigureAwait(false);
        var instance = parts.Add(plan);
        _addedLeases[instance] = leases;
        try
        {
            parts.Links?.Add(parts.AsLinkEndpoint(instance));
            parts.ClientLinks.OpenPlanned([instance]);
            await parts.Containers.PrepareAsync([plan], line => parts.Events.Append(new Note(line)), cancellationToken).ConfigureAwait(false);
            await parts.Disks.PrepareAsync([plan], cancellationToken).ConfigureAwait(false);
            await instance.Parts.Start.RunAsync(onLaunched: null, crashEndsWaits: false, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            parts.Workspace.Keep($"the start of {instance.Name} failed");
            await instance.Parts.Stop.KillIfRunningAsync(CancellationToken.None).ConfigureAwait(false);
            await ForgetAsync(instance).ConfigureAwait(false);
            throw;
        }

        parts.Monitors.WatchHealth(instance, static () => { });
        return instance;
    }

    public async Task<InstanceStopResult> RemoveAsync(Instance instance, CancellationToken cancellationToken)
    {
        parts.Use.ThrowIfShared($"Removing {instance.Name}");
        using var turn = await _lock.EnterAsync(cancellationToken).ConfigureAwait(false);
        ThrowIfNotRunning();
        if (!parts.Instances.Contains(instance))
        {
            throw new ArgumentException($"{instance.Name} is not in topology '{parts.Name}'. There are: {string.Join(", ", parts.Instances.Select(other => other.Name))}.", nameof(instance));
        }

        var stop = await instance.StopAsync(cancellationToken).ConfigureAwait(false);
        if (!stop.IsClean)
        {
            parts.Workspace.Keep($"unclean stop, {stop}");
        }

        await ForgetAsync(instance).ConfigureAwait(false);
        parts.Events.Append(new Note("removed") { Instance = instance.Name });
        return stop;
    }

    /// <summary>Releases the ports of all instances that were added and not removed.</summary>
    public void ReleasePorts() => Release(_addedLeases.Values.SelectMany(leases => leases));

    public void Dispose() => _lock.Dispose();

    private void ThrowIfNotRunning()
    {
        if (parts.State != TopologyState.Running)
        {
            throw new InvalidOperationException($"Topology '{parts.Name}' is {parts.State}; its servers can be added and removed while it runs.");
        }
    }

    private Task ForgetAsync(Instance instance)
    {
        parts.Instances.Remove(instance);
        parts.AnyLinks?.Remove(instance.Name);
        if (_addedLeases.Remove(instance, out var leases))
        {
            Release(leases);
        }

        // Only fixed ports: others may still send requests to the dynamic ones of the spec's servers, which must not reach another topology.
        parts.Plan.ReleasePorts(instance.Plan.Spec.Ports.Select(port => port.Number).OfType<int>());
        return Task.WhenAll(parts.Disks.ReleaseAsync(instance.Name), instance.Plan.ReleaseLeaseAsync());
    }

    private static void Release(IEnumerable<PortLease> leases)
    {
        foreach (var lease in leases)
        {
            lease.Dispose();
        }
    }
}
