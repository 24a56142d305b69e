using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Data;

/// <summary>Sends requests to one database of a single server or coordinator. Any status but success is an exception.</summary>
internal sealed class DatabaseClient(ArangoServer server, string name)
{
    public const string SystemDatabase = "_system";

    /// <summary>The server writes these by itself, or they are changed only through other routes.</summary>
    private static readonly HashSet<string> _serverCollections =
    [
        "_analyzers", "_appbundles", "_apps", "_aqlfunctions", "_fishbowl", "_frontend", "_graphs", "_jobs", "_pregel_queries", "_queries",
        "_queues", "_statistics", "_statistics15", "_statisticsRaw", "_users",
    ];

    public string Name => name;

    /// <summary>Lists all databases, or on an existing deployment those that the topology has created.</summary>
    public static async Task<List<DatabaseClient>> ListAsync(ArangoServer server, CancellationToken cancellationToken)
    {
        var response = await new DatabaseClient(server, SystemDatabase).GetAsync("database", cancellationToken).ConfigureAwait(false);
        var names = response["result"]!.AsArray().Select(database => $"{database}")
            .Where(database => server.Claims?.Contains(DeploymentClaims.Database, database) ?? true);
        return [.. names.Select(database => new DatabaseClient(server, database))];
    }

    /// <summary>Returns whether a collection holds the data of clients, and is not excluded.</summary>
    public bool IsTracked(string collection, ResetExclusions exclusions) =>
        !_serverCollections.Contains(collection) && !exclusions.Contains(collection, Qualify(collection));

    /// <summary>Returns whether a collection holds the data of clients, and is excluded.</summary>
    public bool IsExcluded(string collection, ResetExclusions exclusions) =>
        !_serverCollections.Contains(collection) && exclusions.Contains(collection, Qualify(collection));

    public string Qualify(string item) => $"{name}.{item}";

    public Task<JsonNode> GetAsync(string path, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Get, path, null, cancellationToken);

    public Task DeleteAsync(string path, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Delete, path, null, cancellationToken);

    public async Task<JsonNode> SendAsync(HttpMethod method, string path, JsonNode? body, CancellationToken cancellationToken)
    {
        var response = await server.SendOrThrowAsync(method, $"{ApiRoute.Database(name)}/_api/{path}", body, cancellationToken)
            .ConfigureAwait(false);
        return response.Json ?? new JsonObject();
    }

    public async Task<List<string>> ListCollectionsAsync(CancellationToken cancellationToken)
    {
        var response = await GetAsync("collection", cancellationToken).ConfigureAwait(false);
        return [.. response["result"]!.AsArray().Select(collection => $"{collection!["name"]}")];
    }

    /// <summary>Returns a value that changes with every write to a document of the collection.</summary>
    public async Task<string> GetChecksumAsync(string collection, CancellationToken cancellationToken)
    {
        var path = $"{ApiRoute.Of("collection", collection)}/checksum?withRevisions=true";
        return (await GetAsync(path, cancellationToken).ConfigureAwait(false))["checksum"]!.ToString();
    }

    /// <summary>Returns what shows a change of the collection without reading its documents.</summary>
    public async Task<CollectionStamp> GetStampAsync(string collection, CancellationToken cancellationToken)
    {
        var path = ApiRoute.Of("collection", collection);
        var revision = await GetAsync($"{path}/revision", cancellationToken).ConfigureAwait(false);
        var count = await GetAsync($"{path}/count", cancellationToken).ConfigureAwait(false);
        return new CollectionStamp(revision["id"]!.ToString(), revision["revision"]!.ToString(), (long)count["count"]!);
    }

    public async Task<List<JsonObject>> ReadDocumentsAsync(string collection, CancellationToken cancellationToken) =>
        [.. (await QueryAsync("FOR d IN @@c RETURN d", collection, cancellationToken).ConfigureAwait(false)).OfType<JsonObject>()];

    /// <summary>Returns the revision of each document by its key.</summary>
    public async Task<Dictionary<string, string>> ReadRevisionsAsync(string collection, CancellationToken cancellationToken)
    {
        var rows = await QueryAsync("FOR d IN @@c RETURN [d._key, d._rev]", collection, cancellationToken).ConfigureAwait(false);
        return rows.ToDictionary(row => $"{row![0]}", row => $"{row![1]}");
    }

    /// <summary>Counts the documents of each collection up to a limit. A stored count may be wrong after a crash.</summary>
    public async Task<List<int>> CountUpToAsync(int limit, IReadOnlyList<string> collections, CancellationToken cancellationToken)
    {
        var counts = collections.Select((_, index) => $"LENGTH(FOR d IN @@c{index} LIMIT @limit RETURN 1)");
        var parameters = new JsonObject(collections.Select((collection, index) => KeyValuePair.Create($"@c{index}", (JsonNode?)collection)))
        {
            ["limit"] = limit,
        };
        var rows = await server.GetDirectRequests(name).QueryAsync($"RETURN [{string.Join(", ", counts)}]", parameters, cancellationToken)
            .ConfigureAwait(false);
        return [.. rows[0]!.AsArray().Select(count => (int)count!)];
    }

    private Task<JsonArray> QueryAsync(string query, string collection, CancellationToken cancellationToken) =>
        server.GetDirectRequests(name).QueryAsync(query, new JsonObject { ["@c"] = collection }, cancellationToken);
}

/// <summary>The state of a collection. The API documents its revision as the way to check whether its data has changed.</summary>
/// <param name="Id">Tells it from another collection that has got its name.</param>
/// <param name="Revision">The revision of the whole collection.</param>
/// <param name="Count">The number of its documents.</param>
internal sealed record CollectionStamp(string Id, string Revision, long Count);
