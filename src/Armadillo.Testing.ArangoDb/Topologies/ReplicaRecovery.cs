using System.Collections.Concurrent;
using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.Events;

namespace Armadillo.Testing.ArangoDb.Topologies;

/// <summary>
/// Waits until the replicas on running servers are in sync. A server is GOOD before that; a fixture may have stopped some.
/// </summary>
/// <remarks>
/// Until a restarted leader has resumed its role, the agency shows its report from before the restart. The metric
/// <c>arangodb_shards_leader_number</c> cannot tell when, because it counts only some databases before 3.12.8:
/// https://github.com/arangodb/arangodb/pull/22121. So the leader is asked to remove a document that does not exist. A leader refuses
/// writes until it has resumed its role, and updates the agency before the first one: <c>FollowerInfo::allowedToWrite</c>, read for 3.12.
/// </remarks>
internal sealed class ReplicaRecovery(ArangoCluster cluster)
{
    private const int CollectionNotFound = 1203;
    private const int DatabaseNotFound = 1228;
    private const int BackendUnavailable = 1478;
    private const int LeaderResigned = 1491;
    private const int NotLeader = 1496;

    private static readonly TimeSpan _probeTimeout = TimeSpan.FromSeconds(4);

    /// <summary>For each server, the last exit after which it was seen to lead its shards.</summary>
    private readonly ConcurrentDictionary<ArangoServer, long> _recoveredExits = [];

    public Task WaitAsync(CancellationToken cancellationToken) => cluster.Topology.WaitAsync(
        Condition.When("the replicas on all running database servers are in sync", (_, token) => CheckAsync(token)),
        ArangoCluster.HealthTimeout,
        cancellationToken);

    /// <summary>Returns why a server does not lead a shard yet; null for any other response, which leaves it to the agency.</summary>
    internal async Task<string?> ProbeAsync(ArangoServer server, Shard shard, CancellationToken cancellationToken)
    {
        // A write could trigger a failure point from the command line, which is meant for the next test.
        var method = cluster.Spec.GetStartupFailurePoints(ArangoRole.DbServer).Count > 0 ? HttpMethod.Get : HttpMethod.Delete;
        var path = $"{ApiRoute.Database(shard.Database)}/_api/document/{shard.Name}/armadillo-{Guid.NewGuid():N}";
        try
        {
            var response = await server.SendAsync(method, path, null, _probeTimeout, cancellationToken).ConfigureAwait(false);
            var isRefused = response.ErrorNumber
                is CollectionNotFound or DatabaseNotFound or BackendUnavailable or LeaderResigned or NotLeader;
            return isRefused ? $"{server.Name} has not resumed leading {shard.Collection}: {method} {path}: {response}" : null;
        }
        catch (ArangoRequestException e)
        {
            // An open transaction may have locked the shard.
            var text = $"only the agency shows whether {shard.Database}/{shard.Collection} has recovered from the restart: {e.Message}";
            cluster.Events.Append(new Note(text) { Instance = server.Name, IsWarning = true });
            return null;
        }
    }

    private async ValueTask<(bool IsMet, string Detail)> CheckAsync(CancellationToken cancellationToken)
    {
        var servers = cluster.DbServers.Where(server => server.State == InstanceState.Running).ToList();
        foreach (var server in servers)
        {
            if (await FindRefusalAsync(server, cancellationToken).ConfigureAwait(false) is { } refusal)
            {
                return (false, refusal);
            }
        }

        var shards = await cluster.GetAllShardsAsync(cancellationToken).ConfigureAwait(false);
        var lagging = shards
            .Where(shard => shard.Leader is { } leader && servers.Contains(leader))
            .FirstOrDefault(shard => !(shard with { Followers = [.. shard.Followers.Intersect(servers)] }).IsInSync);
        return lagging is null ? (true, "yes") : (false, $"the agency's Current/Collections shows {lagging}");
    }

    private async Task<string?> FindRefusalAsync(ArangoServer server, CancellationToken cancellationToken)
    {
        if (FindLastExit(server) is not { } exit || exit <= _recoveredExits.GetValueOrDefault(server, -1))
        {
            return null;
        }

        var shards = await cluster.GetAllShardsAsync(cancellationToken).ConfigureAwait(false);
        var probes = shards.Where(shard => shard.Leader == server).Select(shard => ProbeAsync(server, shard, cancellationToken));
        var refusal = (await Task.WhenAll(probes).ConfigureAwait(false)).OfType<string>().FirstOrDefault();
        if (refusal is null)
        {
            _recoveredExits[server] = exit;
        }

        return refusal;
    }

    /// <returns>The sequence number of the event; 0 for the exit that has left a template, and null during a server's first run.</returns>
    private long? FindLastExit(ArangoServer server)
    {
        if (cluster.Events.Events.LastOrDefault(e => e is InstanceExited or InstanceCrashed && e.Instance == server.Name) is { } exit)
        {
            return exit.Sequence;
        }

        return cluster.Spec.Template is null ? null : 0;
    }
}
