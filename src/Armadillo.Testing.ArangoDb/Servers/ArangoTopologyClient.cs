using System.Collections.Concurrent;
using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Databases;
using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Servers;

/// <summary>Connects to the servers of one running topology. A crash of any instance ends every request at once.</summary>
internal sealed class ArangoTopologyClient(
    Topology topology, string? token, ArangoHttpClientFactory clients, TimeProvider time) : IDisposable
{
    /// <summary>For one request, so that a failure bundle is written within seconds.</summary>
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromSeconds(2);

    private readonly HttpClient _client = clients.CreateClient(topology, []);
    private readonly ConcurrentBag<HttpClient> _testClients = [];
    private readonly ConcurrentBag<HttpClient> _databaseClients = [];
    private readonly ConcurrentBag<string?> _earlierTokens = [];
    private volatile string? _token = token;

    /// <summary>The superuser token; null without authentication. When it changes, clients already handed to tests send the new one.</summary>
    public string? Token
    {
        get => _token;
        set
        {
            _earlierTokens.Add(_token);
            _token = value;
            foreach (var client in _testClients)
            {
                client.DefaultRequestHeaders.Authorization = Authorization;
            }
        }
    }

    private AuthenticationHeaderValue? Authorization => _token is { } current ? new AuthenticationHeaderValue("bearer", current) : null;

    public DeploymentClaims? Claims => clients.Claims;

    public TimeProvider Time => time;

    public double TimeoutMultiplier => topology.TimeoutMultiplier;

    public HttpClient CreateClient(Instance instance)
    {
        var client = clients.CreateClient(topology, [instance]);
        client.BaseAddress = instance.ClientEndpoint;
        client.DefaultRequestHeaders.Authorization = Authorization;
        _testClients.Add(client);
        instance.AddTestClient(client, afterReset: () =>
        {
            if (_earlierTokens.Contains(client.DefaultRequestHeaders.Authorization?.Parameter))
            {
                client.DefaultRequestHeaders.Authorization = Authorization;
            }
        });
        return client;
    }

    /// <summary>Notes what the calling test creates, so that it is no leftover.</summary>
    public void AddItemOfTest(string kind, string database, string name) => topology.AddItemOfTest(kind, $"{database}/{name}");

    public TestDatabase CreateDatabase(IReadOnlyList<Instance> servers, DatabaseLogin login, string realm = "") =>
        new(login, topology, servers, clients)
        {
            Realm = realm,
            OnCreating = (kind, name) => AddItemOfTest(kind, login.Database, name),
            OnClientCreated = client =>
            {
                _databaseClients.Add(client);
                servers[0].AddTestClient(client);
            },
        };

    public Task<ArangoResponse> SendAsync(
        ArangoServer server, HttpMethod method, string path, JsonNode? body, IReadOnlyDictionary<string, string> headers, TimeSpan timeout, CancellationToken cancellationToken) =>
        SendAsync(server, server.Endpoint, method, path, body, headers, timeout, cancellationToken);

    public Task<ArangoResponse> SendAsync(
        ArangoServer server,
        Uri endpoint,
        HttpMethod method,
        string path,
        JsonNode? body,
        IReadOnlyDictionary<string, string> headers,
        TimeSpan timeout,
        CancellationToken cancellationToken) =>
        topology.CancelOnCrashAsync(
            async linkedToken =>
            {
                using var timeoutSource = Deadline.After(timeout * TimeoutMultiplier, time).CreateTokenSource(linkedToken);
                try
                {
                    return await new ArangoHttp(_client, _token).SendAsync(endpoint, method, path, body, headers, timeoutSource.Token)
                        .ConfigureAwait(false);
                }
                catch (OperationCanceledException e) when (!linkedToken.IsCancellationRequested)
                {
                    throw new ArangoRequestException(
                        $"{method} {path} at {server.Name} got no answer within {(timeout * TimeoutMultiplier).TotalSeconds:0.#} s. "
                            + $"{DescribeState(server)} TimeoutMultiplier scales this limit.",
                        e);
                }
            },
            cancellationToken);

    /// <summary>Sends a GET request for a report, even after a crash. One server must not hide what the others know.</summary>
    /// <returns>The response, whatever its status, or the reason why there is none.</returns>
    public Task<(ArangoResponse? Response, string Problem)> GetForReportAsync(
        ArangoServer server, string path, CancellationToken cancellationToken) =>
        new ArangoHttp(_client, _token).TryGetAsync(server.Endpoint, path, cancellationToken, ReportTimeout);

    public void Dispose()
    {
        _client.Dispose();
        foreach (var client in _testClients.Concat(_databaseClients))
        {
            client.Dispose();
        }
    }

    /// <summary>Explains a missing answer by the state of the server's process.</summary>
    public static string DescribeState(ArangoServer server) => server.State switch
    {
        InstanceState.Suspended => $"{server.Name} is suspended; it answers again after {nameof(ArangoServer.ResumeAsync)}.",
        InstanceState.Stopped => $"{server.Name} is stopped; {nameof(ArangoServer.RestartAsync)} starts it.",
        var state => server.Instance.DescribeUnavailability()
            ?? (state == InstanceState.Running ? $"{server.Name} is running; it hangs or is overloaded." : $"{server.Name} is {state.ToString().ToLowerInvariant()}."),
    };
}
