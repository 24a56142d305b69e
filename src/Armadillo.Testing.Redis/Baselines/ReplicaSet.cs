using Armadillo.Testing.Redis.Protocol;
using Armadillo.Testing.Redis.Replication;

namespace Armadillo.Testing.Redis.Baselines;

/// <summary>The replicas of a primary, those of its replicas included. Their keys are reset through the primary.</summary>
internal sealed class ReplicaSet(Topology topology, Instance primary, Func<Instance, bool> needsRestart)
{
    /// <summary>After this time, restarting the replica is faster than waiting for it.</summary>
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(10);

    /// <summary>The primary of each replica at the capture.</summary>
    private readonly Dictionary<Instance, Instance> _primaries = [];

    /// <summary>What the counters of each replica showed when it last had exactly the keys of the baseline.</summary>
    private readonly Dictionary<Instance, string> _counters = [];

    private List<Instance> _replicas = [];

    public async Task CaptureAsync(CancellationToken cancellationToken)
    {
        _primaries.Clear();
        var others = topology.Instances.Where(server => server != primary && server.IsRedis() && server.State == InstanceState.Running);
        foreach (var server in others)
        {
            if ((await ReplicationState.ReadAsync(server, cancellationToken).ConfigureAwait(false)).FindPrimary(topology) is { } followed)
            {
                _primaries[server] = followed;
            }
        }

        _replicas = [.. _primaries.Keys.Where(replica => GetChain(replica).Contains(primary))];
        if (topology.Faults.Active.Count == 0)
        {
            await WaitAsync(cancellationToken).ConfigureAwait(false);
            foreach (var replica in _replicas)
            {
                await SaveAsync(replica, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Whether keys of a replica may have changed. If a test has written to it, only a rewrite of all keys undoes that.</summary>
    public async Task<bool> HaveChangedAsync(CancellationToken cancellationToken)
    {
        foreach (var replica in _replicas)
        {
            if (IsExcused(replica) || _counters.GetValueOrDefault(replica)
                != StoredKeys.GetCounters(await ReadInfoAsync(replica, cancellationToken).ConfigureAwait(false)))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Waits until the replicas have the keys of the primary.</summary>
    /// <param name="flushesAll">Whether the reset of the primary has deleted all keys, and not only those that it had.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>Why the slow path is needed; null when it is not.</returns>
    public async Task<string?> FinishResetAsync(bool flushesAll, CancellationToken cancellationToken)
    {
        // Applications start right after them.
        _replicas.FindAll(replica => replica.State != InstanceState.Running).ForEach(FirstSync.Repeat);
        try
        {
            await WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (WaitTimeoutException)
        {
            return "its replicas did not catch up";
        }

        foreach (var replica in _replicas.Where(replica => !IsExcused(replica)))
        {
            var info = await ReadInfoAsync(replica, cancellationToken).ConfigureAwait(false);
            if (!flushesAll
                && !info.KeyCounts.SequenceEqual((await ReadInfoAsync(primary, cancellationToken).ConfigureAwait(false)).KeyCounts))
            {
                return $"{replica.Name} has keys of its own";
            }

            if (_counters.GetValueOrDefault(replica) != StoredKeys.GetCounters(info))
            {
                _counters[replica] = StoredKeys.GetCounters(await SaveAsync(replica, cancellationToken).ConfigureAwait(false));
            }
        }

        return null;
    }

    private static async Task<ServerInfo> ReadInfoAsync(Instance server, CancellationToken cancellationToken)
    {
        using var connection = await RedisConnection.OpenAsync(server, cancellationToken).ConfigureAwait(false);
        return await ServerInfo.ReadAsync(connection, cancellationToken).ConfigureAwait(false);
    }

    private static async Task<ServerInfo> SaveAsync(Instance server, CancellationToken cancellationToken)
    {
        using var connection = await RedisConnection.OpenAsync(server, cancellationToken).ConfigureAwait(false);
        return await Snapshot.SaveAsync(connection, cancellationToken).ConfigureAwait(false);
    }

    private Task WaitAsync(CancellationToken cancellationToken) => _replicas.Count == 0
        ? Task.CompletedTask
        : topology.WaitAsync(CatchUp.Of(primary, _replicas, IsExcused), _timeout, cancellationToken);

    /// <summary>Such a replica has its turn when the reset has restarted it, or the replica that it follows.</summary>
    private bool IsExcused(Instance replica) => GetChain(replica).TakeWhile(server => server != primary)
        .Any(server => server.State != InstanceState.Running || needsRestart(server));

    /// <summary>Returns a replica, its primary, the primary of that, and so on. Replicas can follow each other in a circle.</summary>
    private List<Instance> GetChain(Instance replica)
    {
        List<Instance> chain = [replica];
        while (_primaries.TryGetValue(chain[^1], out var next) && !chain.Contains(next))
        {
            chain.Add(next);
        }

        return chain;
    }
}
