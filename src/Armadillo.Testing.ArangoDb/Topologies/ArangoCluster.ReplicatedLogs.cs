using System.Globalization;
using System.Text.Json.Nodes;

namespace Armadillo.Testing.ArangoDb;

public sealed partial class ArangoCluster
{
    /// <summary>Creates a replicated log and waits until it is ready. Mark the test with <see cref="RequiresReplicatedLogsAttribute"/>.</summary>
    /// <param name="database">
    /// A database with replication version 2. Default: the running test's <see cref="TestDatabase"/>, or else the fixture's database.
    /// </param>
    /// <param name="participants">Default: three database servers, or as many as there are.</param>
    /// <param name="writeConcern">Number of participants that must have an entry before it is committed. Default: 2.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <exception cref="ArgumentException">The database does not exist.</exception>
    public async Task<ReplicatedLog> CreateReplicatedLogAsync(
        string? database = null,
        IReadOnlyList<ArangoServer>? participants = null,
        int writeConcern = 2,
        CancellationToken cancellationToken = default)
    {
        database = DefaultDatabase.Resolve(database);
        if (await Agency.ReadAsync(AgencyPath.Plan / "Databases" / database, cancellationToken).ConfigureAwait(false) is null)
        {
            throw new ArgumentException(
                $"There is no database '{database}'. Create it first, or pass the name of a {nameof(TestDatabase)}.", nameof(database));
        }

        var id = await Agency.ReserveIdsAsync(1, cancellationToken).ConfigureAwait(false);
        var log = new ReplicatedLog(database, id.ToString(CultureInfo.InvariantCulture), _agency, _jobs, Servers);
        await log.CreateAsync(participants ?? [.. DbServers.Take(3)], writeConcern, cancellationToken).ConfigureAwait(false);
        return log;
    }

    /// <summary>Returns the replicated logs that store the shards of a collection.</summary>
    /// <param name="collection">Name of a collection.</param>
    /// <param name="database">
    /// A database with replication version 2. Default: the running test's <see cref="TestDatabase"/>, or else the fixture's database.
    /// </param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <returns>The log of each shard, by the shard's name.</returns>
    public async Task<IReadOnlyDictionary<string, ReplicatedLog>> GetReplicatedLogsAsync(
        string collection, string? database = null, CancellationToken cancellationToken = default)
    {
        database = DefaultDatabase.Resolve(database);
        var plan = await Agency.ReadAsync(AgencyPath.Plan, cancellationToken).ConfigureAwait(false);
        var plannedCollection = (plan?["Collections"]?[database] as JsonObject ?? []).Select(c => c.Value).FirstOrDefault(c => c?["name"]?.ToString() == collection)
            ?? throw new ArgumentException($"There is no collection '{collection}' in the database '{database}'.", nameof(collection));
        var sheaves = plan!["CollectionGroups"]?[database]?[plannedCollection["groupId"]?.ToString() ?? ""]?["shardSheaves"];
        var logs = new Dictionary<string, ReplicatedLog>(StringComparer.Ordinal);
        foreach (var (shard, number) in (plannedCollection["shardsR2"] as JsonArray ?? []).Select((shard, number) => (shard!.ToString(), number)))
        {
            // Some system collections have no group; the log of such a shard has the shard's number.
            logs[shard] = new ReplicatedLog(database, sheaves?[number]?["replicatedLog"]?.ToString() ?? shard[1..], _agency, _jobs, Servers);
        }

        return logs.Count > 0 ? logs : throw new ArgumentException($"The collection '{collection}' has no replicated logs; its database has replication version 1.", nameof(collection));
    }

    /// <summary>Makes the participants of all replicated logs of a collection elect leaders again, and waits until the collection can be used.</summary>
    /// <inheritdoc cref="GetReplicatedLogsAsync" path="/param"/>
    public async Task ReelectLeadersAsync(string collection, string? database = null, CancellationToken cancellationToken = default)
    {
        var logs = await GetReplicatedLogsAsync(collection, database, cancellationToken).ConfigureAwait(false);
        await Task.WhenAll(logs.Values.Select(log => log.ForceElectionAsync(cancellationToken))).ConfigureAwait(false);
    }
}
