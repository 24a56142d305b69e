using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Databases;
using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.ArangoDb.Servers;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Recordings;

namespace Armadillo.Testing.ArangoDb;

/// <summary>One server of a running topology: how to connect to it, requests with superuser rights, and operations on its process.</summary>
[ExclusiveAccess]
public sealed partial class ArangoServer : IRecordableResource
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);
    private static readonly Dictionary<string, string> _noHeaders = [];
    private readonly ArangoTopologyClient _connection;
    private readonly DatabaseLogin _login;
    private readonly DefaultDatabase _defaultDatabase;

    internal ArangoServer(
        Instance instance, ArangoTopologyClient connection, Arangod arangod, DatabaseLogin login, DefaultDatabase defaultDatabase)
    {
        Instance = instance;
        Arangod = arangod;
        _login = login;
        _defaultDatabase = defaultDatabase;
        Role = ArangoRoles.Parse(instance.Role)!.Value;
        _connection = connection;
    }

    /// <summary>The process with its state, log and directories.</summary>
    public Instance Instance { get; }

    IReadOnlyList<Instance> IRecordableResource.RecordedServers => [Instance];

    /// <summary>Whether it belongs to a running deployment, which others may change at any time.</summary>
    internal bool IsExternal => Arangod.Address is not null;

    /// <summary>What the topology has created on a running deployment; null for servers that this library has started.</summary>
    internal DeploymentClaims? Claims => _connection.Claims;

    /// <summary>The name of the server, for example <c>dbserver-1</c>.</summary>
    public string Name => Instance.Name;

    /// <summary>The role of the server in its topology.</summary>
    public ArangoRole Role { get; }

    /// <summary>The address at which the server listens, for example <c>http://127.0.0.1:8529/</c>.</summary>
    public Uri Endpoint => Instance.Endpoint!;

    /// <summary>Where the code under test reaches it: its link if it has one, and otherwise <see cref="Endpoint"/>.</summary>
    public Uri ClientEndpoint => Instance.ClientEndpoint!;

    /// <summary>The name of the user: <c>root</c>, unless the spec names another one.</summary>
    public string User => _login.User;

    /// <summary>The password of <see cref="User"/>: a random one, unless the spec sets one.</summary>
    public string Password => _login.Password;

    /// <summary>
    /// The database that the spec names and its migrations have prepared, as clients reach it through <see cref="ClientEndpoint"/>.
    /// </summary>
    /// <exception cref="InvalidOperationException">Clients do not connect to this agent or database server.</exception>
    public TestDatabase Database => field ??= Role is ArangoRole.SingleServer or ArangoRole.Coordinator
        ? _connection.CreateDatabase([Instance], _login)
        : throw new InvalidOperationException($"Clients do not connect to {Name}. Use a coordinator or a single server.");

    /// <summary>The connection string of <see cref="Database"/>, for the driver Core.Arango.</summary>
    /// <exception cref="InvalidOperationException">Clients do not connect to this agent or database server.</exception>
    public string ConnectionString => Database.ConnectionString;

    /// <summary>
    /// A client for the code under test: its base address is <see cref="ClientEndpoint"/>, and it sends the superuser token. It lives as
    /// long as the topology; do not dispose it.
    /// </summary>
    public HttpClient HttpClient => field ??= _connection.CreateClient(Instance);

    /// <summary>The state of the server's process.</summary>
    public InstanceState State => Instance.State;

    /// <summary>
    /// The server's id, for example <c>PRMR-…</c>, which stays the same across restarts. <see langword="null"/> before the server has
    /// written it to the file <c>UUID</c> of its data directory.
    /// </summary>
    public string? Id => ReadId(Instance.Directories.Data);

    /// <summary>Converts a server to its instance, for example in <c>faults.PartitionAsync([leader], [.. followers])</c>.</summary>
    public static implicit operator Instance(ArangoServer server)
    {
        ArgumentNullException.ThrowIfNull(server);
        return server.Instance;
    }

    /// <summary>Selects all connections to a server, for example in <c>faults.DropResponsesAsync(coordinator)</c>.</summary>
    public static implicit operator ConnectionSelection(ArangoServer server)
    {
        ArgumentNullException.ThrowIfNull(server);
        return server.Instance.Connections;
    }

    /// <summary>
    /// Sends a request once and returns the response, whatever its status. Redirects are not followed. Times out after 30 s.
    /// </summary>
    /// <param name="method">The HTTP method of the request.</param>
    /// <param name="path">
    /// Path and query, beginning with a slash. Without <c>/_db/NAME</c>, a request for data goes to the running test's
    /// <see cref="TestDatabase"/>, or else to the fixture's database.
    /// </param>
    /// <param name="body">JSON body. Default: none.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <exception cref="ArangoRequestException">There was no response; the message names the server and its state.</exception>
    /// <exception cref="InstanceCrashedException">An instance of the topology crashed.</exception>
    public Task<ArangoResponse> SendAsync(HttpMethod method, string path, JsonNode? body = null, CancellationToken cancellationToken = default) =>
        SendAsync(method, AddDatabase(path), body, RequestTimeout, cancellationToken);

    /// <inheritdoc cref="SendAsync(HttpMethod, string, JsonNode?, CancellationToken)"/>
    internal Task<ArangoResponse> SendAsync(HttpMethod method, string path, JsonNode? body, TimeSpan timeout, CancellationToken cancellationToken) =>
        _connection.SendAsync(this, method, path, body, _noHeaders, timeout, cancellationToken);

    /// <summary>Sends a request once and returns the response, which must be a success. Times out after 30 s by default.</summary>
    internal async Task<ArangoResponse> SendOrThrowAsync(
        HttpMethod method, string path, JsonNode? body, CancellationToken cancellationToken, TimeSpan? timeout = null)
    {
        var response = await SendAsync(method, path, body, timeout ?? RequestTimeout, cancellationToken).ConfigureAwait(false);
        return response.IsSuccess ? response : throw new ArangoRequestException($"{method} {path} at {Name}: {response}") { Response = response };
    }

    /// <summary>Sends a request with headers of its own, for example <c>x-arango-trx-id</c>.</summary>
    /// <param name="method">The HTTP method of the request.</param>
    /// <param name="path">
    /// Path and query, beginning with a slash. Without <c>/_db/NAME</c>, a request for data goes to the running test's
    /// <see cref="TestDatabase"/>, or else to the fixture's database.
    /// </param>
    /// <param name="body">JSON body, or <see langword="null"/>.</param>
    /// <param name="headers">The additional request headers by name.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <inheritdoc cref="SendAsync(HttpMethod, string, JsonNode?, CancellationToken)" path="/exception"/>
    public Task<ArangoResponse> SendAsync(
        HttpMethod method, string path, JsonNode? body, IReadOnlyDictionary<string, string> headers, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(headers);
        return _connection.SendAsync(this, method, AddDatabase(path), body, headers, RequestTimeout, cancellationToken);
    }

    /// <summary>
    /// Sends a GET request and returns the JSON of the response. Repeats it for up to 15 s while the server is starting or the connection
    /// breaks. A request for data that names no database goes to the running test's, or else to the fixture's.
    /// </summary>
    /// <exception cref="ArangoRequestException">The server is stopped, there was no response, or its status is not 200 to 299.</exception>
    /// <exception cref="InstanceCrashedException">An instance of the topology crashed.</exception>
    public async Task<JsonNode> GetAsync(string path, CancellationToken cancellationToken = default)
    {
        if (State is InstanceState.Stopped or InstanceState.Crashed)
        {
            throw new ArangoRequestException($"GET {path} was not sent. {ArangoTopologyClient.DescribeState(this)}");
        }

        var response = await RetryPipelines.SendAsync(
            $"GET {path} at {Name}",
            () => ArangoTopologyClient.DescribeState(this),
            token => SendAsync(HttpMethod.Get, path, null, token),
            _connection.Time,
            _connection.TimeoutMultiplier,
            cancellationToken).ConfigureAwait(false);
        return response.IsSuccess && response.Json is { } json
            ? json
            : throw new ArangoRequestException($"GET {path} at {Name}: {response}") { Response = response };
    }

    /// <summary>Logs in as a user and returns the token (JWT), as clients do. Database servers and agents know no users.</summary>
    /// <exception cref="ArangoRequestException">The server refused, for example because the password is wrong.</exception>
    public async Task<string> LogInAsync(string user, string password, CancellationToken cancellationToken = default)
    {
        var credentials = new JsonObject { ["username"] = user, ["password"] = password };
        var response = await SendForTestAsync(HttpMethod.Post, "/_open/auth", credentials, RequestTimeout, cancellationToken)
            .ConfigureAwait(false);
        return response.IsSuccess && response.Json?["jwt"]?.ToString() is { } token
            ? token
            : throw new ArangoRequestException($"POST /_open/auth for {user} at {Name}: {response}") { Response = response };
    }

    /// <summary>Kills the process with SIGKILL and waits until it has ended. This is not a crash.</summary>
    public Task KillAsync(CancellationToken cancellationToken = default) => Instance.KillAsync(cancellationToken);

    /// <summary>Suspends the process with SIGSTOP: it keeps its port and connections, but does not respond.</summary>
    public Task SuspendAsync(CancellationToken cancellationToken = default) => Instance.SuspendAsync(cancellationToken);

    /// <summary>Resumes a suspended process.</summary>
    public Task ResumeAsync(CancellationToken cancellationToken = default) => Instance.ResumeAsync(cancellationToken);

    /// <summary>Stops the server gracefully if it is running, then starts it with the same port and data and waits until it is ready.</summary>
    public Task RestartAsync(CancellationToken cancellationToken = default) => Instance.RestartAsync(cancellationToken);

    /// <summary>Stops the server gracefully.</summary>
    public Task<InstanceStopResult> StopAsync(CancellationToken cancellationToken = default) => Instance.StopAsync(cancellationToken);

    internal static string? ReadId(string dataDirectory)
    {
        var file = Path.Combine(dataDirectory, "UUID");
        return File.Exists(file) ? File.ReadAllText(file).Trim() : null;
    }

    /// <inheritdoc/>
    public override string ToString() => $"{Name} at {Endpoint.Authority} ({State})";
}
