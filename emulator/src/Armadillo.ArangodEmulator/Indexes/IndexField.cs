using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Cluster;

namespace Armadillo.ArangodEmulator.Indexes;

/// <summary>An indexed path, such as <c>a.b</c>, <c>tags[*]</c> or <c>lines[*].sku</c>.</summary>
internal sealed class IndexField
{
    public const string Expansion = "[*]";

    private readonly string[] _path;
    private readonly string[]? _pathInElement;

    public IndexField(string text)
    {
        var parts = text.Split(Expansion, 2);
        _path = parts[0].Split('.');
        _pathInElement = parts is [_, var rest] ? rest.Split('.', StringSplitOptions.RemoveEmptyEntries) : null;
    }

    /// <summary>Returns the values to index; null if the path expands something that has no elements.</summary>
    public IEnumerable<JsonNode?>? Read(JsonObject document, bool isSparse)
    {
        var value = document.At(_path);
        if (_pathInElement is null)
        {
            return value is null && isSparse ? [] : [value];
        }

        if (value is not JsonArray { Count: > 0 } elements)
        {
            return null;
        }

        // Even a sparse index holds an explicit null in an array.
        return elements.Where(element => !isSparse || Has(element, _pathInElement)).Select(element => element.At(_pathInElement));
    }

    private static bool Has(JsonNode? node, ReadOnlySpan<string> path) =>
        path.IsEmpty || (node.At(path[..^1]) is JsonObject parent && parent.ContainsKey(path[^1]));
}
