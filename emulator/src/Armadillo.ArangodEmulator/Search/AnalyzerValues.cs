using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Armadillo.ArangodEmulator.Cluster;
using Armadillo.ArangodEmulator.Databases;
using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Parsing;

namespace Armadillo.ArangodEmulator.Search;

/// <summary>
/// Accepts the values of an analyzer's properties that the manual allows. A word that it does not list is invalid. For any other value
/// only arangod can tell, because it corrects some and refuses others.
/// </summary>
internal static partial class AnalyzerValues
{
    private static readonly Dictionary<string, string[]> _words = new()
    {
        ["case"] = ["lower", "upper", "none"],
        ["streamType"] = ["binary", "utf8"],
        ["break"] = ["all", "alpha", "graphic"],
        ["returnType"] = ["string", "number", "bool"],
        ["type"] = ["shape", "centroid", "point"],
        ["format"] = ["latLngDouble", "latLngInt", "s2Point"],
    };

    /// <param name="properties">The properties with their defaults, each of the right type.</param>
    /// <exception cref="DataError">400 for an invalid value, and 501 for one that cannot be checked.</exception>
    public static void Check(JsonObject properties)
    {
        foreach (var (name, value) in properties)
        {
            if (_words.TryGetValue(name, out var words) && !words.Contains($"{value}"))
            {
                throw Defaults.Invalid(name);
            }

            if (!IsKnownToBeValid(name, value, properties))
            {
                throw DataError.NotEmulated($"the check of the analyzer property '{name}' with the value {value?.ToJsonString()}");
            }
        }
    }

    private static bool IsKnownToBeValid(string name, JsonNode? value, JsonObject properties) => name switch
    {
        "model_location" or "stopwordsPath" => false,
        "queryString" => IsPureCalculation($"{value}"),
        "locale" => Locale().IsMatch($"{value}"),
        "min" or "numHashes" => value.NumberAt() >= 1,
        "max" => value.NumberAt() >= properties.NumberAt("min"),
        "ngramSize" => value.NumberAt() >= 2,
        "batchSize" => value.NumberAt() is >= 1 and <= 1000,
        "memoryLimit" => value.NumberAt() is >= 1 and <= 32 * 1024 * 1024,
        "pipeline" => value is JsonArray { Count: > 0 },
        "delimiters" => value is JsonArray { Count: > 0 } && AreWords(value),
        "stopwords" when (bool?)properties["hex"] == true => AreWords(value) && value!.AsArray().All(word => Hex().IsMatch($"{word}")),
        "stopwords" => value!.AsArray().All(static word => word.TextAt() is not null),
        "latitude" or "longitude" => AreWords(value),
        "edgeNgram" => value is JsonObject && (value.NumberAt("min") ?? 0) <= (value.NumberAt("max") ?? long.MaxValue),
        "options" => AreLevelsInOrder(value.NumberAt("minLevel"), value.NumberAt("maxLevel")),
        _ => true,
    };

    /// <summary>The query of an analyzer runs on a DB server, without access to data, and has only the parameter <c>param</c>.</summary>
    private static bool IsPureCalculation(string text)
    {
        try
        {
            var query = QueryParser.Parse(text);
            return query is { Collections.Count: 0, DeferredError: null }
                && query.Parameters.TrueForAll(static name => name == "param")
                && !CoordinatorFunction().IsMatch(text);
        }
        catch (QueryError)
        {
            return false;
        }
    }

    private static bool AreWords(JsonNode? list) => list!.AsArray().All(static word => word.TextAt() is { Length: > 0 });

    private static bool AreLevelsInOrder(long? min, long? max) => min >= 0 && min <= max && max <= 30;

    /// <summary>The manual's <c>language[_COUNTRY][_VARIANT][@keywords]</c>, with the encoding that older versions documented.</summary>
    [GeneratedRegex(@"^([a-zA-Z]{2,3}|C)([_-][a-zA-Z0-9]*)*(\.[\w-]+)?(@[\w=;-]+)?$")]
    private static partial Regex Locale();

    [GeneratedRegex(@"\b(DOCUMENT|CALL|APPLY|COLLECTION_COUNT|CURRENT_DATABASE|CURRENT_USER|VERSION)\s*\(", RegexOptions.IgnoreCase)]
    private static partial Regex CoordinatorFunction();

    [GeneratedRegex("^([0-9a-fA-F]{2})+$")]
    private static partial Regex Hex();
}
