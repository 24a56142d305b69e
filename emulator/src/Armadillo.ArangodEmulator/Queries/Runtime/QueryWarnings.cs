using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Runtime;

/// <param name="maxCount">Further warnings are dropped.</param>
/// <param name="areErrors">Whether the first warning ends the query.</param>
internal sealed class QueryWarnings(long maxCount, bool areErrors)
{
    public bool AreErrors { get; } = areErrors;

    public bool IsMuted { get; set; }

    /// <summary>Code and message, as in the response.</summary>
    public JsonArray Entries { get; } = [];

    /// <summary>Adds a warning and returns null, the value with which the query continues.</summary>
    public AqlValue Add(int code, string message)
    {
        if (AreErrors && !IsMuted)
        {
            throw new QueryError(code, message);
        }

        if (Entries.Count < maxCount && !IsMuted)
        {
            Entries.Add((JsonNode)new JsonObject { ["code"] = code, ["message"] = message });
        }

        return AqlValue.Null;
    }
}
