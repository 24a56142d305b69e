using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Agency.Store;
using Armadillo.ArangodEmulator.Supervision;

namespace Armadillo.ArangodEmulator.Cluster;

/// <summary>One run of a server.</summary>
internal sealed record ServerProcess(string ServerId, long RebootId)
{
    public static ServerProcess From(JsonNode? json) => new(json.TextAt("serverId") ?? "", json.NumberAt("rebootId") ?? 0);

    public JsonObject ToJson() => new() { ["serverId"] = ServerId, ["rebootId"] = RebootId };

    /// <summary>Whether the server has started again, or the supervision has marked it as FAILED.</summary>
    public bool HasEnded(ObjectValue tree) => tree.NumberAt($"Current/ServersKnown/{ServerId}/rebootId") > RebootId;
}
