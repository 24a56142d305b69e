using System.Text.Json.Nodes;

namespace Armadillo.Testing.ArangoDb.Shards;

/// <summary>
/// Finds the shards that a failover is about to change. The supervision queues a job when it reports a server FAILED, and changes the plan
/// only in later rounds. Until then, the shards of that server look as if they were in sync. Source: Supervision.cpp before 3.11.
/// </summary>
/// <param name="target">The agency's <c>Target</c>.</param>
/// <param name="health">The agency's <c>Supervision/Health</c>.</param>
/// <param name="dbServers">The database servers.</param>
internal sealed class PendingFailovers(JsonNode? target, JsonNode? health, IReadOnlyList<ArangoServer> dbServers)
{
    /// <summary>Returns whether a FAILED server is about to leave the shard. Without a spare server, it stays.</summary>
    public bool Affect(Shard shard)
    {
        var replicas = shard.Followers.Prepend(shard.Leader).OfType<ArangoServer>().ToList();
        var isReplaced = replicas.Count(IsAvailable) >= shard.ReplicationFactor;
        if (isReplaced && shard.Followers.Any(server => HasStatus(server, "FAILED")))
        {
            // A later job removes the surplus follower, which counts as in sync until it misses a write.
            return true;
        }

        var jobs = (target?["ToDo"] as JsonObject ?? []).Select(job => job.Value).OfType<JsonObject>();
        var failedCount = replicas.Count(server => HasStatus(server, "FAILED") && jobs.Any(job => Replaces(job, server, shard)));
        return failedCount > 0 && replicas.Exists(IsAvailable) && dbServers.Except(replicas).Count(IsAvailable) >= failedCount;
    }

    private static bool Replaces(JsonObject job, ArangoServer server, Shard shard)
    {
        // The user has delayed the replacement of followers.
        if (server != shard.Leader && $"{job["notBefore"]}".Length > 0)
        {
            return false;
        }

        var isForShard = shard.IsDistributedLikeAnother ? $"{job["database"]}" == shard.Database : $"{job["shard"]}" == shard.Name;
        return $"{job["type"]}" switch
        {
            "failedServer" => $"{job["server"]}" == server.Id,
            "failedLeader" or "failedFollower" => isForShard && $"{job["fromServer"]}" == server.Id,
            _ => false,
        };
    }

    private bool IsAvailable(ArangoServer server) =>
        HasStatus(server, "GOOD") && (target?["CleanedServers"] as JsonArray ?? []).All(id => $"{id}" != server.Id);

    private bool HasStatus(ArangoServer server, string status) => server.Id is { } id && $"{health?[id]?["Status"]}" == status;
}
