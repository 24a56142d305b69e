using System.Globalization;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Databases;
using NpgsqlTypes;

namespace Armadillo.Testing.Postgres.Replication;

/// <summary>Waits until replicas have replayed what their primary has committed.</summary>
internal static class ReplayWait
{
    /// <summary>A replica that follows is behind by a millisecond or two, and the pauses of a wait begin at 25 ms.</summary>
    private const int QuickChecks = 20;

    private static readonly TimeSpan _quickInterval = TimeSpan.FromMilliseconds(1);

    public static TimeSpan DefaultTimeout { get; } = TimeSpan.FromSeconds(30);

    /// <param name="topology">The topology.</param>
    /// <param name="primary">The primary.</param>
    /// <param name="replicas">The replicas.</param>
    /// <param name="isExcused">Whether a replica in this state need not catch up.</param>
    /// <param name="timeout">Limit for the wait.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <exception cref="WaitTimeoutException">A replica is still behind; the message says why.</exception>
    public static Task RunAsync(
        Topology topology,
        SuperuserClient primary,
        IReadOnlyList<SuperuserClient> replicas,
        Func<Instance, ReplicaStatus, bool> isExcused,
        TimeSpan timeout,
        CancellationToken cancellationToken)
    {
        if (replicas.Count == 0)
        {
            return Task.CompletedTask;
        }

        ulong? target = null;
        var quickChecks = QuickChecks;
        var names = string.Join(", ", replicas.Select(replica => replica.Server.Name));
        var description = $"{names} {(replicas.Count == 1 ? "has" : "have")} caught up with {primary.Server.Name}";
        return topology.WaitAsync(Condition.When(description, CheckAsync), timeout, cancellationToken);

        async ValueTask<(bool IsMet, string Detail)> CheckAsync(ConditionContext context, CancellationToken token)
        {
            if (target is null && primary.Server.DescribeUnavailability() is { } unavailability)
            {
                return (false, $"the position of {primary.Server.Name} is not known: {unavailability}");
            }

            // The current position of the log may lie behind asynchronous commits, or within a record. That of a commit does neither.
            target ??= (await primary.QueryAsync(
                "SELECT pg_logical_emit_message(true, 'armadillo', '')::text", row => ParsePosition(row.GetString(0)), token)
                .ConfigureAwait(false))[0];
            while (true)
            {
                var delays = await Task.WhenAll(replicas.Select(replica => DescribeDelayAsync(replica, target.Value, token)))
                    .ConfigureAwait(false);
                var detail = string.Join("; ", delays.OfType<string>());
                if (detail.Length == 0 || quickChecks-- <= 0)
                {
                    return (detail.Length == 0, detail.Length == 0 ? "nothing is left to replay" : detail);
                }

                await Task.Delay(_quickInterval, TimeProvider.System, token).ConfigureAwait(false);
            }
        }

        async Task<string?> DescribeDelayAsync(SuperuserClient replica, ulong position, CancellationToken token)
        {
            if (replica.Server.State != InstanceState.Running)
            {
                return $"{replica.Server.Name} is {replica.Server.State.ToString().ToLowerInvariant()}";
            }

            var status = await ReplicaStatus.ReadAsync(replica, token).ConfigureAwait(false);
            return isExcused(replica.Server, status) ? null : status.DescribeDelay(replica.Server.Name, position);
        }
    }

    public static ulong ParsePosition(string text) => (ulong)NpgsqlLogSequenceNumber.Parse(text);
}

/// <summary>What a replica says about its replication.</summary>
/// <param name="IsPromoted">Whether it accepts writes.</param>
/// <param name="IsPaused">Whether its replay is paused.</param>
/// <param name="IsStreaming">Whether it is connected to its primary.</param>
/// <param name="Received">The position up to which it has received the log.</param>
/// <param name="Replayed">The position up to which its queries see it.</param>
internal sealed record ReplicaStatus(bool IsPromoted, bool IsPaused, bool IsStreaming, ulong Received, ulong Replayed)
{
    private const string Query = """
        SELECT NOT pg_is_in_recovery(), CASE WHEN pg_is_in_recovery() THEN pg_is_wal_replay_paused() ELSE false END,
            EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming'),
            coalesce(pg_last_wal_receive_lsn(), '0/0')::text, coalesce(pg_last_wal_replay_lsn(), '0/0')::text
        """;

    public static async Task<ReplicaStatus> ReadAsync(SuperuserClient replica, CancellationToken cancellationToken) =>
        (await replica.QueryAsync(
            Query,
            row => new ReplicaStatus(
                row.GetBoolean(0),
                row.GetBoolean(1),
                row.GetBoolean(2),
                ReplayWait.ParsePosition(row.GetString(3)),
                ReplayWait.ParsePosition(row.GetString(4))),
            cancellationToken).ConfigureAwait(false))[0];

    /// <summary>Returns why the replica has not reached a position; null when it has.</summary>
    public string? DescribeDelay(string name, ulong position)
    {
        if (IsPromoted)
        {
            return $"{name} was promoted and follows no primary";
        }

        // Without a connection, its position may be one in a history that the primary does not share.
        if (Replayed >= position)
        {
            return IsStreaming ? null : $"{name} is not connected to its primary";
        }

        var cause = IsPaused ? "its replay is paused"
            : Received >= position ? "it has not replayed what it has received; a query on it or recovery_min_apply_delay can cause that"
            : IsStreaming ? "it is connected, but the log has not arrived; a link fault can cause that"
            : "it is not connected to its primary";
        return string.Create(CultureInfo.InvariantCulture, $"{name} is {position - Replayed} bytes of the log behind: {cause}");
    }
}
