using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Cluster;

namespace Armadillo.ArangodEmulator.Schemas;

/// <summary>Finds references that lead back to their own rule for the same value. They would overflow the validator's stack.</summary>
internal sealed class RuleReferences(JsonObject root)
{
    private const int MaxDepth = 64;

    private readonly HashSet<JsonNode> _checked = new(ReferenceEqualityComparer.Instance);

    public void CheckForCycles() => CheckBelow(root);

    private static IEnumerable<JsonNode?> ChildrenOf(JsonNode? node) =>
        (node as JsonObject)?.Select(static member => member.Value) ?? node as JsonArray ?? [];

    private void CheckBelow(JsonNode? node)
    {
        Follow(node, depth: 0);
        foreach (var child in ChildrenOf(node))
        {
            CheckBelow(child);
        }
    }

    private void Follow(JsonNode? node, int depth)
    {
        if (node is not JsonObject rule || _checked.Contains(rule))
        {
            return;
        }

        if (depth > MaxDepth)
        {
            throw CollectionSchema.Invalid("its references form a cycle");
        }

        JsonNode?[] lists = [rule["allOf"], rule["anyOf"], rule["oneOf"], rule["dependencies"]];
        foreach (var next in lists.SelectMany(ChildrenOf).Append(rule["not"]).Append(Resolve(rule.TextAt("$ref"))))
        {
            Follow(next, depth + 1);
        }

        _checked.Add(rule);
    }

    private JsonNode? Resolve(string? reference)
    {
        if (reference is null || Uri.UnescapeDataString(reference).Split('/') is not ["#", .. var steps])
        {
            return null;
        }

        JsonNode? node = root;
        foreach (var step in steps)
        {
            node = node is JsonArray items && int.TryParse(step, out var index)
                ? items.ElementAtOrDefault(index)
                : node.At(step.Replace("~1", "/", StringComparison.Ordinal).Replace("~0", "~", StringComparison.Ordinal));
        }

        return node;
    }
}
