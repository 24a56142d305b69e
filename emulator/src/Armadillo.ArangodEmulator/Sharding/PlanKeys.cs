using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Databases;

namespace Armadillo.ArangodEmulator.Sharding;

/// <summary>The agency splits a name at its slashes and hides one that starts with a dot, which would change a definition.</summary>
internal static class PlanKeys
{
    /// <exception cref="DataError">The plan cannot hold the definition.</exception>
    public static void Check(JsonNode? definition)
    {
        foreach (var item in definition as JsonArray ?? [])
        {
            Check(item);
        }

        foreach (var (name, value) in definition as JsonObject ?? [])
        {
            if (name is "" or ['.', ..] || name.Contains('/', StringComparison.Ordinal))
            {
                throw DataError.NotEmulated($"the attribute name '{name}' in a definition of a cluster");
            }

            Check(value);
        }
    }
}
