using System.Text.Json;
using System.Text.Json.Nodes;

namespace Armadillo.Testing.ArangoDb.Migrations;

/// <summary>
/// What is special about the files of <c>arangodump</c>. Source:
/// https://github.com/arangodb/arangodb/blob/devel/client-tools/Restore/RestoreFeature.cpp
/// </summary>
internal static class DumpFormat
{
    private const int DocumentMarker = 2300;
    private const int RemovalMarker = 2302;

    /// <summary>Returns whether a file is the description that <c>arangodump</c> writes, and not a collection named dump.</summary>
    public static bool IsDescription(MigrationFile file)
    {
        if (!file.FileName.Equals("dump.json", StringComparison.OrdinalIgnoreCase))
        {
            return false;
        }

        using var reader = new DocumentReader(file);
        return reader.Read() && reader.Current.TryGetProperty("database", out _) && !reader.Current.TryGetProperty("_key", out _);
    }

    /// <summary>Returns whether a file names the cipher of a dump.</summary>
    public static bool IsEncryptionFile(MigrationFile file) => file.FileName.Equals("ENCRYPTION", StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns whether a file records the progress of <c>arangorestore</c>, which writes it into the dump.</summary>
    public static bool IsProgressFile(MigrationFile file) => file.FileName.Equals("continue.json", StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// Reads a line of a dump before 3.9, or of one with <c>--envelope</c>. Such lines are a journal: a later one replaces or removes the
    /// document of an earlier one.
    /// </summary>
    /// <returns>Null for a line that is a document itself.</returns>
    public static Envelope? FindEnvelope(JsonElement line)
    {
        if (line.TryGetProperty("_key", out _) || !line.TryGetProperty("type", out var type)
            || type.ValueKind != JsonValueKind.Number || !type.TryGetInt32(out var marker) || marker is < DocumentMarker or > RemovalMarker)
        {
            return null;
        }

        var hasData = line.TryGetProperty("data", out var data) && data.ValueKind == JsonValueKind.Object;
        if (marker != RemovalMarker)
        {
            return hasData ? new Envelope(data, RemovedKey: null) : null;
        }

        var hasKey = line.TryGetProperty("key", out var key) || (hasData && data.TryGetProperty("_key", out key));
        return hasKey ? new Envelope(default, key.ToString()) : null;
    }

    /// <summary>Converts the documents of <c>_graphs</c> to the requests that create these graphs on existing collections.</summary>
    public static IEnumerable<Definition> ReadGraphs(MigrationFile file) => ReadDocuments(file).Select(graph => graph with
    {
        Body = new JsonObject
        {
            ["name"] = (graph.Body["_key"] ?? graph.Body["name"])?.DeepClone(),
            ["edgeDefinitions"] = graph.Body["edgeDefinitions"]?.DeepClone() ?? new JsonArray(),
            ["orphanCollections"] = graph.Body["orphanCollections"]?.DeepClone() ?? new JsonArray(),
        },
    });

    /// <summary>Converts the documents of <c>_analyzers</c> to the requests that create these analyzers.</summary>
    public static IEnumerable<Definition> ReadAnalyzers(MigrationFile file) =>
        ReadDocuments(file).Select(analyzer => analyzer with { Body = Omit(analyzer.Body, "_key", "_id", "_rev", "revision") });

    /// <summary>Returns a copy of an object without some attributes.</summary>
    public static JsonObject Omit(JsonObject source, params IReadOnlyCollection<string> names) =>
        new(source.Where(member => !names.Contains(member.Key)).Select(m => KeyValuePair.Create(m.Key, m.Value?.DeepClone())));

    /// <summary>Returns the documents of a small collection, as they are after the last line.</summary>
    private static List<Definition> ReadDocuments(MigrationFile file)
    {
        var documents = new OrderedDictionary<string, Definition>();
        foreach (var line in DocumentReader.ReadDefinitions(file))
        {
            var envelope = FindEnvelope(JsonSerializer.SerializeToElement(line.Body));
            if (envelope?.RemovedKey is { } removedKey)
            {
                documents.Remove(removedKey);
                continue;
            }

            var document = envelope is null ? line.Body : line.Body["data"]!.AsObject();
            documents[$"{document["_key"] ?? document["name"]}"] = line with { Body = document };
        }

        return [.. documents.Values];
    }
}

/// <summary>A line of a dump that wraps a document, or that removes one.</summary>
/// <param name="Document">The document, unless one is removed.</param>
/// <param name="RemovedKey">The key of the removed document; null when the line has a document.</param>
internal sealed record Envelope(JsonElement Document, string? RemovedKey);
