using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Armadillo.ArangodEmulator.Cluster;

namespace Armadillo.ArangodEmulator.Schemas;

/// <summary>Translates arangod's draft 4 of JSON Schema into draft 6, the oldest that JsonSchema.Net has.</summary>
internal static partial class Draft4
{
    private const string CodePoint = @"(?>[\s\S][\uDC00-\uDFFF]?)";

    /// <summary>Leaves out the keywords and formats of later drafts, which arangod ignores.</summary>
    public static JsonObject ToDraft6(JsonNode? node)
    {
        var rule = node as JsonObject ?? throw CollectionSchema.Invalid("a rule must be an object");
        var result = new JsonObject();
        foreach (var (keyword, value) in rule)
        {
            switch (keyword)
            {
                case "minimum" or "maximum":
                    var exclusive = keyword == "minimum" ? "exclusiveMinimum" : "exclusiveMaximum";
                    result[rule[exclusive]?.GetValueKind() == JsonValueKind.True ? exclusive : keyword] = value?.DeepClone();
                    break;
                case "exclusiveMinimum" or "exclusiveMaximum" when !IsBoolean(value):
                    throw CollectionSchema.Invalid($"'{keyword}' must be a boolean");
                case "properties" or "patternProperties" or "definitions" or "$defs":
                    result[keyword] = Map(value, ToDraft6);
                    break;
                case "dependencies":
                    result[keyword] = Map(value, static member => member is JsonArray ? member.DeepClone() : ToDraft6(member));
                    break;
                case "allOf" or "anyOf" or "oneOf" or "items" or "not":
                    result[keyword] = value is JsonArray rules ? new JsonArray([.. rules.Select(ToDraft6)]) : ToDraft6(value);
                    break;
                case "additionalProperties" or "additionalItems":
                    result[keyword] = IsBoolean(value) ? value!.DeepClone() : ToDraft6(value);
                    break;
                case "$ref" when value?.ToString() is not ['#', ..]:
                    throw CollectionSchema.Invalid("remote schemas are not supported");
                case "pattern" when value.TextAt() is { } pattern:
                    // In .NET, a dollar sign also matches before a final line break.
                    result[keyword] = EscapeClassOrEnd().Replace(pattern, static part => part.Value == "$" ? @"(?![\s\S])" : part.Value);
                    break;
                case "format" when value?.ToString() is "date-time" or "email" or "hostname" or "ipv4" or "ipv6" or "uri":
                case "$ref" or "type" or "enum" or "required" or "multipleOf" or "pattern" or "uniqueItems":
                case "minLength" or "maxLength" or "minItems" or "maxItems" or "minProperties" or "maxProperties":
                    result[keyword] = value?.DeepClone();
                    break;
            }
        }

        // The package counts graphemes, so that a Windows line break would be one character.
        if (result.NumberAt("minLength") is >= 0 and < int.MaxValue and var min)
        {
            ReplaceByPattern(result, "minLength", $"^{CodePoint}{{{min}}}");
        }

        if (result.NumberAt("maxLength") is >= 0 and < int.MaxValue - 1 and var max)
        {
            ReplaceByPattern(result, "maxLength", $"^(?!{CodePoint}{{{max + 1}}})");
        }

        return result;
    }

    [GeneratedRegex(@"\\.|\[(?:\\.|[^\]\\])*\]|\$")]
    private static partial Regex EscapeClassOrEnd();

    private static void ReplaceByPattern(JsonObject rule, string keyword, string pattern)
    {
        rule.Remove(keyword);
        rule["allOf"] ??= new JsonArray();
        (rule["allOf"] as JsonArray)?.Add((JsonNode)new JsonObject { ["pattern"] = pattern });
    }

    private static bool IsBoolean(JsonNode? node) => node?.GetValueKind() is JsonValueKind.True or JsonValueKind.False;

    private static JsonObject Map(JsonNode? node, Func<JsonNode?, JsonNode?> translate) => node is JsonObject members
        ? new JsonObject(members.Select(member => KeyValuePair.Create(member.Key, translate(member.Value))))
        : throw CollectionSchema.Invalid("expecting an object of rules");
}
