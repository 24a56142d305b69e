using System.Collections.Concurrent;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Databases;
using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Recordings;

namespace Armadillo.Testing.ArangoDb;

/// <summary>
/// A database with a user who has full access to it. A test class that asks for one in its constructor gets a fresh, migrated database
/// for each test. Tests that ask for nothing else of the topology run in parallel on it.
/// </summary>
public sealed class TestDatabase : IRecordableResource
{
    private readonly DatabaseLogin _login;
    private readonly Lazy<HttpClient> _client;

    /// <summary>Creates a database for tests.</summary>
    internal TestDatabase(DatabaseLogin login, Topology topology, IReadOnlyList<Instance> servers, ArangoHttpClientFactory clients)
        : this(
            login,
            [.. servers.Select(server => server.ClientEndpoint!)],
            () => clients.CreateClient(topology, servers)) => Servers = servers;

    /// <summary>Creates a database for the library's own work, which goes past the server's link.</summary>
    internal TestDatabase(DatabaseLogin login, IInstanceInfo server, ArangoHttpClientFactory clients)
        : this(login, [server.Endpoint!], () => clients.CreateClient([server]))
    {
    }

    internal TestDatabase(DatabaseLogin login, IReadOnlyList<Uri> endpoints, Func<HttpClient> createClient)
    {
        _login = login;
        _client = new Lazy<HttpClient>(() => LogIn(createClient()));
        Endpoints = endpoints;
        Requests = new DatabaseRequests(ToString(), SendAsync);
    }

    /// <summary>Name of the database.</summary>
    public string Name => _login.Database;

    /// <summary>
    /// The user, who has full access to this database unless <c>CreateUserAsync</c> has chosen another. The user of a fresh database can
    /// read no other one. Except on an existing deployment, that user can list the databases.
    /// </summary>
    public string User => _login.User;

    /// <summary>Password of the user.</summary>
    public string Password => _login.Password;

    /// <summary>Where drivers connect to: the single server, or all coordinators. With links, these are the links.</summary>
    /// <remarks>The methods of this class and <see cref="HttpClient"/> use the first. A server's database has only that server.</remarks>
    public IReadOnlyList<Uri> Endpoints { get; }

    /// <summary>
    /// The connection string for the driver Core.Arango, with the first endpoint:
    /// <c>Server=http://127.0.0.1:8529;Database=name;User=user;Password=password</c>.
    /// </summary>
    public string ConnectionString => _login.GetConnectionString(Endpoints[0]);

    /// <summary>
    /// The prefix for an application on Core.Arango that has the name of its database in its code. With <c>Database = "shop"</c> in the
    /// spec, a fresh database is named <c>REALM-shop</c>, and <c>;Realm=REALM</c> in the connection string leads to it. Otherwise empty.
    /// </summary>
    public string Realm { get; internal init; } = "";

    /// <summary>
    /// A client that is logged in as <see cref="User"/>. Its base address is the database: <c>GetAsync("_api/collection")</c>. Requests
    /// may take 100 s. Do not dispose it.
    /// </summary>
    public HttpClient HttpClient => _client.Value;

    /// <summary>
    /// The failure points at the requests for this database alone, on all its <see cref="Endpoints"/>. Tests that set them still run in
    /// parallel. A driver, the methods of this class and <see cref="HttpClient"/> hit them.
    /// </summary>
    public FailurePointSet FailurePoints => field ??= Servers.GetFailurePoints(Name);

    IReadOnlyList<Instance> IRecordableResource.RecordedServers => Servers;

    string IRecordableResource.RecordedDatabase => Name;

    /// <summary>The servers behind the endpoints; none for a database that only the library uses.</summary>
    internal IReadOnlyList<Instance> Servers { get; } = [];

    /// <summary>The token that the client sends instead of the user's password; null for none.</summary>
    internal string? Token { get; init; }

    /// <summary>Receives the client when it has been created.</summary>
    internal Action<HttpClient>? OnClientCreated { get; init; }

    /// <summary>Receives the kind and the name of what a method creates; null where nobody looks for leftovers.</summary>
    internal Action<string, string>? OnCreating { get; init; }

    internal DatabaseRequests Requests { get; }

    /// <summary>The users that its test has created, which are removed with it.</summary>
    internal ConcurrentBag<string> FurtherUsers { get; } = [];

    /// <summary>Creates a collection.</summary>
    /// <param name="name">The name of the collection.</param>
    /// <param name="properties">Its properties, for example <c>numberOfShards</c>, or <c>type</c> 3 for edges. Default: none.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <exception cref="ArangoRequestException">The server refused, or did not respond.</exception>
    public Task CreateCollectionAsync(string name, JsonObject? properties = null, CancellationToken cancellationToken = default)
    {
        OnCreating?.Invoke("collection", name);
        return Requests.CreateCollectionAsync(name, properties, cancellationToken);
    }

    /// <summary>Creates an index, unless the collection has an equal one.</summary>
    /// <param name="collection">The name of the collection.</param>
    /// <param name="definition">The index as the HTTP API takes it, with <c>type</c>, <c>fields</c> and perhaps <c>unique</c>.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <exception cref="ArangoRequestException">The server refused, or did not respond.</exception>
    public Task CreateIndexAsync(string collection, JsonObject definition, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(collection);
        ArgumentNullException.ThrowIfNull(definition);
        var route = ApiRoute.Indexes(collection);
        return Requests.SendOrThrowAsync(HttpMethod.Post, route, definition, cancellationToken);
    }

    /// <summary>Creates a named graph, and those of its collections that are missing.</summary>
    /// <param name="definition">The graph as the HTTP API takes it, with <c>name</c> and <c>edgeDefinitions</c>.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <exception cref="ArangoRequestException">The server refused, or did not respond.</exception>
    public Task CreateGraphAsync(JsonObject definition, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(definition);
        OnCreating?.Invoke("graph", $"{definition["name"]}");
        foreach (var collection in ListCollections(definition))
        {
            OnCreating?.Invoke("collection", $"{collection}");
        }

        return Requests.SendOrThrowAsync(HttpMethod.Post, "gharial", definition, cancellationToken);
    }

    /// <summary>Inserts a document, or each document of an array.</summary>
    /// <param name="collection">The name of the collection.</param>
    /// <param name="documents">A document or an array of documents.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <returns>The response: <c>_id</c>, <c>_key</c> and <c>_rev</c> of each document.</returns>
    /// <exception cref="ArangoRequestException">The server refused the request or one of the documents, or did not respond.</exception>
    public Task<JsonNode> InsertAsync(string collection, JsonNode documents, CancellationToken cancellationToken = default) =>
        Requests.InsertAsync(collection, documents, cancellationToken);

    /// <summary>Runs an AQL query and returns its whole result.</summary>
    /// <param name="query">The text of the query.</param>
    /// <param name="parameters">The values of its bind parameters. Default: none.</param>
    /// <param name="cancellationToken">Cancels the requests.</param>
    /// <exception cref="ArangoRequestException">The server refused, or did not respond.</exception>
    public Task<JsonArray> QueryAsync(string query, JsonObject? parameters = null, CancellationToken cancellationToken = default) =>
        Requests.QueryAsync(query, parameters, cancellationToken);

    /// <summary>Sends a request once and returns the response, whatever its status.</summary>
    /// <param name="method">The HTTP method of the request.</param>
    /// <param name="path">The path within the database and the query, for example <c>_api/view</c>.</param>
    /// <param name="body">The JSON body. Default: none.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <exception cref="ArangoRequestException">There was no response.</exception>
    public async Task<ArangoResponse> SendAsync(
        HttpMethod method, string path, JsonNode? body = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(path);
        using var content = body is null ? null : new StringContent(body.ToJsonString(), Encoding.UTF8, "application/json");

        // With a leading slash, the request would go to the database _system.
        return await SendContentAsync(method, path.TrimStart('/'), content, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public override string ToString() => $"{Name} at {Endpoints[0].Authority}";

    /// <inheritdoc cref="SendAsync"/>
    internal async Task<ArangoResponse> SendContentAsync(
        HttpMethod method, string path, HttpContent? content, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(method, path) { Content = content };
        try
        {
            using var response = await HttpClient.SendAsync(request, cancellationToken).ConfigureAwait(false);
            var body = await response.Content.ReadAsStringAsync(cancellationToken).ConfigureAwait(false);
            return new ArangoResponse((int)response.StatusCode, body, response.Headers.Location)
            {
                Headers = response.Headers.Concat(response.Content.Headers)
                    .ToDictionary(header => header.Key, header => string.Join(", ", header.Value), StringComparer.OrdinalIgnoreCase),
            };
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            throw new ArangoRequestException($"{method} {path} at {this} got no response: {e.Message}", e);
        }
    }

    /// <summary>Closes the connections of the client.</summary>
    internal void Close() => HttpClient.Dispose();

    private static IEnumerable<JsonNode?> ListCollections(JsonObject graph)
    {
        return GetItems(graph["edgeDefinitions"]).OfType<JsonObject>()
            .SelectMany(edges => GetItems(edges["from"]).Concat(GetItems(edges["to"])).Append(edges["collection"]))
            .Concat(GetItems(graph["orphanCollections"]));

        static JsonArray GetItems(JsonNode? list) => list as JsonArray ?? [];
    }

    private HttpClient LogIn(HttpClient client)
    {
        client.Timeout = TimeSpan.FromSeconds(100);
        client.BaseAddress = new Uri(Endpoints[0], $"{ApiRoute.Database(Name)}/");
        client.DefaultRequestHeaders.Authorization = Token is null
            ? new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{User}:{Password}")))
            : new AuthenticationHeaderValue("bearer", Token);
        OnClientCreated?.Invoke(client);
        return client;
    }
}
