using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Armadillo.Testing.ArangoDb.Cleanup;

/// <summary>Reads from an HTTP request what it has created. Items whose names are only in the response stay unknown.</summary>
internal static class CreatedItems
{
    public static IEnumerable<(string Kind, string Item)> List(ArangoTopology topology, Instance server, HttpResponseMessage response)
    {
        if (response is not { IsSuccessStatusCode: true, RequestMessage: { RequestUri: { } address } request }
            || request.Method != HttpMethod.Post || request.Headers.Contains("x-arango-async"))
        {
            return [];
        }

        var (database, api) = address.AbsolutePath.Split('/', StringSplitOptions.RemoveEmptyEntries) switch
        {
            ["_db", var name, "_api", var last] => (Uri.UnescapeDataString(name), last),
            ["_api", var last] => ("_system", last),
            _ => ("", ""),
        };

        // The server responds with 200 to an analyzer that it has already.
        var creates = api is "database" or "user" or "collection" or "view" or "gharial"
            || (api == "analyzer" && response.StatusCode == HttpStatusCode.Created);
        if (!creates || !topology.Servers.Any(own => own.Instance == server) || TryRead(request.Content) is not { } body)
        {
            return [];
        }

        return api switch
        {
            "database" => [(api, $"{body["name"]}")],
            "user" => [(api, $"{body["user"]}")],
            "gharial" => TestDatabase.ListCollections(body).Select(name => InDatabase("collection", name))
                .Append(InDatabase("graph", body["name"])),
            _ => [InDatabase(api, body["name"])],
        };

        (string, string) InDatabase(string kind, JsonNode? name) => (kind, $"{database}/{name}");
    }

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
