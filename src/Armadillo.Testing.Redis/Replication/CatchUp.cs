using System.Globalization;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Redis.Replication;

/// <summary>The condition that replicas have applied everything that their primary had done at its first check.</summary>
internal static class CatchUp
{
    /// <summary>A replica that follows is behind by less than a millisecond, and the pauses of a wait begin at 25 ms.</summary>
    private const int QuickChecks = 10;

    private static readonly TimeSpan _quickInterval = TimeSpan.FromMilliseconds(1);

    /// <param name="primary">The server that they follow, directly or through other replicas.</param>
    /// <param name="replicas">The replicas.</param>
    /// <param name="isExcused">Whether a replica need not catch up; asked before each check.</param>
    public static Condition Of(Instance primary, IReadOnlyList<Instance> replicas, Func<Instance, bool> isExcused)
    {
        ReplicationState? target = null;
        var quickChecks = QuickChecks;
        var names = string.Join(", ", replicas.Select(replica => replica.Name));
        return Condition.When($"{names} {(replicas.Count == 1 ? "has" : "have")} caught up with {primary.Name}", CheckAsync);

        async ValueTask<(bool IsMet, string Detail)> CheckAsync(ConditionContext context, CancellationToken cancellationToken)
        {
            if (primary.DescribeUnavailability() is { } unavailability)
            {
                return (false, $"the position of {primary.Name} is not known: {unavailability}");
            }

            // A primary begins a new history when it starts, and when its first replica connects.
            var current = await ReplicationState.ReadAsync(primary, cancellationToken).ConfigureAwait(false);
            var position = target = target?.History == current.History ? target! : current;
            while (true)
            {
                var delays = await Task.WhenAll(replicas.Where(replica => !isExcused(replica))
                    .Select(replica => DescribeDelayAsync(replica, position, cancellationToken))).ConfigureAwait(false);
                var detail = string.Join("; ", delays.OfType<string>());
                if (detail.Length == 0 || quickChecks-- <= 0)
                {
                    return (detail.Length == 0, detail.Length == 0 ? "nothing is left to apply" : detail);
                }

                await Task.Delay(_quickInterval, TimeProvider.System, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private static async Task<string?> DescribeDelayAsync(Instance replica, ReplicationState target, CancellationToken cancellationToken)
    {
        if (replica.State != InstanceState.Running)
        {
            return $"{replica.Name} is {replica.State.ToString().ToLowerInvariant()}";
        }

        var state = await ReplicationState.ReadAsync(replica, cancellationToken).ConfigureAwait(false);
        var bytes = (target.Offset - state.Offset).ToString(CultureInfo.InvariantCulture);
        return !state.IsConnected ? $"{replica.Name} is behind: {state.Obstacle}"
            : state.History != target.History ? $"{replica.Name} still has the data of an earlier primary"
            : state.Offset < target.Offset ? $"{replica.Name} is {bytes} bytes behind, although connected; a link fault can cause that"
            : null;
    }
}
