using Armadillo.Testing.Events;
using Armadillo.Testing.Redis.Protocol;

namespace Armadillo.Testing.Redis.Baselines;

/// <summary>
/// Notices that Sentinel may have changed the roles, or may be about to. It would repeat the change after any reset, even after its own
/// restart, because it keeps its decisions in its configuration file.
/// </summary>
internal sealed class Sentinels(Topology topology)
{
    public const string Reason = "Sentinel may have decided on other roles, which no reset undoes";

    private int _eventCount;

    public bool AreWatching { get; private set; }

    /// <summary>Whether a server or a link was disturbed since the last look.</summary>
    public bool MayFailOver { get; private set; }

    public async Task CaptureAsync(RedisConnection connection, CancellationToken cancellationToken)
    {
        _eventCount = topology.Events.Events.Count;
        await LookAsync(connection, cancellationToken).ConfigureAwait(false);
    }

    public async Task LookAsync(RedisConnection connection, CancellationToken cancellationToken)
    {
        // One that has just started, or was cut off, is not subscribed.
        var replies = await connection.SendAsync([new Command("PUBSUB", "NUMSUB", "__sentinel__:hello")], cancellationToken)
            .ConfigureAwait(false);
        AreWatching |= replies[0].Items is [_, { Number: > 0 }] || topology.Instances.Any(IsSentinel);
        if (AreWatching)
        {
            var events = topology.Events.Events;
            MayFailOver |= events.Skip(_eventCount).Any(IsDisturbance);
            _eventCount = events.Count;
        }
    }

    private static bool IsSentinel(Instance instance) =>
        instance.Plan.Arguments.Contains("--sentinel") || instance.Plan.Program.EndsWith("-sentinel", StringComparison.Ordinal);

    /// <summary>The capture suspends servers too, but that is not recorded as a fault.</summary>
    private bool IsDisturbance(LifecycleEvent entry) => entry is LinkFaultApplied
        || (entry is FaultChanged or InstanceStateChanged { To: nameof(InstanceState.Starting) }
            && topology.Instances.Any(instance => instance.Name == entry.Instance && instance.IsRedis()));
}
