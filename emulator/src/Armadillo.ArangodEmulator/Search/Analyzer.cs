using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Databases;

namespace Armadillo.ArangodEmulator.Search;

/// <summary>The definition of an analyzer. Nothing is analyzed.</summary>
internal sealed record Analyzer(string Type, JsonObject Properties, JsonArray Features)
{
    public const string Identity = "identity";
    public const string TextType = "text";

    private const string Form =
        "expecting body to be of the form { name: <string>, type: <string>[, properties: <object>[, features: <string-array>]] }";

    // In the order in which arangod tells them, each with the one that it needs.
    private static readonly (string Name, string? Needs)[] _features =
        [("frequency", null), ("position", "frequency"), ("offset", "position"), ("norm", null)];

    /// <exception cref="DataError">The request is wrong.</exception>
    public static Analyzer FromRequest(JsonObject body)
    {
        var type = Text(body["type"]) ?? throw new DataError(400, 10, $"invalid 'type', {Form}");
        var given = body["properties"] switch
        {
            null => [],
            JsonObject properties => properties,
            _ => throw new DataError(400, 10, $"invalid 'properties', {Form}"),
        };
        return new Analyzer(type, AnalyzerProperties.Read(type, given), ReadFeatures(body["features"]));
    }

    public static Analyzer FromDocument(JsonObject document) =>
        new((string)document["type"]!, (JsonObject)document["properties"]!.DeepClone(), (JsonArray)document["features"]!.DeepClone());

    public bool IsLike(Analyzer other) => JsonNode.DeepEquals(ToJson(""), other.ToJson(""));

    public JsonObject ToJson(string name) => new()
    {
        ["name"] = name,
        ["type"] = Type,
        ["properties"] = Properties.DeepClone(),
        ["features"] = Features.DeepClone(),
    };

    public static JsonArray ReadFeatures(JsonNode? node)
    {
        var wanted = node switch
        {
            null => [],
            JsonArray names => names.Select(Text).ToList(),
            _ => throw new DataError(400, 10, $"invalid 'features', {Form}"),
        };
        if (wanted.Exists(static w => !Array.Exists(_features, f => f.Name == w)))
        {
            throw new DataError(400, 10, $"{(wanted.Contains(null) ? "invalid" : "unknown")} value in 'features', {Form}");
        }

        foreach (var (name, needs) in _features)
        {
            if (needs is not null && wanted.Contains(name) && !wanted.Contains(needs))
            {
                throw new DataError(400, 10, $"missing feature '{needs}' required when '{name}' feature is specified");
            }
        }

        return [.. _features.Where(f => wanted.Contains(f.Name)).Select(static f => (JsonNode)f.Name)];
    }

    private static string? Text(JsonNode? node) => node is JsonValue v && v.TryGetValue<string>(out var text) ? text : null;
}
