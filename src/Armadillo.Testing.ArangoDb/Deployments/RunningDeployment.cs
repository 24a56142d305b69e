using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Authentication;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Deployments;

/// <summary>Servers that were already running, discovered by the address of one of them.</summary>
/// <param name="Token">The token for all requests; null without authentication.</param>
/// <param name="Servers">The servers that can be reached and accept the token.</param>
internal sealed record RunningDeployment(string? Token, IReadOnlyList<(ArangoRole Role, string Id, Uri Endpoint)> Servers)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>Logs the user in again and returns the new token; null when there is no token that expires.</summary>
    public Func<string>? RenewToken { get; private init; }

    /// <summary>Asks the server at an address for all others. Synchronous, as building a topology is.</summary>
    /// <param name="arangod">Has the address of a single server, a coordinator or an agent, with user and password when there is no secret.</param>
    /// <param name="expectedRole">The role that it must have.</param>
    /// <param name="hasAuthentication">Whether requests need credentials.</param>
    /// <param name="secretFile">File with the JWT secret; null to log in with the user of the address.</param>
    /// <exception cref="SpecException">It cannot be used.</exception>
    public static RunningDeployment Discover(Arangod arangod, ArangoRole expectedRole, bool hasAuthentication, string? secretFile)
    {
        var endpoint = new UriBuilder(arangod.Address!) { UserName = "", Password = "" }.Uri;
        if (hasAuthentication && secretFile is not null)
        {
            TopologySecrets.ValidateSecretFile(secretFile);
        }

        try
        {
            using var client = LoopbackHttp.CreateClient();
            var token = !hasAuthentication ? null : secretFile is null ? LogIn(client, endpoint, arangod) : new TopologySecrets(true, secretFile).GetToken("");
            client.DefaultRequestHeaders.Authorization = token is null ? null : new AuthenticationHeaderValue("bearer", token);
            var role = Send(client, HttpMethod.Get, new Uri(endpoint, "/_admin/server/role"))["role"]?.ToString();
            return role == expectedRole.ToArangodName()
                ? new RunningDeployment(token, [.. FindServers(client, endpoint, expectedRole).Where(s => s.Endpoint == endpoint || IsUsable(client, s.Endpoint))])
                {
                    RenewToken = hasAuthentication && secretFile is null ? () => LogIn(endpoint, arangod) : null,
                }
                : throw new SpecException($"The deployment at {endpoint}", [$"the server there has the role {role}, but the tests need one with the role {expectedRole.ToArangodName()}"]);
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException or FormatException)
        {
            throw new SpecException($"The deployment at {endpoint}", [e.Message], e);
        }
    }

    private static IEnumerable<(ArangoRole Role, string Id, Uri Endpoint)> FindServers(HttpClient client, Uri endpoint, ArangoRole role)
    {
        switch (role)
        {
            case ArangoRole.Agent:
                var configuration = Send(client, HttpMethod.Get, new Uri(endpoint, "/_api/agency/config"))["configuration"];
                return (configuration?["pool"] as JsonObject ?? []).Select(agent => (role, agent.Key, agent.Key == configuration!["id"]?.ToString() ? endpoint : ToUri(agent.Value)));
            case ArangoRole.Coordinator:
                var ownId = Send(client, HttpMethod.Get, new Uri(endpoint, "/_admin/server/id"))["id"]?.ToString();
                var health = Send(client, HttpMethod.Get, new Uri(endpoint, "/_admin/cluster/health"));
                return ServerHealthRecord.ParseAll(health).Where(r => r.Health != ServerHealth.Failed).Select(r => (ParseRole(r.Role), r.Id, r.Id == ownId ? endpoint : ToUri(r.Endpoint)));
            default:
                return [(role, "", endpoint)];
        }
    }

    private static ArangoRole ParseRole(string name) => name switch
    {
        "Agent" => ArangoRole.Agent,
        "DBServer" => ArangoRole.DbServer,
        _ => ArangoRole.Coordinator,
    };

    /// <summary>From outside of a Kubernetes cluster only coordinators can be reached, and users can log in only there.</summary>
    private static bool IsUsable(HttpClient client, Uri endpoint)
    {
        try
        {
            _ = Send(client, HttpMethod.Get, new Uri(endpoint, "/_admin/server/role"));
            return true;
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException or FormatException)
        {
            return false;
        }
    }

    private static string LogIn(Uri endpoint, Arangod arangod)
    {
        using var client = LoopbackHttp.CreateClient();
        return LogIn(client, endpoint, arangod);
    }

    private static string LogIn(HttpClient client, Uri endpoint, Arangod arangod)
    {
        var (user, password) = arangod.Credentials;
        var credentials = new JsonObject { ["username"] = user, ["password"] = password };
        return Send(client, HttpMethod.Post, new Uri(endpoint, "/_open/auth"), credentials)["jwt"]?.ToString()
            ?? throw new FormatException($"it gave {user} no token");
    }

    private static Uri ToUri(JsonNode? endpoint) => new(
        (endpoint?.ToString() ?? "").Replace("tcp://", "http://", StringComparison.Ordinal).Replace("ssl://", "https://", StringComparison.Ordinal));

    private static JsonNode Send(HttpClient client, HttpMethod method, Uri uri, JsonNode? body = null)
    {
        using var timeoutSource = new CancellationTokenSource(Timeout, Deadline.GetClock(TimeProvider.System));
        using var request = new HttpRequestMessage(method, uri) { Content = body is null ? null : new StringContent(body.ToJsonString(), Encoding.UTF8, "application/json") };
        using var httpResponse = client.Send(request, timeoutSource.Token);
        using var reader = new StreamReader(httpResponse.Content.ReadAsStream(timeoutSource.Token));
        var text = reader.ReadToEnd();
        var response = new ArangoResponse((int)httpResponse.StatusCode, text, null);
        return response.IsSuccess && response.Json is { } json ? json : throw new FormatException($"{method} {uri.AbsolutePath}: {response}");
    }
}
