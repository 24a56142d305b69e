using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Http;

namespace Armadillo.Testing.ArangoDb.Cleanup;

/// <summary>Reads from an HTTP request what it has created or removed. Items whose names are only in the response stay unknown.</summary>
internal static class CreatedItems
{
    public static IEnumerable<(string Kind, string Item, bool Exists)> List(
        ArangoTopology topology, Instance server, HttpResponseMessage response)
    {
        if (response.RequestMessage is not { RequestUri: { } address } request || !topology.Servers.Any(own => own.Instance == server))
        {
            return [];
        }

        var path = ApiPath.Parse(address.AbsolutePath);
        var (database, rest) = (path.DatabaseName, Array.ConvertAll(path.Route, Uri.UnescapeDataString));
        if (rest is not ["_api", "database" or "user" or "collection" or "view" or "gharial" or "analyzer", ..])
        {
            return [];
        }

        var kind = rest[1] == "gharial" ? "graph" : rest[1];
        var prefix = kind is "database" or "user" ? "" : $"{database}/";
        if (rest.Length == 2 && HasCreated(kind, response) && TryRead(request.Content) is { } body)
        {
            // A graph may have found its collections there.
            return [(kind, $"{prefix}{body[kind == "user" ? "user" : "name"]}", true)];
        }

        if (rest.Length == 2 || (request.Method != HttpMethod.Delete && rest[^1] != "rename"))
        {
            return [];
        }

        // A graph may take its collections along, and an ID does not tell the name.
        var isNamed = kind != "graph" && !rest[2].All(char.IsAsciiDigit) && !rest[2].Contains("::", StringComparison.Ordinal);
        return [isNamed || prefix == "" ? (kind, prefix + rest[2], false) : ("database", database, false)];
    }

    /// <summary>The server responds with 200 to an analyzer that it has already.</summary>
    private static bool HasCreated(string kind, HttpResponseMessage response) =>
        response is { IsSuccessStatusCode: true, RequestMessage: { } request }
        && request.Method == HttpMethod.Post && !request.Headers.Contains("x-arango-async")
        && (kind != "analyzer" || response.StatusCode == HttpStatusCode.Created);

    /// <summary>Reads only content that can be written twice. A stream belongs to its sender.</summary>
    private static JsonObject? TryRead(HttpContent? content)
    {
        if (content is not (ByteArrayContent or ReadOnlyMemoryContent or JsonContent))
        {
            return null;
        }

        try
        {
            using var copy = new MemoryStream();
            content.CopyTo(copy, context: null, CancellationToken.None);
            copy.Position = 0;
            return JsonNode.Parse(copy, documentOptions: new() { AllowDuplicateProperties = false }) as JsonObject;
        }
        catch (Exception e) when (e is JsonException or NotSupportedException)
        {
            // For example VelocyPack.
            return null;
        }
    }
}
