using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Databases;
using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb;

public sealed partial class ArangoServer
{
    /// <summary>Creates a collection, with superuser rights. One that a test creates is removed after that test.</summary>
    /// <param name="name">The name of the collection.</param>
    /// <param name="properties">Properties of the request, for example <c>numberOfShards</c> and <c>replicationFactor</c>. Default: the server's defaults.</param>
    /// <param name="database">Default: the running test's <see cref="TestDatabase"/>, or else the fixture's database.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <exception cref="ArangoRequestException">The server refused.</exception>
    public Task CreateCollectionAsync(
        string name, JsonObject? properties = null, string? database = null, CancellationToken cancellationToken = default)
    {
        database = _defaultDatabase.Resolve(database);
        _connection.AddItemOfTest("collection", database, name);
        return GetRequests(database).CreateCollectionAsync(name, properties, cancellationToken);
    }

    /// <summary>Inserts a document, or each document of an array, with superuser rights.</summary>
    /// <param name="collection">Name of the collection.</param>
    /// <param name="documents">A document or an array of documents.</param>
    /// <param name="database">Default: the running test's <see cref="TestDatabase"/>, or else the fixture's database.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <returns>The response: <c>_id</c>, <c>_key</c> and <c>_rev</c> of each document.</returns>
    /// <exception cref="ArangoRequestException">The server refused the request or one of the documents.</exception>
    public async Task<JsonNode> InsertAsync(
        string collection, JsonNode documents, string? database = null, CancellationToken cancellationToken = default) =>
        await GetRequests(database).InsertAsync(collection, documents, cancellationToken).ConfigureAwait(false);

    /// <summary>Runs an AQL query with superuser rights and returns its whole result.</summary>
    /// <param name="query">The text of the AQL query.</param>
    /// <param name="parameters">Values of its bind parameters. Default: none.</param>
    /// <param name="database">Default: the running test's <see cref="TestDatabase"/>, or else the fixture's database.</param>
    /// <param name="cancellationToken">Cancels the requests.</param>
    /// <exception cref="ArangoRequestException">The server refused.</exception>
    public async Task<JsonArray> QueryAsync(
        string query, JsonObject? parameters = null, string? database = null, CancellationToken cancellationToken = default) =>
        await GetRequests(database).QueryAsync(query, parameters, cancellationToken).ConfigureAwait(false);

    /// <summary>Sends a request of a test, which failure points can select.</summary>
    internal Task<ArangoResponse> SendForTestAsync(
        HttpMethod method, string path, JsonNode? body, TimeSpan timeout, CancellationToken cancellationToken) => _connection.SendAsync(
        this, Instance.FindFailurePointLink() ?? Endpoint, method, path, body, _noHeaders, timeout, cancellationToken);

    /// <summary>Returns the requests for the library's own work, which never hit a failure point.</summary>
    internal DatabaseRequests GetDirectRequests(string database) => GetRequests(database, Endpoint);

    /// <summary>Adds the default database to the path of a request for data that names none.</summary>
    private string AddDatabase(string path)
    {
        ArgumentNullException.ThrowIfNull(path);
        var withoutQuery = path.Split('?')[0];
        var parsed = ApiPath.Parse(withoutQuery);
        if (Role == ArangoRole.Agent || parsed.Database is not null || !DataRoutes.Contains(parsed.Route))
        {
            return path;
        }

        var database = _defaultDatabase.Resolve(null);
        return database == DatabaseLogin.SystemDatabase
            ? path
            : $"{parsed.VersionPrefix}{ApiRoute.Database(database)}/{string.Join('/', parsed.Route)}{path[withoutQuery.Length..]}";
    }

    /// <summary>A test's requests pass the link only for its failure points. Otherwise they work during a fault of the link.</summary>
    private DatabaseRequests GetRequests(string? database) =>
        GetRequests(_defaultDatabase.Resolve(database), Instance.FindFailurePointLink() ?? Endpoint);

    private DatabaseRequests GetRequests(string database, Uri endpoint)
    {
        var root = ApiRoute.Database(database);
        return new DatabaseRequests(
            Name,
            (method, path, body, token) =>
                _connection.SendAsync(this, endpoint, method, $"{root}/{path}", body, _noHeaders, RequestTimeout, token));
    }
}
