using System.Text.Json.Nodes;

namespace Armadillo.Testing.ArangoDb.Topologies;

/// <summary>Sends requests about the data of a topology, to its first running coordinator or to the single server.</summary>
internal static class DataRequests
{
    /// <returns>The server; null for an agency, and while no server runs.</returns>
    public static ArangoServer? FindServer(ArangoTopology topology) => topology.Servers.FirstOrDefault(
        s => s.Role is ArangoRole.Coordinator or ArangoRole.SingleServer && s.State == InstanceState.Running);

    /// <summary>Requests a list. A server without the route has no items.</summary>
    /// <returns>The response; null when no server runs, the route is missing or the database is gone.</returns>
    public static async Task<JsonNode?> GetAsync(ArangoTopology topology, string path, CancellationToken cancellationToken) =>
        FindServer(topology) is { } server ? await GetAsync(server, path, cancellationToken).ConfigureAwait(false) : null;

    /// <inheritdoc cref="GetAsync(ArangoTopology, string, CancellationToken)"/>
    public static async Task<JsonNode?> GetAsync(ArangoServer server, string path, CancellationToken cancellationToken)
    {
        var response = await server.SendAsync(HttpMethod.Get, path, null, cancellationToken).ConfigureAwait(false);
        return response.Status switch
        {
            404 or 501 => null,
            >= 200 and <= 299 when response.Json is not null => response.Json,
            _ => throw new ArangoRequestException($"GET {path} at {server.Name}: {response}") { Response = response },
        };
    }

    /// <summary>Requests a list that is below <c>result</c> in the response.</summary>
    public static async Task<IEnumerable<JsonNode>> ListAsync(ArangoTopology topology, string path, CancellationToken cancellationToken) =>
        GetItems(await GetAsync(topology, path, cancellationToken).ConfigureAwait(false), "result");

    /// <summary>Returns the entries of a list in a response.</summary>
    public static IEnumerable<JsonNode> GetItems(JsonNode? response, string name) => (response?[name] as JsonArray)?.OfType<JsonNode>() ?? [];

    /// <summary>Deletes something, which may be gone already.</summary>
    public static Task DeleteAsync(ArangoTopology topology, string path, CancellationToken cancellationToken) =>
        ChangeAsync(topology, HttpMethod.Delete, path, null, cancellationToken);

    /// <summary>Sends a change. A missing target is no error.</summary>
    public static async Task ChangeAsync(ArangoTopology topology, HttpMethod method, string path, JsonNode? body, CancellationToken cancellationToken)
    {
        var server = FindServer(topology) ?? throw new ArangoRequestException("No running server accepts data requests.");
        var response = await server.SendAsync(method, path, body, cancellationToken).ConfigureAwait(false);
        if (!response.IsSuccess && response.Status != 404)
        {
            throw new ArangoRequestException($"{method} {path} at {server.Name}: {response}") { Response = response };
        }
    }
}
