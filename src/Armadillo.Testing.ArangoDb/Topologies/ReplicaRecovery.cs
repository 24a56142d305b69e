namespace Armadillo.Testing.ArangoDb.Topologies;

/// <summary>
/// Waits until the replicas on running servers are in sync. A server is GOOD before that; a fixture may have stopped some.
/// </summary>
internal static class ReplicaRecovery
{
    private const string LeaderMetric = "arangodb_shards_leader_number";

    public static Task WaitAsync(ArangoCluster cluster, CancellationToken cancellationToken) => cluster.Topology.WaitAsync(
        Condition.When("the replicas on all running database servers are in sync", (_, token) => CheckAsync(cluster, token)),
        ArangoCluster.HealthTimeout,
        cancellationToken);

    private static async ValueTask<(bool IsMet, string Detail)> CheckAsync(ArangoCluster cluster, CancellationToken cancellationToken)
    {
        // Until a restarted leader has resumed its role, the agency still shows what it reported before the restart.
        var servers = cluster.DbServers.Where(server => server.State == InstanceState.Running).ToList();
        var counts = await Task.WhenAll(servers.Select(server => CountLedShardsAsync(server, cancellationToken))).ConfigureAwait(false);
        var shards = await cluster.GetShardsAsync(cancellationToken: cancellationToken).ConfigureAwait(false);
        foreach (var (server, count) in servers.Zip(counts))
        {
            var plannedShards = shards.Where(shard => shard.Leader == server).ToList();
            if (count < plannedShards.Count)
            {
                return (false, $"{server.Name} leads {count} of its {plannedShards.Count} shards");
            }

            if (plannedShards.Find(shard => !(shard with { Followers = [.. shard.Followers.Intersect(servers)] }).IsInSync) is { } lagging)
            {
                return (false, lagging.ToString());
            }
        }

        return (true, "yes");
    }

    /// <returns>Null when the server does not report it.</returns>
    private static async Task<double?> CountLedShardsAsync(ArangoServer server, CancellationToken cancellationToken)
    {
        var response = await server.SendAsync(HttpMethod.Get, ArangoServer.MetricsPath, null, cancellationToken).ConfigureAwait(false);
        var metrics = ArangoServer.ParseMetrics(response.Body).Where(metric => metric.Key.Split('{')[0] == LeaderMetric).ToList();
        return metrics.Count == 0 ? null : metrics.Sum(metric => metric.Value);
    }
}
