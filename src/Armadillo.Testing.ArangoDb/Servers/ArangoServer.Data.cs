using System.Text.Json.Nodes;

namespace Armadillo.Testing.ArangoDb;

public sealed partial class ArangoServer
{
    private const string SystemDatabase = "_system";

    /// <summary>Creates a collection, with superuser rights.</summary>
    /// <param name="name">The name of the collection.</param>
    /// <param name="properties">Properties of the request, for example <c>numberOfShards</c> and <c>replicationFactor</c>. Default: the server's defaults.</param>
    /// <param name="database">Name of the database. Default: <c>_system</c>.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <exception cref="ArangoRequestException">The server refused.</exception>
    public Task CreateCollectionAsync(string name, JsonObject? properties = null, string database = SystemDatabase, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var body = properties?.DeepClone().AsObject() ?? [];
        body["name"] = name;
        return PostAsync(database, "_api/collection", body, cancellationToken);
    }

    /// <summary>Inserts a document, or each document of an array, with superuser rights.</summary>
    /// <param name="collection">Name of the collection.</param>
    /// <param name="documents">A document or an array of documents.</param>
    /// <param name="database">Name of the database. Default: <c>_system</c>.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <returns>The response: <c>_id</c>, <c>_key</c> and <c>_rev</c> of each document.</returns>
    /// <exception cref="ArangoRequestException">The server refused the request or one of the documents.</exception>
    public async Task<JsonNode> InsertAsync(string collection, JsonNode documents, string database = SystemDatabase, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(collection);
        ArgumentNullException.ThrowIfNull(documents);
        var path = $"_api/document/{Uri.EscapeDataString(collection)}";
        var answer = await PostAsync(database, path, documents, cancellationToken).ConfigureAwait(false);

        // In an array each document has its own result, and the status says nothing about them.
        return (answer as JsonArray)?.FirstOrDefault(result => result?["error"]?.GetValue<bool>() == true) is { } refused
            ? throw new ArangoRequestException($"POST {path} at {Name}: a document was refused: {refused.ToJsonString()}")
            : answer;
    }

    /// <summary>Runs an AQL query with superuser rights and returns its whole result.</summary>
    /// <param name="query">The text of the AQL query.</param>
    /// <param name="parameters">Values of its bind parameters. Default: none.</param>
    /// <param name="database">Name of the database. Default: <c>_system</c>.</param>
    /// <param name="cancellationToken">Cancels the requests.</param>
    /// <exception cref="ArangoRequestException">The server refused.</exception>
    public async Task<JsonArray> QueryAsync(string query, JsonObject? parameters = null, string database = SystemDatabase, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(query);
        var answer = await PostAsync(database, "_api/cursor", new JsonObject { ["query"] = query, ["bindVars"] = parameters?.DeepClone() ?? new JsonObject() }, cancellationToken).ConfigureAwait(false);
        var result = new JsonArray();
        while (true)
        {
            foreach (var item in answer["result"]!.AsArray())
            {
                result.Add(item?.DeepClone());
            }

            if (answer["hasMore"]?.GetValue<bool>() != true)
            {
                return result;
            }

            answer = await PostAsync(database, $"_api/cursor/{answer["id"]}", null, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<JsonNode> PostAsync(string database, string path, JsonNode? body, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(database);
        var response = await SendAsync(HttpMethod.Post, $"/_db/{Uri.EscapeDataString(database)}/{path}", body, cancellationToken).ConfigureAwait(false);
        return response is { IsSuccess: true, Json: { } json } ? json : throw new ArangoRequestException($"POST {path} at {Name}: {response}") { Response = response };
    }
}
