using System.Text.Json.Nodes;

namespace Armadillo.Testing.ArangoDb;

/// <summary>Configuration and state of an agent (GET /_api/agency/config).</summary>
/// <param name="Id">Its own id.</param>
/// <param name="LeaderId">Id of the leader; empty when it knows none.</param>
/// <param name="Term">The Raft term that the agent is in.</param>
/// <param name="CommitIndex">Index of the last committed log entry.</param>
/// <param name="IsLeading">Whether it leads.</param>
/// <param name="Pool">Endpoint of every agent by id, as used between agents.</param>
public sealed record AgentConfig(string Id, string LeaderId, long Term, long CommitIndex, bool IsLeading, IReadOnlyDictionary<string, string> Pool)
{
    /// <summary>Replication progress of each agent by id; only the leader knows it, for other agents it is empty.</summary>
    public IReadOnlyDictionary<string, AgentProgress> Progress { get; init; } = new Dictionary<string, AgentProgress>();

    internal static AgentConfig? Parse(JsonNode? response)
    {
        if (response is not JsonObject body || body["configuration"] is not JsonObject configuration)
        {
            return null;
        }

        var pool = (configuration["pool"] as JsonObject)?.ToDictionary(p => p.Key, p => p.Value?.ToString() ?? "") ?? [];
        return new AgentConfig(
            configuration["id"]?.ToString() ?? "",
            body["leaderId"]?.ToString() ?? "",
            body["term"]?.GetValue<long>() ?? 0,
            body["commitIndex"]?.GetValue<long>() ?? 0,
            body.ContainsKey("lastAcked"),
            pool)
        {
            Progress = (body["lastAcked"] as JsonObject ?? []).ToDictionary(
                agent => agent.Key, agent => new AgentProgress(agent.Value?["lastAckedIndex"]?.GetValue<long>() ?? 0, TimeSpan.FromSeconds(agent.Value?["lastAckedTime"]?.GetValue<double>() ?? 0))),
        };
    }
}

/// <summary>Replication progress of an agent.</summary>
/// <param name="Index">Index of the last log entry that it has.</param>
/// <param name="TimeSinceLastAck">Time since its last response.</param>
public sealed record AgentProgress(long Index, TimeSpan TimeSinceLastAck);
