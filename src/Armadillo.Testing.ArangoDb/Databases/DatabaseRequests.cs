using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Http;

namespace Armadillo.Testing.ArangoDb.Databases;

/// <summary>The everyday requests to one database, whoever sends them. Any status but success is an exception.</summary>
/// <param name="location">The server or the database, for messages.</param>
/// <param name="sendAsync">Sends a request to a path within the database, such as <c>_api/cursor</c>.</param>
internal sealed class DatabaseRequests(
    string location, Func<HttpMethod, string, JsonNode?, CancellationToken, Task<ArangoResponse>> sendAsync)
{
    public Task CreateCollectionAsync(string name, JsonObject? properties, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var body = properties?.DeepClone().AsObject() ?? [];
        body["name"] = name;
        return SendOrThrowAsync(HttpMethod.Post, "collection", body, cancellationToken);
    }

    public async Task<HashSet<string>> ListCollectionsAsync(CancellationToken cancellationToken)
    {
        var response = await SendOrThrowAsync(HttpMethod.Get, "collection?excludeSystem=true", null, cancellationToken)
            .ConfigureAwait(false);
        return [.. response["result"]!.AsArray().Select(collection => $"{collection!["name"]}")];
    }

    public async Task<JsonNode> InsertAsync(string collection, JsonNode documents, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(collection);
        ArgumentNullException.ThrowIfNull(documents);
        var route = ApiRoute.Of("document", collection);
        var response = await SendOrThrowAsync(HttpMethod.Post, route, documents, cancellationToken).ConfigureAwait(false);

        // In an array each document has its own result, and the status says nothing about them.
        if ((response as JsonArray)?.FirstOrDefault(result => result?["error"]?.GetValue<bool>() == true) is { } refused)
        {
            throw new ArangoRequestException($"POST _api/{route} at {location}: a document was refused: {refused.ToJsonString()}");
        }

        return response;
    }

    public async Task<JsonArray> QueryAsync(string query, JsonObject? parameters, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(query);
        var body = new JsonObject { ["query"] = query, ["bindVars"] = parameters?.DeepClone() ?? new JsonObject() };
        var batch = await SendOrThrowAsync(HttpMethod.Post, "cursor", body, cancellationToken).ConfigureAwait(false);
        var result = new JsonArray();
        while (true)
        {
            foreach (var item in batch["result"]!.AsArray())
            {
                result.Add(item?.DeepClone());
            }

            if (batch["hasMore"]?.GetValue<bool>() != true)
            {
                return result;
            }

            batch = await SendOrThrowAsync(HttpMethod.Post, $"cursor/{batch["id"]}", null, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Sends a request to a path below <c>/_api</c>, and returns the JSON of the response.</summary>
    public async Task<JsonNode> SendOrThrowAsync(HttpMethod method, string route, JsonNode? body, CancellationToken cancellationToken)
    {
        var response = await sendAsync(method, $"_api/{route}", body, cancellationToken).ConfigureAwait(false);
        if (response is { IsSuccess: true, Json: { } json })
        {
            return json;
        }

        throw new ArangoRequestException($"{method} _api/{route} at {location}: {response}") { Response = response };
    }
}
