using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Cluster;
using Armadillo.ArangodEmulator.Databases;

namespace Armadillo.ArangodEmulator.Search;

/// <summary>The properties of each type of analyzer, with the defaults of the manual.</summary>
internal static class AnalyzerProperties
{
    /// <exception cref="DataError">The type is unknown, or a property is missing or invalid.</exception>
    public static JsonObject Read(string? type, JsonObject given)
    {
        var properties = type switch
        {
            Analyzer.Identity => [],
            "delimiter" => Fill("""{"delimiter":""}""", "delimiter"),
            "multi_delimiter" => Fill("""{"delimiters":[]}""", "delimiters"),
            "stem" or "collation" => Fill("""{"locale":""}""", "locale"),
            "norm" => Fill("""{"locale":"","case":"none","accent":true}""", "locale"),
            "ngram" => Fill(
                """{"min":0,"max":0,"preserveOriginal":false,"streamType":"binary","startMarker":"","endMarker":""}""",
                "min", "max", "preserveOriginal"),
            Analyzer.TextType => Fill("""{"locale":"","case":"lower","stopwords":[],"accent":false,"stemming":true}""", "locale")
                .Take(given, "stopwordsPath", "edgeNgram"),
            "aql" => Fill(
                """
                {"queryString":"","collapsePositions":false,"keepNull":true,"batchSize":10,"memoryLimit":1048576,"returnType":"string"}
                """,
                "queryString"),
            "pipeline" => Fill("""{"pipeline":[]}""", "pipeline"),
            "stopwords" => Fill("""{"stopwords":[],"hex":false}""", "stopwords"),
            "segmentation" => Fill("""{"case":"lower","break":"alpha"}"""),
            "wildcard" => Fill("""{"ngramSize":0}""", "ngramSize").Take(given, "analyzer"),
            "minhash" => Fill("""{"numHashes":0}""", "numHashes").Take(given, "analyzer"),
            "classification" => Fill("""{"model_location":"","top_k":1,"threshold":0.99}""", "model_location"),
            "nearest_neighbors" => Fill("""{"model_location":"","top_k":1}""", "model_location"),
            "geojson" => Fill("""{"options":{},"type":"shape","legacy":false}"""),
            "geo_s2" => Fill("""{"options":{},"type":"shape","format":"latLngDouble"}"""),
            "geopoint" => Fill("""{"latitude":[],"longitude":[],"options":{}}"""),
            _ => throw DataError.NotEmulated($"analyzers of the unknown type '{type}'"),
        };

        // No list means the words of a file, which an empty list does not.
        if (given["stopwords"] is null)
        {
            properties.Remove("stopwords");
        }

        CompleteParts(properties);
        AnalyzerValues.Check(properties);
        return properties;

        JsonObject Fill(string template, params string[] required) => Array.Find(required, name => given[name] is null) is { } missing
            ? throw DataError.BadParameter($"Failure initializing an arangosearch analyzer instance: property '{missing}' is missing")
            : Defaults.Fill(template, given);
    }

    private static void CompleteParts(JsonObject properties)
    {
        if (properties["options"] is JsonObject options)
        {
            properties["options"] = Defaults.Fill("""{"maxCells":20,"minLevel":4,"maxLevel":23}""", options);
        }

        if (properties["pipeline"] is JsonArray steps)
        {
            properties["pipeline"] = new JsonArray([.. steps.Select(ReadInner)]);
        }

        if (properties["analyzer"] is JsonObject { Count: > 0 } inner)
        {
            properties["analyzer"] = ReadInner(inner);
        }
    }

    private static JsonObject ReadInner(JsonNode? analyzer) => new()
    {
        ["type"] = analyzer.TextAt("type") ?? throw Defaults.Invalid("type"),
        ["properties"] = Read(analyzer.TextAt("type"), analyzer.At("properties") as JsonObject ?? []),
    };
}
