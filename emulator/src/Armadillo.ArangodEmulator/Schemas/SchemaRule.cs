using System.Text.Json;
using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Databases;
using Armadillo.ArangodEmulator.Http;
using Json.Schema;

namespace Armadillo.ArangodEmulator.Schemas;

/// <summary>A JSON Schema of draft 4, as arangod applies it to documents.</summary>
internal sealed class SchemaRule
{
    private readonly JsonSchema _schema;

    /// <exception cref="DataError">The rule is invalid.</exception>
    public SchemaRule(JsonNode? rule)
    {
        var translated = Draft4.ToDraft6(rule);
        new RuleReferences(translated).CheckForCycles();
        try
        {
            var options = new BuildOptions { Dialect = Dialect.Draft06, SchemaRegistry = new SchemaRegistry() };
            _schema = JsonSchema.Build(ToElement(translated), options);
        }
        catch (Exception e) when (e is JsonSchemaException or ArgumentException or FormatException or InvalidOperationException)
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
            return _schema.Evaluate(ToElement(visible), new EvaluationOptions { RequireFormatValidation = true }).IsValid;
        }
        catch (Exception e) when (e is JsonSchemaException or FormatException or OverflowException or InvalidOperationException)
        {
            throw DataError.NotEmulated($"the validation of this document against its schema ({e.Message})");
        }
    }

    private static JsonElement ToElement(JsonNode node) => JsonSerializer.SerializeToElement(node, EmulatorJson.Default.JsonNode);
}
