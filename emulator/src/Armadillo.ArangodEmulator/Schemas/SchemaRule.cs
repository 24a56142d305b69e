using System.Text.Json;
using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Databases;
using Json.Schema;

namespace Armadillo.ArangodEmulator.Schemas;

/// <summary>A JSON Schema of draft 4, as arangod applies it to documents.</summary>
internal sealed class SchemaRule
{
    private readonly EvaluationOptions _options = new() { EvaluateAs = SpecVersion.Draft6, RequireFormatValidation = true };
    private readonly string _text;
    private JsonSchema _schema;

    /// <exception cref="DataError">The rule is invalid.</exception>
    public SchemaRule(JsonNode? rule)
    {
        var translated = Draft4.ToDraft6(rule);
        new RuleReferences(translated).CheckForCycles();
        _text = translated.ToJsonString();
        try
        {
            _schema = JsonSchema.FromText(_text);
        }
        catch (Exception e) when (e is JsonException or ArgumentException or FormatException or InvalidOperationException)
        {
            throw CollectionSchema.Invalid(e.Message);
        }
    }

    public bool Allows(JsonObject document)
    {
        var visible = new JsonObject(document
            .Where(static attribute => attribute.Key is not ("_key" or "_id" or "_rev" or "_from" or "_to"))
            .Select(static attribute => KeyValuePair.Create(attribute.Key, attribute.Value?.DeepClone())));
        try
        {
            return _schema.Evaluate(JsonNode.Parse(visible.ToJsonString()), _options).IsValid;
        }
        catch (Exception e) when (e is JsonSchemaException or RefResolutionException or ArgumentException or FormatException
            or OverflowException or InvalidOperationException)
        {
            // The package keeps its half-built constraints, which would allow the next document.
            _schema = JsonSchema.FromText(_text);
            throw DataError.NotEmulated($"the validation of this document against its schema ({e.Message})");
        }
    }
}
