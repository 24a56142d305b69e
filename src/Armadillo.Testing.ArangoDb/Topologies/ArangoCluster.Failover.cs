using Armadillo.Testing.ArangoDb.Shards;

namespace Armadillo.Testing.ArangoDb;

public sealed partial class ArangoCluster
{
    /// <summary>
    /// Waits until the followers of a collection are in sync, kills the leader of its first shard, and waits until followers lead all
    /// shards of the collection that this server has led. The server is started again after the test.
    /// </summary>
    /// <param name="collection">The name of a collection with a <c>replicationFactor</c> of 2 or more.</param>
    /// <param name="database">Default: the running test's <see cref="TestDatabase"/>, or else the fixture's database.</param>
    /// <param name="timeout">The limit for each wait. Default: 2 minutes; multiplied by the option TimeoutMultiplier.</param>
    /// <param name="cancellationToken">Cancels the waits.</param>
    /// <returns>The former leader, which is stopped.</returns>
    /// <exception cref="ArgumentException">There is no such collection.</exception>
    /// <exception cref="InvalidOperationException">A shard has no running follower. No server was killed.</exception>
    /// <exception cref="WaitTimeoutException">The followers were not in sync, or did not take over, in time.</exception>
    public async Task<ArangoServer> FailOverAsync(
        string collection, string? database = null, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(collection);
        database = DefaultDatabase.Resolve(database);
        (await GetExistingShardsAsync(collection, database, cancellationToken).ConfigureAwait(false)).ForEach(ThrowIfWithoutSuccessor);
        await WaitUntilInSyncAsync(collection, database, timeout, cancellationToken).ConfigureAwait(false);
        var shards = await GetExistingShardsAsync(collection, database, cancellationToken).ConfigureAwait(false);
        var leader = shards[0].Leader ?? throw new InvalidOperationException($"The shard {shards[0]} is being moved.");
        var ledShards = shards.Where(shard => shard.Leader == leader).Select(shard => shard.Name).ToHashSet();

        // The application needs its other collections too, and those of the system.
        await WaitForSuccessorsAsync(leader, timeout ?? SyncTimeout, cancellationToken).ConfigureAwait(false);
        await leader.KillAsync(cancellationToken).ConfigureAwait(false);
        await _agency.WaitForAsync(
            [AgencyPath.Plan / "Collections", AgencyPath.Current / "Collections"],
            $"followers have taken over the shards of {collection} from {leader.Name}",
            values =>
            {
                var current = ShardParser.Parse(values![0], values[1], Servers, database, collection);
                var waiting = current.Where(shard => ledShards.Contains(shard.Name) && !HasNewLeader(shard)).ToList();
                return waiting.Count == 0 ? null : string.Join("; ", waiting);
            },
            timeout ?? HealthTimeout,
            cancellationToken).ConfigureAwait(false);
        return leader;

        // The plan names the new leader before that server has taken over.
        bool HasNewLeader(Shard shard) => shard.Leader != leader && shard.InSyncServers is [var acting, ..] && acting == shard.Leader;
    }

    private static void ThrowIfWithoutSuccessor(Shard shard)
    {
        if (shard.Followers.Count == 0)
        {
            throw new InvalidOperationException(
                $"The collection '{shard.Collection}' has no follower, so it does not survive the loss of its leader. "
                + "Create it with a replicationFactor of 2 or more; ArangoDB's default is 1.");
        }

        if (!shard.Followers.Any(server => server.State == InstanceState.Running))
        {
            throw new InvalidOperationException(
                $"No follower of the collection '{shard.Collection}' can take over: {string.Join(", ", shard.Followers)}. "
                + "Restart or resume one first.");
        }
    }
}
