using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Cluster;
using Armadillo.ArangodEmulator.Databases;

namespace Armadillo.ArangodEmulator.Schemas;

/// <summary>The property <c>schema</c> of a collection: a rule, and the writes to which it applies.</summary>
internal sealed class CollectionSchema : IEquatable<CollectionSchema>
{
    private readonly JsonObject _definition;
    private readonly string _level;
    private SchemaRule? _rule;

    private CollectionSchema(JsonObject given)
    {
        _level = given.TextAt("level") ?? "strict";
        _definition = new JsonObject
        {
            ["message"] = given.TextAt("message") ?? "",
            ["level"] = _level,
            ["type"] = "json",
            ["rule"] = given["rule"]?.DeepClone(),
        };
    }

    // Built at the first write, so that a start does not pay for it.
    private SchemaRule Rule => _rule ??= new SchemaRule(_definition["rule"]);

    /// <summary>Returns null for no schema.</summary>
    public static CollectionSchema? FromStored(JsonNode? node) => node is JsonObject { Count: > 0 } given ? new(given) : null;

    /// <summary>Returns null for no schema.</summary>
    /// <exception cref="DataError">400 and 1621.</exception>
    public static CollectionSchema? FromRequest(JsonNode? node)
    {
        if (node is not (null or JsonObject))
        {
            throw Invalid("Schema description is not an object.");
        }

        var schema = FromStored(node);
        if (schema is { _level: not ("none" or "new" or "moderate" or "strict") })
        {
            throw Invalid("Valid validation levels are: none, new, moderate, strict");
        }

        _ = schema?.Rule;
        return schema;
    }

    public static DataError Invalid(string reason) => new(400, 1621, $"Error when building schema: {reason}");

    public JsonNode ToJson() => _definition.DeepClone();

    /// <param name="document">The document to be stored.</param>
    /// <param name="old">Null for an insert.</param>
    /// <exception cref="DataError">400 and 1620.</exception>
    public void Check(JsonObject document, JsonObject? old)
    {
        var applies = _level switch
        {
            "none" => false,
            "new" => old is null,
            "moderate" => old is null || Rule.Allows(old),
            _ => true,
        };
        if (applies && !Rule.Allows(document))
        {
            throw new DataError(400, 1620, _definition.TextAt("message") is { Length: > 0 } text ? text : "schema validation failed");
        }
    }

    public bool Equals(CollectionSchema? other) => JsonNode.DeepEquals(_definition, other?._definition);

    public override bool Equals(object? obj) => Equals(obj as CollectionSchema);

    public override int GetHashCode() => _level.GetHashCode(StringComparison.Ordinal);
}
