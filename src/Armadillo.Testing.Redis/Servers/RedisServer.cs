using Armadillo.Testing.Kits;
using Armadillo.Testing.Recordings;
using Armadillo.Testing.Redis.Existing;
using Armadillo.Testing.Redis.Protocol;
using Armadillo.Testing.Redis.Replication;

namespace Armadillo.Testing.Redis;

/// <summary>A running Redis server. The server is reset to its baseline after each test that asks for it.</summary>
/// <remarks>
/// <para>
/// A subscriber to keyspace notifications sees a <c>restore</c> event for each key that the reset writes, even if the test has not touched
/// it. Keys that the reset removes cause a <c>del</c> event, or none if it uses <c>FLUSHALL</c>.
/// </para>
/// <para>
/// The reset saves the baseline again if the test has replaced the snapshot, if the baseline has keys that expire, and otherwise every 30
/// s. A server that is killed therefore never comes back with the keys of an earlier test.
/// </para>
/// <para>
/// From 1,000 keys in the baseline, the fast path restores only the keys that were written, the streams, and the keys that expire. Two
/// connections stay open to track those writes. After commands such as <c>FLUSHALL</c>, with replicas, before Redis 7 and on an existing
/// server, all keys are written again.
/// </para>
/// <para>
/// After a test, a blocking command of a test, such as <c>BLPOP</c>, returns as after its timeout, unless an application runs in the test
/// process.
/// </para>
/// </remarks>
[ExclusiveAccess]
public sealed class RedisServer : IRecordableResource
{
    private const string ListKeys = """
        local lines = {}
        for _, key in ipairs(redis.call('SCAN', 0, 'COUNT', 200)[2]) do
            lines[#lines + 1] = redis.call('TYPE', key).ok .. ' ' .. key .. ' (expires in ' .. redis.call('TTL', key) .. ' s)'
        end
        return lines
        """;

    private static readonly TimeSpan _catchUpTimeout = TimeSpan.FromSeconds(30);

    private readonly Func<IReadOnlyList<RedisServer>> _getServers;
    private (RedisServer Successor, object? Run)? _failover;

    internal RedisServer(Topology topology, Instance instance, ResetExclusions exclusions, Func<IReadOnlyList<RedisServer>> getServers)
    {
        _getServers = getServers;
        Topology = topology;
        Instance = instance;
        Exclusions = exclusions;
        Writes = new WriteTracker(instance);
    }

    /// <summary>The server's instance, which a test can kill, suspend and restart, and whose log it can read.</summary>
    public Instance Instance { get; }

    IReadOnlyList<Instance> IRecordableResource.RecordedServers => [Instance];

    /// <summary>The connection string for StackExchange.Redis.</summary>
    public string ConnectionString => Instance.Access["connectionString"];

    internal Topology Topology { get; }

    internal ResetExclusions Exclusions { get; }

    /// <summary>Tells the reset of a large baseline which keys have changed.</summary>
    internal WriteTracker Writes { get; }

    /// <summary>All Redis servers of the topology, this one included.</summary>
    internal IReadOnlyList<RedisServer> Servers => _getServers();

    /// <summary>The server behind its connection string: after a failover its successor, until it is restarted.</summary>
    internal RedisServer CurrentPrimary => _failover is var (successor, run) && run == Instance.GetLastRun() ? successor : this;

    /// <summary>Whether the reset is going to restart it, so that its primary does not have to wait for it.</summary>
    internal bool NeedsRestart { get; set; }

    /// <summary>The database that it may use on an existing server; null when this library has started the server.</summary>
    internal RedisLease? Lease => Instance.Plan.Lease as RedisLease;

    /// <summary>The number of the database that the connection string selects.</summary>
    internal int MainDatabase => Lease?.Database.Number ?? 0;

    /// <summary>Runs a command, for example <c>ExecuteAsync("SET", "key", "value")</c>.</summary>
    /// <param name="command">The command and its arguments.</param>
    /// <returns>The reply as text, a list line by line, or <see langword="null"/> when there is none.</returns>
    /// <exception cref="InvalidOperationException">Redis rejected the command. The message contains its error.</exception>
    public Task<string?> ExecuteAsync(params IReadOnlyList<string> command) =>
        ExecuteAsync(MainDatabase, command, CancellationToken.None);

    /// <summary>Waits until this replica has applied everything that its current primary had done before the call.</summary>
    /// <param name="timeout">The timeout. Default: 30 s; multiplied by the option TimeoutMultiplier.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="WaitTimeoutException">The replica is still behind; the message says how far and why.</exception>
    /// <exception cref="InvalidOperationException">The server is not a running replica of a server in the topology.</exception>
    public async Task WaitForCatchUpAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        var state = await ReadReplicaStateAsync(cancellationToken).ConfigureAwait(false);
        var primary = state.FindPrimary(Topology)
            ?? throw new InvalidOperationException($"{Instance.Name} is {state.Role}, which is no server of '{Topology.Name}'.");
        await Topology.WaitAsync(CatchUp.Of(primary, [Instance], static _ => false), timeout ?? _catchUpTimeout, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>
    /// Promotes this replica, so that it accepts writes. The primary keeps running and the other replicas keep following it, so kill or
    /// isolate the primary first for a failover.
    /// </summary>
    /// <exception cref="InvalidOperationException">The server is not a running replica.</exception>
    public async Task PromoteAsync(CancellationToken cancellationToken = default)
    {
        await ReadReplicaStateAsync(cancellationToken).ConfigureAwait(false);
        Topology.ThrowIfTestShares($"Promoting {Instance.Name}");
        await ExecuteAsync(0, ["REPLICAOF", "NO", "ONE"], cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Promotes a replica, and makes the unchanged connection strings of this primary lead to it until the test ends, as a managed cache
    /// does. That includes applications and the other replicas. It requires <c>[AllowLinkFaults]</c> on the fixture.
    /// </summary>
    /// <remarks>
    /// The replica catches up first, unless the test has disturbed its link or stopped the primary. The other methods of this object still
    /// act on the old primary.
    /// <para>
    /// It needs links. With <c>keepConnections</c>, writes on the old connections fail with <c>READONLY</c>. The replica catches up first,
    /// unless a fault covers its link. Writes that arrive during the call can be lost, as in production. To lose earlier ones, isolate the
    /// replica beforehand. For a longer outage, kill the primary yourself and fail over later.
    /// </para>
    /// <para>
    /// Connection faults and failure points follow the address, so keep applying them to the old primary. Its kill ends the points without
    /// <c>AcrossRestarts()</c>. A further kill or a suspension needs the promoted replica, and <c>Fail.Crash</c> is refused.
    /// </para>
    /// </remarks>
    /// <param name="keepConnections">
    /// Whether open connections stay on the old primary, which becomes a replica and refuses their writes with <c>READONLY</c>. By default,
    /// the old primary is killed, and its connections break.
    /// </param>
    /// <param name="cancellationToken">Cancels the call before the promotion.</param>
    /// <returns>The promoted replica.</returns>
    /// <exception cref="InvalidOperationException">
    /// There are no links, no replica with the same password is running, or the address has moved already.
    /// </exception>
    public async Task<RedisServer> FailOverBehindAddressAsync(bool keepConnections = false, CancellationToken cancellationToken = default)
    {
        var successor = await new AddressFailover(this, keepConnections).RunAsync(cancellationToken).ConfigureAwait(false);
        _failover = (successor, Instance.GetLastRun());
        return successor;
    }

    internal async Task<string?> ExecuteAsync(int database, IReadOnlyList<string> command, CancellationToken cancellationToken)
    {
        using var connection = await RedisConnection.OpenAsync(Instance, cancellationToken).ConfigureAwait(false);
        await connection.ExecuteAsync(new Command("SELECT", database), cancellationToken).ConfigureAwait(false);
        return (await connection.ExecuteAsync(new Command(command), cancellationToken).ConfigureAwait(false)).Text;
    }

    /// <summary>Connects around the proxy of an existing server, which would take the kit's own scripts for writes of the tests.</summary>
    internal Task<RedisConnection> OpenForReadingAsync(CancellationToken cancellationToken) => Lease is { } lease
        ? RedisConnection.OpenAsync(lease.Server, cancellationToken)
        : RedisConnection.OpenAsync(Instance, cancellationToken);

    internal async Task<IReadOnlyList<string>> DescribeKeysAsync(CancellationToken cancellationToken)
    {
        if (Lease is { } lease)
        {
            return await lease.DescribeKeysAsync(cancellationToken).ConfigureAwait(false);
        }

        using var connection = await RedisConnection.OpenAsync(Instance, cancellationToken).ConfigureAwait(false);
        var lines = new List<string>();
        foreach (var (number, summary) in (await ServerInfo.ReadAsync(connection, cancellationToken).ConfigureAwait(false)).Databases)
        {
            await connection.ExecuteAsync(new Command("SELECT", number), cancellationToken).ConfigureAwait(false);
            var keys = await connection.ExecuteAsync(new Command("EVAL", ListKeys, 0), cancellationToken).ConfigureAwait(false);
            lines.AddRange([$"database {number}: {summary}", .. keys.Items!.Select(key => key.Text!)]);
        }

        return lines;
    }

    private async Task<ReplicationState> ReadReplicaStateAsync(CancellationToken cancellationToken)
    {
        if (Instance.State != InstanceState.Running)
        {
            throw new InvalidOperationException($"{Instance.Name} is {Instance.State.ToString().ToLowerInvariant()}; it must be running.");
        }

        var state = await ReplicationState.ReadAsync(Instance, cancellationToken).ConfigureAwait(false);
        return state.IsReplica ? state : throw new InvalidOperationException($"{Instance.Name} is a primary, not a replica.");
    }
}
