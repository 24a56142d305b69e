using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Databases;
using Armadillo.Testing.ArangoDb.Shards;

namespace Armadillo.Testing.ArangoDb;

public sealed partial class ArangoCluster
{
    private static readonly TimeSpan SyncTimeout = TimeSpan.FromMinutes(2);

    /// <summary>Returns the leader and the followers of each shard, and which servers are in sync.</summary>
    /// <param name="collection">Default: all collections, also those of the system.</param>
    /// <param name="database">Default: the running test's <see cref="TestDatabase"/>, or else the fixture's database.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <exception cref="ArgumentException">The database is omitted, and only other databases have the collection.</exception>
    public async Task<IReadOnlyList<Shard>> GetShardsAsync(
        string? collection = null, string? database = null, CancellationToken cancellationToken = default)
    {
        var name = DefaultDatabase.Resolve(database);
        var all = await GetAllShardsAsync(cancellationToken).ConfigureAwait(false);
        var named = all.Where(shard => collection is null || shard.Collection == collection).ToList();
        var shards = named.FindAll(shard => shard.Database == name);
        if (database is null && shards.Count == 0 && named.Count > 0)
        {
            throw new ArgumentException(DescribeMissing(all, collection, name), nameof(collection));
        }

        return shards;
    }

    /// <summary>Waits until every shard is led by its planned leader and all its followers have all data.</summary>
    /// <remarks>
    /// <para>
    /// A write to a shard whose leader has failed needs no further wait: the coordinator sends it again to the new leader. That requires a
    /// follower in sync, so call this method before the failure. If the old leader had already replicated the write, it is applied twice or
    /// fails with a duplicate key.
    /// </para>
    /// <para>
    /// Once a server of a shard is FAILED, the wait includes its replacement, if the cluster has a server to spare.
    /// </para>
    /// <para>
    /// If a test has disturbed a cluster, the next one begins when the servers are GOOD and the replicas of all shards are in sync.
    /// </para>
    /// </remarks>
    /// <param name="collection">Default: all collections, also those of the system.</param>
    /// <param name="database">
    /// Default: the running test's <see cref="TestDatabase"/>, or else the fixture's database. Without a collection, all databases.
    /// </param>
    /// <param name="timeout">Default: 2 minutes; multiplied by the option TimeoutMultiplier.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="ArgumentException">There is no such collection or database.</exception>
    /// <exception cref="WaitTimeoutException">The shards were not in sync in time; the message lists the shards that are not.</exception>
    /// <exception cref="InstanceCrashedException">An instance crashed.</exception>
    public async Task WaitUntilInSyncAsync(
        string? collection = null, string? database = null, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        if (collection is not null || database is not null)
        {
            database = DefaultDatabase.Resolve(database);
            await GetExistingShardsAsync(collection, database, cancellationToken).ConfigureAwait(false);
        }

        await _agency.WaitForAsync(
            [AgencyPath.Plan / "Collections", AgencyPath.Current / "Collections", AgencyPath.Target, AgencyPath.Supervision / "Health"],
            $"the shards of {collection ?? "all collections"} are in sync",
            values =>
            {
                var shards = ShardParser.Parse(values![0], values[1], Servers, database, collection);
                if (shards.FirstOrDefault(new PendingFailovers(values[2], values[3], DbServers).Affect) is { } failingShard)
                {
                    return $"the supervision has yet to remove a FAILED server from {failingShard}";
                }

                return shards.Count == 0 ? "there is no such shard"
                    : shards.All(shard => shard.IsInSync) ? null
                    : string.Join("; ", shards.Where(shard => !shard.IsInSync));
            },
            timeout ?? SyncTimeout,
            cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Waits until the cluster has nothing left to do of its own: no job of the supervision is open, and all shards are in sync.</summary>
    /// <param name="timeout">Default: 2 minutes; multiplied by the option TimeoutMultiplier.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="WaitTimeoutException">The cluster was still busy; the message lists the jobs and shards.</exception>
    /// <exception cref="InstanceCrashedException">An instance crashed.</exception>
    public Task WaitUntilQuietAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default) => _agency.WaitForAsync(
        [AgencyPath.Target, AgencyPath.Plan / "Collections", AgencyPath.Current / "Collections"],
        "the cluster is quiet",
        values =>
        {
            var jobs = ClusterJob.ParseAll(values![0]).Where(job => job.State is ClusterJobState.ToDo or ClusterJobState.Pending).Select(job => job.ToString());
            var shards = ShardParser.Parse(values[1], values[2], Servers, database: null, collection: null).Where(shard => !shard.IsInSync).Select(shard => shard.ToString());
            return string.Join("; ", jobs.Concat(shards)) is { Length: > 0 } work ? work : null;
        },
        timeout ?? SyncTimeout,
        cancellationToken);

    /// <summary>
    /// Moves the leader's copy of a shard to another database server and waits until that server is the leader. The old leader gives up its copy; if the
    /// other one is a follower, they swap their parts.
    /// </summary>
    /// <param name="shard">From <see cref="GetShardsAsync"/>.</param>
    /// <param name="to">A server without a copy, or a follower, which then takes over.</param>
    /// <param name="timeout">Default: 2 minutes; multiplied by the option TimeoutMultiplier.</param>
    /// <param name="cancellationToken">Cancels the wait, not the move.</param>
    /// <exception cref="ClusterJobException">The supervision gave up on the job.</exception>
    /// <exception cref="ArangoRequestException">The coordinator refused.</exception>
    public async Task MoveShardAsync(Shard shard, ArangoServer to, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(shard);
        ValidateServer(to, ArangoRole.DbServer);
        var from = shard.Leader ?? throw new ArgumentException($"Nobody leads the shard {shard}.", nameof(shard));
        await WaitForJobAsync(await BeginShardMoveAsync(shard, from, to, cancellationToken).ConfigureAwait(false), timeout, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Begins to move one copy of a shard, that of the leader or of a follower, and does not wait for it.</summary>
    /// <param name="shard">From <see cref="GetShardsAsync"/>.</param>
    /// <param name="from">The leader or a follower.</param>
    /// <param name="to">A server without a copy, or, for the leader's, a follower.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <returns>The id of the job, for <see cref="WaitForJobAsync"/> and <see cref="CancelJobAsync"/>.</returns>
    /// <exception cref="ArangoRequestException">The coordinator refused.</exception>
    public Task<string> BeginShardMoveAsync(Shard shard, ArangoServer from, ArangoServer to, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(shard);
        ValidateServer(from, ArangoRole.DbServer);
        ValidateServer(to, ArangoRole.DbServer);
        var body = new JsonObject
        {
            ["database"] = shard.Database,
            ["collection"] = shard.Collection,
            ["shard"] = shard.Name,
            ["fromServer"] = from.Id,
            ["toServer"] = to.Id,
            ["remainsFollower"] = from == shard.Leader && shard.Followers.Contains(to),
        };
        return BeginJobAsync("moveShard", body, cancellationToken);
    }

    /// <summary>Cancels a job that moves a shard or cleans out a server and has not ended.</summary>
    /// <param name="id">The ID of the job.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <exception cref="ArangoRequestException">There is no such job, or it has ended.</exception>
    public Task CancelJobAsync(string id, CancellationToken cancellationToken = default) =>
        SendToCoordinatorAsync(HttpMethod.Post, "/_admin/cluster/cancelAgencyJob", new JsonObject { ["id"] = id }, null, cancellationToken);

    /// <summary>Passes the leadership of all shards of a database server to other servers, as before planned work on it.</summary>
    /// <param name="server">A database server.</param>
    /// <param name="timeout">Default: 2 minutes; multiplied by the option TimeoutMultiplier.</param>
    /// <param name="cancellationToken">Cancels the wait, not the job.</param>
    /// <returns>Returns the leadership to the server when disposed, at the latest after the test, unless the server is stopped by then.</returns>
    /// <exception cref="ClusterJobException">The supervision gave up on the job.</exception>
    public async Task<TemporaryChange> ResignLeadershipAsync(ArangoServer server, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ValidateServer(server, ArangoRole.DbServer);
        await WaitForSuccessorsAsync(server, timeout ?? SyncTimeout, cancellationToken).ConfigureAwait(false);
        var ledShards = (await GetAllShardsAsync(cancellationToken).ConfigureAwait(false))
            .Where(shard => shard.Leader == server && !shard.IsDistributedLikeAnother).ToList();
        return await Changes.ApplyAsync(
            $"leadership of {server.Name} resigned",
            token => RunJobAsync("resignLeadership", new JsonObject { ["server"] = server.Id, ["undoMoves"] = false }, timeout, token),
            token => ReturnLeadershipAsync(server, ledShards, token),
            cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Moves all shards of a database server to others, as before removing it.</summary>
    /// <param name="server">A database server.</param>
    /// <param name="timeout">Default: 2 minutes; multiplied by the option TimeoutMultiplier.</param>
    /// <param name="cancellationToken">Cancels the wait, not the job.</param>
    /// <returns>Allows the server to have shards again when disposed, at the latest after the test.</returns>
    /// <exception cref="ClusterJobException">The supervision gave up on the job, for example because too few servers would remain.</exception>
    public Task<TemporaryChange> CleanOutAsync(ArangoServer server, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ValidateServer(server, ArangoRole.DbServer);
        AgencyPath[] lists = [AgencyPath.Target / "CleanedServers", AgencyPath.Target / "ToBeCleanedServers"];
        return CleanOutUnlessOthersDidAsync();

        async Task<TemporaryChange> CleanOutUnlessOthersDidAsync()
        {
            // The undo would take back their decision.
            var listed = IsDeployment ? await Agency.ReadAsync(lists, cancellationToken).ConfigureAwait(false) : [];
            if (listed.OfType<JsonArray>().Any(ids => ids.Any(id => $"{id}" == server.Id)))
            {
                throw new TestSkippedException($"others have cleaned out {server.Name}, or are doing so");
            }

            return await Changes.ApplyAsync(
                $"{server.Name} cleaned out",
                token => RunJobAsync("cleanOutServer", new JsonObject { ["server"] = server.Id }, timeout, token),
                token => Agency.WriteAsync([.. lists.Select(list => list.Erase(server.Id))], null, token),
                cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Returns the jobs of the supervision, including those that have ended.</summary>
    public Task<IReadOnlyList<ClusterJob>> GetJobsAsync(CancellationToken cancellationToken = default) => _jobs.ListAsync(cancellationToken);

    /// <summary>Waits until a job is finished.</summary>
    /// <param name="id">The ID of the job.</param>
    /// <param name="timeout">Default: 2 minutes; multiplied by the option TimeoutMultiplier.</param>
    /// <param name="cancellationToken">Cancels the wait, not the job.</param>
    /// <exception cref="ClusterJobException">The job failed.</exception>
    /// <exception cref="WaitTimeoutException">The job did not finish in time.</exception>
    public Task<ClusterJob> WaitForJobAsync(string id, TimeSpan? timeout = null, CancellationToken cancellationToken = default) => _jobs.WaitAsync(id, timeout, cancellationToken);

    /// <summary>Returns the shards of all databases.</summary>
    internal async Task<IReadOnlyList<Shard>> GetAllShardsAsync(CancellationToken cancellationToken)
    {
        var values = await Agency.ReadAsync([AgencyPath.Plan / "Collections", AgencyPath.Current / "Collections"], cancellationToken)
            .ConfigureAwait(false);
        return ShardParser.Parse(values[0], values[1], Servers, database: null, collection: null);
    }

    private static string DescribeMissing(IReadOnlyList<Shard> all, string? collection, string database)
    {
        var existing = all.Where(shard => shard.Database == database).Select(shard => shard.Collection).ToList();
        if (collection is null || existing.Count == 0)
        {
            return $"There is no database '{database}'.";
        }

        return all.FirstOrDefault(shard => shard.Collection == collection) is { } other
            ? $"The collection '{collection}' is not in the database '{database}', but in '{other.Database}'. "
                + "Pass the one that you mean as the argument 'database'."
            : MissingCollection.Describe(collection, database, existing);
    }

    private async Task<List<Shard>> GetExistingShardsAsync(string? collection, string database, CancellationToken cancellationToken)
    {
        var all = await GetAllShardsAsync(cancellationToken).ConfigureAwait(false);
        var shards = all.Where(shard => shard.Database == database && (collection is null || shard.Collection == collection)).ToList();
        return shards.Count > 0 ? shards : throw new ArgumentException(DescribeMissing(all, collection, database));
    }

    private async Task<ClusterJob> RunJobAsync(string command, JsonObject body, TimeSpan? timeout, CancellationToken cancellationToken) =>
        await WaitForJobAsync(await BeginJobAsync(command, body, cancellationToken).ConfigureAwait(false), timeout, cancellationToken).ConfigureAwait(false);

    /// <remarks>The manual describes only <c>cleanOutServer</c>. Source of the others: RestAdminClusterHandler.cpp of 3.12.</remarks>
    private async Task<string> BeginJobAsync(string command, JsonObject body, CancellationToken cancellationToken)
    {
        var response = await SendToCoordinatorAsync(HttpMethod.Post, $"/_admin/cluster/{command}", body, null, cancellationToken).ConfigureAwait(false);
        return response?["id"]?.ToString() ?? throw new ArangoRequestException($"POST /_admin/cluster/{command} returned no job id: {response?.ToJsonString()}");
    }

    /// <summary>The supervision skips shards for which no follower could take over at that moment.</summary>
    private Task WaitForSuccessorsAsync(ArangoServer server, TimeSpan timeout, CancellationToken cancellationToken) => _agency.WaitForAsync(
        [AgencyPath.Plan / "Collections", AgencyPath.Current / "Collections"],
        $"every shard that {server.Name} leads has a follower in sync",
        values =>
        {
            var shardsWithoutSuccessor = ShardParser.Parse(values![0], values[1], Servers, null, null).Where(shard => shard.Leader == server && shard.Followers.Count > 0 && !shard.Followers.Any(shard.InSyncServers.Contains));
            return string.Join("; ", shardsWithoutSuccessor) is { Length: > 0 } description ? description : null;
        },
        timeout,
        cancellationToken);

    /// <summary>Shards that were dropped or moved in the meantime are left alone.</summary>
    private async Task ReturnLeadershipAsync(ArangoServer server, IReadOnlyList<Shard> ledShards, CancellationToken cancellationToken)
    {
        if (server.State != InstanceState.Running)
        {
            return;
        }

        var currentShards = await GetAllShardsAsync(cancellationToken).ConfigureAwait(false);
        await Task.WhenAll(currentShards
            .Where(shard => shard.Leader != server && shard.Followers.Contains(server) && ledShards.Any(ledShard => ledShard.Name == shard.Name))
            .Select(shard => MoveShardAsync(shard, server, null, cancellationToken))).ConfigureAwait(false);
    }
}
