using Armadillo.Testing.Chaos.Nemeses;

namespace Armadillo.Testing.Chaos;

/// <content>The failover of servers that elect no leader themselves.</content>
public sealed partial class Nemesis
{
    /// <summary>
    /// Replaces the leader of servers that do not elect one themselves, such as a primary with its replicas. The fault takes effect if
    /// another server leads afterwards.
    /// </summary>
    /// <param name="failOverAsync">
    /// Performs the failover and returns a handle that undoes it, for example a kit's <c>FailOverAsync</c>.
    /// </param>
    /// <param name="partitionFor">
    /// How long the leader is cut off from the other servers before the failover, so that it can acknowledge writes that no other server
    /// has. This requires <c>[AllowLinkFaults]</c> and only one group of servers with a leader. At most a day. Default: no partition.
    /// </param>
    /// <remarks>
    /// With replicas of PostgreSQL, pass <c>PostgresServer.FailOverAsync</c>. When the fault ends, the original primary takes over the
    /// promoted replica's data. <c>partitionFor</c> first cuts the primary off from the other servers, which exposes the commits that
    /// asynchronous replication loses. Connect with <c>MultiHostConnectionString</c> and <c>Target Session Attributes=primary</c>. No
    /// replica follows the promoted one during the fault. Servers in containers are not supported.
    /// </remarks>
    /// <example>
    /// <code>
    /// Task SurviveFailoversAsync(PostgresServer server, Workload workload) =&gt; Chaos.On(server.Topology)
    ///     .With(Nemesis.Failover(server.FailOverAsync, partitionFor: TimeSpan.FromSeconds(1)))
    ///     .Run(workload)
    ///     .CheckAsync(TimeSpan.FromSeconds(30));
    /// </code>
    /// </example>
    public static Nemesis Failover(Func<CancellationToken, Task<IAsyncDisposable>> failOverAsync, TimeSpan partitionFor = default)
    {
        ArgumentNullException.ThrowIfNull(failOverAsync);
        ArgumentOutOfRangeException.ThrowIfLessThan(partitionFor, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(partitionFor, TimeSpan.FromDays(1));
        var failover = new Nemesis(
            "failover", Target.Leader.Validate, (disruption, token) => FailOverAsync(disruption, failOverAsync, token));
        if (partitionFor == TimeSpan.Zero)
        {
            return failover;
        }

        var wait = new Nemesis("a wait", RequireOneLeader, (_, token) => Task.Delay(partitionFor, TimeProvider.System, token));
        return Together(Partition(Target.Leader), wait, failover);
    }

    private static void RequireOneLeader(ServerPool pool)
    {
        if (pool.LeaderGroups.Count() > 1)
        {
            throw new InvalidOperationException(
                $"A partition before a failover needs exactly one group of servers with a leader. {pool.Describe()}.");
        }
    }

    private static async Task FailOverAsync(
        Disruption disruption, Func<CancellationToken, Task<IAsyncDisposable>> failOverAsync, CancellationToken cancellationToken)
    {
        var pool = disruption.Pool;
        var before = await FindLeadersAsync().ConfigureAwait(false);
        var effect = new FaultEffect(false, $"The leader was still {ServerPool.JoinNames(before)} afterwards.");
        await disruption.ApplyAsync(before is [var only] ? $"failover from {only.Name}" : "failover", [disruption], async _ =>
        {
            var undo = await pool.CallAsync("The failover", failOverAsync, cancellationToken).ConfigureAwait(false);
            return () => pool.CallAsync("The end of the failover", _ => UndoAsync(undo), CancellationToken.None);
        }).ConfigureAwait(false);

        var replaced = before.Except(await FindLeadersAsync().ConfigureAwait(false)).ToList();
        disruption.Victims.UnionWith(replaced);
        if (replaced.Count > 0)
        {
            effect = FaultEffect.Occurred;
        }

        Task<Instance[]> FindLeadersAsync() =>
            Task.WhenAll(pool.LeaderGroups.Select(group => pool.WaitForLeaderAsync(group, cancellationToken)));

        async Task<FaultEffect> UndoAsync(IAsyncDisposable undo)
        {
            await undo.DisposeAsync().ConfigureAwait(false);
            return effect;
        }
    }
}
