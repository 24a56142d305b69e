using Armadillo.Testing.Instances;
using Armadillo.Testing.Specs;

namespace Armadillo.Testing.Faults;

/// <summary>
/// Starts killed instances again. The member of a quorum does not become ready while most of its peers are killed or suspended, and a
/// test ends these faults only afterwards. So they are brought back together, once the member is seen to wait for them.
/// </summary>
/// <param name="host">The topology.</param>
/// <param name="isDown">Returns whether a fault has killed or suspended an instance.</param>
internal sealed class QuorumRestart(FaultHost host, Func<Instance, bool> isDown)
{
    /// <summary>A server that needs nobody may be idle for a moment of its start.</summary>
    private static readonly TimeSpan _shortestWait = TimeSpan.FromSeconds(1);

    /// <summary>One that waits by polling is never idle.</summary>
    private static readonly TimeSpan _longestWait = TimeSpan.FromSeconds(10);

    private readonly Dictionary<Instance, Task> _starts = [];

    public async Task StartAsync(Instance instance, CancellationToken cancellationToken)
    {
        var start = BringBackAsync(instance, cancellationToken);
        if (!await WaitsForOthersAsync(instance, start, cancellationToken).ConfigureAwait(false))
        {
            await start.ConfigureAwait(false);
            return;
        }

        var missing = FindMissing(instance);
        instance.Parts.Note($"not ready without {FaultHost.JoinNames(missing)}; their faults end too");
        await Task.WhenAll([start, .. missing.Select(other => BringBackAsync(other, cancellationToken))]).ConfigureAwait(false);
    }

    /// <summary>Resumes or starts an instance; joins a start that the healing of another fault has begun.</summary>
    private Task BringBackAsync(Instance instance, CancellationToken cancellationToken)
    {
        lock (_starts)
        {
            return _starts.TryGetValue(instance, out var start) && !start.IsCompleted
                ? start.WaitAsync(cancellationToken)
                : _starts[instance] = instance.State switch
                {
                    InstanceState.Suspended => instance.ResumeAsync(cancellationToken),
                    InstanceState.Stopped or InstanceState.Crashed => instance.StartAsync(cancellationToken),
                    _ => Task.CompletedTask,
                };
        }
    }

    private async Task<bool> WaitsForOthersAsync(Instance instance, Task start, CancellationToken cancellationToken)
    {
        if (FindMissing(instance).Count == 0)
        {
            return false;
        }

        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await Task.WhenAny(start, WaitUntilIdleAsync(waiting.Token)).ConfigureAwait(false);
        await waiting.CancelAsync().ConfigureAwait(false);
        return !start.IsCompleted && !cancellationToken.IsCancellationRequested && FindMissing(instance).Count > 0;

        async Task WaitUntilIdleAsync(CancellationToken token)
        {
            var deadlines = host.InstanceHost.Deadlines;
            await Task.Delay(deadlines.Scale(_shortestWait), TimeProvider.System, token).ConfigureAwait(false);
            await IdleWait.WaitAsync(instance, deadlines.Scale(_longestWait), token).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Returns the faulty members of the groups that the instance needs and that have no majority: its own, and those it uses.
    /// </summary>
    private List<Instance> FindMissing(Instance instance)
    {
        var faulty = host.Instances.Where(other => other != instance && other.State != InstanceState.Starting && isDown(other)).ToList();
        if (faulty.Count == 0)
        {
            return [];
        }

        var configurations = host.Instances.ToDictionary(other => other, other => new InstanceConfiguration(other.Plan));
        var dependencies = host.Spec.Instances.Where(spec => spec.Name == instance.Name)
            .SelectMany(spec => DependencyGraph.GetDependencies(host.Spec, spec)).ToHashSet(StringComparer.Ordinal);
        return
        [
            .. host.Instances.Where(other => other == instance || dependencies.Contains(other.Name))
                .Select(member => host.Instances.Where(other => other == member || ArePeers(member, other)).ToList())
                .Where(group => 2 * group.Count(member => member == instance || IsUp(member)) <= group.Count)
                .SelectMany(group => group).Intersect(faulty),
        ];

        // Specs that build their command lines in code declare no peers.
        bool ArePeers(Instance one, Instance other) => one.Plan.Spec.Peers.Contains(other.Name) || (Knows(one, other) && Knows(other, one));

        bool Knows(Instance one, Instance other) =>
            configurations[one].FindPort(other.Plan.Allocation.Ports.Concat(other.Plan.Allocation.PeerPorts)) is not null;

        static bool IsUp(Instance member) => member.State is InstanceState.Starting or InstanceState.Running;
    }
}
