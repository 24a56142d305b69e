using System.Collections;
using System.Globalization;
using System.Runtime.CompilerServices;

namespace Armadillo.Testing.Topologies;

/// <summary>The waits of a topology that return what they have waited for.</summary>
internal static class ValueWaits
{
    private const int MaxValueLength = 200;
    private const int MaxItems = 20;

    private static readonly TimeSpan _defaultTimeout = TimeSpan.FromSeconds(60);

    public static async Task<T> WaitAsync<T>(
        Topology topology,
        string description,
        Func<CancellationToken, Task<T>> probe,
        Func<T, bool> until,
        TimeSpan? timeout,
        CancellationToken cancellationToken)
    {
        // In a box, because a probe that was abandoned may still return while the result is read.
        StrongBox<T>? result = null;
        var condition = Condition.When(description, async (_, token) =>
        {
            var value = await probe(token).ConfigureAwait(false);
            var isMet = until(value);
            if (isMet)
            {
                Volatile.Write(ref result, new StrongBox<T>(value));
            }

            // Secrets are hidden before the text is shortened, which could leave half of one.
            return (isMet, $"the value was {SimpleProbe.Excerpt(topology.Parts.Secrets.Apply(Format(value)), MaxValueLength)}");
        });
        await topology.WaitAsync(condition, timeout ?? _defaultTimeout, cancellationToken).ConfigureAwait(false);
        return Volatile.Read(ref result)!.Value!;
    }

    public static async Task<Instance> WaitForLeaderAsync(
        Topology topology, IEnumerable<Instance>? among, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        IReadOnlyList<Instance> candidates = among is null ? GetOnlyGroup(topology) : [.. among.Distinct()];
        if (candidates.Count == 0)
        {
            throw new ArgumentException("There is no instance that could lead.", nameof(among));
        }

        foreach (var candidate in candidates)
        {
            ThrowIfNoCandidate(topology, candidate, nameof(among));
        }

        var names = string.Join(", ", candidates.Select(instance => instance.Name));
        var condition = new LeaderCondition($"exactly one of {names} leads", candidates, static leaders => leaders.Count == 1);
        await topology.WaitAsync(condition, timeout ?? _defaultTimeout, cancellationToken).ConfigureAwait(false);
        return condition.Leaders[0];
    }

    public static Task<Instance> WaitForNewLeaderAsync(
        Topology topology, Instance previous, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        // It may have been removed from the topology, which is one way to lose a leader.
        ThrowIfWithoutCondition(previous, nameof(previous));
        var others = topology.Instances
            .Where(other => (other.Plan.Spec.LeaderGroup ?? other.Role) == (previous.Plan.Spec.LeaderGroup ?? previous.Role))
            .Where(other => other.Name != previous.Name && other.Plan.Spec.Leader is not null);
        return others.Any() ? WaitForLeaderAsync(topology, others, timeout, cancellationToken) : throw new ArgumentException(
            $"No other instance with the role '{previous.Role}' has a leader condition. Give the servers that can replace "
            + $"{previous.Name} the same {nameof(ServerSpec.Role)}.",
            nameof(previous));
    }

    private static IReadOnlyList<Instance> GetOnlyGroup(Topology topology) => LeaderCondition.FindGroups(topology.Instances) switch
    {
        [var group] => group,

        // A database with replicas beside a cluster does not make it ambiguous whose election is meant.
        var groups when groups.Where(group => group[0].Plan.Spec.LeaderGroup is null).ToList() is [var group] => group,
        [] => throw new InvalidOperationException(
            $"No instance of topology '{topology.Name}' has a leader condition. Set {nameof(ServerSpec.Leader)} in the spec."),
        var groups => throw new InvalidOperationException(
            $"Each of these roles has a leader of its own: {string.Join(", ", groups.Select(group => group[0].Role))}. Choose one, as in "
            + $"WaitForLeaderAsync(topology.GetInstancesByRole(\"{groups[0][0].Role}\")), or give the servers of one cluster the same "
            + $"{nameof(ServerSpec.Role)}."),
    };

    private static void ThrowIfNoCandidate(Topology topology, Instance instance, string parameter)
    {
        if (!topology.Instances.Contains(instance))
        {
            throw new ArgumentException($"{instance.Name} belongs to another topology than '{topology.Name}', or was removed.", parameter);
        }

        ThrowIfWithoutCondition(instance, parameter);
    }

    private static void ThrowIfWithoutCondition(Instance instance, string parameter)
    {
        if (instance.Plan.Spec.Leader is null)
        {
            throw new ArgumentException(
                $"{instance.Name} has no leader condition. Set {nameof(ServerSpec.Leader)} in its spec.", parameter);
        }
    }

    private static string Format(object? value) => value switch
    {
        null => "null",
        string text => $"\"{text}\"",
        ICollection items => $"[{string.Join(", ", items.Cast<object?>().Take(MaxItems))}{(items.Count > MaxItems ? ", ..." : "")}]",
        IFormattable formattable => formattable.ToString(null, CultureInfo.InvariantCulture),

        // Not Convert.ToString, because some types implement IConvertible only to throw.
        _ => value.ToString() ?? "",
    };
}
