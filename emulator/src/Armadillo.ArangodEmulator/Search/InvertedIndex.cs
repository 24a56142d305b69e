using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Cluster;

namespace Armadillo.ArangodEmulator.Search;

/// <summary>Reads the definition of an inverted index, which is stored but indexes nothing.</summary>
internal static class InvertedIndex
{
    public const string Type = "inverted";

    private const string Template = """
        {"type":"inverted","version":1,"analyzer":"identity","includeAllFields":false,"searchField":false,"trackListPositions":false}
        """;

    /// <summary>Returns the attributes of the index, without ID and name.</summary>
    public static JsonObject Read(JsonObject body, UsableAnalyzers analyzers)
    {
        analyzers.AddEmbedded(body);
        var storage = StorageSettings.Read(body);
        var index = Defaults.Fill(Template, body).Take(storage, storage.KeysAt()).Take(body, "cache");
        index["unique"] = false;
        index["sparse"] = true;
        index["features"] = ReadFeatures(body, index.TextAt("analyzer"), analyzers);
        index["fields"] = ReadFields(Defaults.ItemsOf(body, "fields"), analyzers);
        if (index["fields"] is JsonArray { Count: 0 } && !(bool)index["includeAllFields"]!)
        {
            throw Defaults.Invalid("fields");
        }

        var sort = Defaults.MembersOf(body, "primarySort");
        index["primarySort"] = new JsonObject
        {
            ["fields"] = StorageSettings.ReadSort(Defaults.ItemsOf(sort, "fields")),
            ["compression"] = sort.TextAt("compression") ?? "lz4",
        }.Take(sort, "cache");
        return index;
    }

    private static JsonArray ReadFields(JsonArray fields, UsableAnalyzers analyzers) =>
        new([.. fields.Select(field => ReadField(field as JsonObject ?? new JsonObject { ["name"] = field.TextAt() }, analyzers))]);

    private static JsonObject ReadField(JsonObject given, UsableAnalyzers analyzers)
    {
        var field = new JsonObject();
        if (ReadFeatures(given, given.TextAt("analyzer"), analyzers) is { } features)
        {
            field["features"] = features;
        }

        field.Take(given, "analyzer", "includeAllFields", "searchField", "trackListPositions", "cache");
        field["name"] = given.TextAt("name") is { Length: > 0 } name ? name : throw Defaults.Invalid("fields");
        if (Defaults.ItemsOf(given, "nested") is { Count: > 0 } nested)
        {
            field["nested"] = ReadFields(nested, analyzers);
        }

        return field;
    }

    private static JsonNode? ReadFeatures(JsonObject given, string? analyzer, UsableAnalyzers analyzers)
    {
        var inherited = analyzer is null ? null : analyzers.Get(analyzer).Features.DeepClone();
        return given["features"] is { } own ? Analyzer.ReadFeatures(own) : inherited;
    }
}
