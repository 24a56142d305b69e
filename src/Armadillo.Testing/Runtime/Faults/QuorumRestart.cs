using System.Collections.Concurrent;
using Armadillo.Testing.Instances;
using Armadillo.Testing.Plans;
using Armadillo.Testing.Specs;

namespace Armadillo.Testing.Faults;

/// <summary>
/// Starts killed instances again. The member of a quorum does not become ready while most of its peers are killed or suspended, and a
/// test ends these faults only afterwards. So they are brought back together, once the member is seen to wait for them. If
/// it still waits because a partition separates it from them, that ends too.
/// </summary>
/// <param name="host">The topology.</param>
/// <param name="isDown">Returns whether a fault has killed or suspended an instance.</param>
/// <param name="findCuts">Returns the faults that cut a link between two instances.</param>
internal sealed class QuorumRestart(FaultHost host, Func<Instance, bool> isDown, Func<Instance, Instance, List<Fault>> findCuts)
{
    /// <summary>A server that needs nobody may be idle for a moment of its start.</summary>
    private static readonly TimeSpan _shortestWait = TimeSpan.FromSeconds(1);

    /// <summary>Longer, because a restart during a partition is a scenario of its own for servers that get ready alone.</summary>
    private static readonly TimeSpan _shortestWaitInPartition = TimeSpan.FromSeconds(3);

    /// <summary>An upper limit, because a server that polls for its peers never becomes idle.</summary>
    private static readonly TimeSpan _longestWait = TimeSpan.FromSeconds(10);

    private readonly Dictionary<Instance, Task> _starts = [];

    /// <summary>Sentences about faults that it has ended before the test did, which changes what the test shows.</summary>
    public ConcurrentQueue<string> EarlyEnds { get; } = new();

    public async Task StartAsync(Instance instance, CancellationToken cancellationToken)
    {
        var start = BringBackAsync(instance, cancellationToken);
        List<Task> starts = [start];
        if (await WaitForObstaclesAsync(instance, start, FindMissing, _shortestWait, cancellationToken).ConfigureAwait(false)
            is [_, ..] missing)
        {
            Report(instance, $"not ready without {FaultHost.JoinNames(missing)}; their faults end too");
            starts.AddRange(missing.Select(other => BringBackAsync(other, cancellationToken)));
        }

        var cuts = await WaitForObstaclesAsync(instance, start, FindCuts, _shortestWaitInPartition, cancellationToken)
            .ConfigureAwait(false);
        foreach (var cut in cuts)
        {
            Report(instance, $"not ready during the {cut}, which ends too");
            starts.Add(cut.HealAsync(cancellationToken));
        }

        await Task.WhenAll(starts).ConfigureAwait(false);
    }

    private void Report(Instance instance, string text)
    {
        instance.Parts.Note(text);
        EarlyEnds.Enqueue($"{instance.Name} was {text}");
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

    /// <summary>Returns what keeps an instance from getting ready, once it is seen to wait; nothing if it gets ready anyway.</summary>
    private async Task<List<T>> WaitForObstaclesAsync<T>(
        Instance instance, Task start, Func<Instance, List<T>> find, TimeSpan shortestWait, CancellationToken cancellationToken)
    {
        if (start.IsCompleted || find(instance).Count == 0)
        {
            return [];
        }

        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await Task.WhenAny(start, WaitUntilIdleAsync(waiting.Token)).ConfigureAwait(false);
        await waiting.CancelAsync().ConfigureAwait(false);
        return start.IsCompleted || cancellationToken.IsCancellationRequested ? [] : find(instance);

        async Task WaitUntilIdleAsync(CancellationToken token)
        {
            var deadlines = host.InstanceHost.Deadlines;
            await Task.Delay(deadlines.Scale(shortestWait), TimeProvider.System, token).ConfigureAwait(false);
            await IdleWait.WaitAsync(instance, deadlines.Scale(_longestWait), token).ConfigureAwait(false);
        }
    }

    /// <summary>Returns the killed and suspended instances that the instance needs.</summary>
    private List<Instance> FindMissing(Instance instance)
    {
        var faulty = host.Instances.Where(other => other != instance && other.State != InstanceState.Starting && isDown(other)).ToList();
        return faulty.Count == 0 ? [] : [.. FindGroupsWithoutMajority(instance).Intersect(faulty)];
    }

    /// <summary>Returns the faults that separate the instance from those that it needs.</summary>
    private List<Fault> FindCuts(Instance instance) => host.Instances.Any(other => findCuts(instance, other).Count > 0)
        ? [.. FindGroupsWithoutMajority(instance).SelectMany(member => findCuts(instance, member)).Distinct()]
        : [];

    /// <summary>
    /// Returns the members of the groups that the instance needs and of which it reaches no majority: its own, and those it uses.
    /// </summary>
    private List<Instance> FindGroupsWithoutMajority(Instance instance)
    {
        var configurations = host.Instances.ToDictionary(other => other, other => new InstanceConfiguration(other.Plan));
        var dependencies = host.Spec.Instances.Where(spec => spec.Name == instance.Name)
            .SelectMany(spec => DependencyGraph.GetDependencies(host.Spec, spec)).ToHashSet(StringComparer.Ordinal);
        return
        [
            .. host.Instances.Where(other => other == instance || dependencies.Contains(other.Name))
                .Select(member => host.Instances.Where(other => other == member || ArePeers(member, other)).ToList())
                .Where(group => 2 * group.Count(member => member == instance || IsReachable(member)) <= group.Count)
                .SelectMany(group => group),
        ];

        // Specs that build their command lines in code declare no peers.
        bool ArePeers(Instance one, Instance other) => one.Plan.Spec.Peers.Contains(other.Name) || (Knows(one, other) && Knows(other, one));

        bool Knows(Instance one, Instance other) =>
            configurations[one].FindPort(other.Plan.Allocation.Ports.Concat(other.Plan.Allocation.PeerPorts)) is not null;

        bool IsReachable(Instance member) =>
            member.State is InstanceState.Starting or InstanceState.Running && findCuts(instance, member).Count == 0;
    }
}
