using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Nodes;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.RabbitMq.Protocol;

/// <summary>The HTTP API of the management plugin. Paths are given as segments, which are escaped here.</summary>
internal sealed class ManagementApi : IDisposable
{
    /// <summary>Statistics are collected every five seconds. Without them, the server reports the state of this moment.</summary>
    private const string WithoutStatistics = "?disable_stats=true&enable_queue_totals=true";

    private readonly HttpClient _http = LoopbackHttp.CreateClient();

    public ManagementApi(Login login)
    {
        var credentials = Encoding.UTF8.GetBytes($"{login.User}:{login.Password}");
        _http.BaseAddress = new Uri($"{login.ManagementUrl.AbsoluteUri.TrimEnd('/')}/");
        _http.Timeout = TimeSpan.FromSeconds(100);
        _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String(credentials));
    }

    /// <summary>On a server that others run, the only virtual host that the reset may see and change. Null: the whole server.</summary>
    public string? Scope { get; set; }

    /// <summary>Returns the path of a list or of the definitions, within the scope.</summary>
    public string[] GetScopedPath(string section) => Scope is null ? [section] : [section, Scope];

    public async Task<JsonNode> GetAsync(IReadOnlyList<string> path, CancellationToken cancellationToken) =>
        JsonNode.Parse((await SendAsync(HttpMethod.Get, path, content: null, cancellationToken).ConfigureAwait(false))!)!;

    /// <returns>The object; null when it does not exist.</returns>
    public async Task<JsonNode?> FindAsync(IReadOnlyList<string> path, CancellationToken cancellationToken) =>
        await SendAsync(HttpMethod.Get, path, content: null, cancellationToken, mayBeMissing: true).ConfigureAwait(false) is { } body
            ? JsonNode.Parse(body)
            : null;

    public async Task<List<JsonNode>> ListAsync(IReadOnlyList<string> path, CancellationToken cancellationToken) =>
        [.. (await GetAsync(path, cancellationToken).ConfigureAwait(false)).AsArray().OfType<JsonNode>()];

    public Task PutAsync(IReadOnlyList<string> path, JsonObject content, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Put, path, content, cancellationToken);

    /// <summary>Creates an object, but never changes one that exists.</summary>
    /// <returns>Whether it is new.</returns>
    public async Task<bool> TryCreateAsync(IReadOnlyList<string> path, JsonObject content, CancellationToken cancellationToken) =>
        await SendAsync(HttpMethod.Put, path, content, cancellationToken, mustBeNew: true).ConfigureAwait(false) is not null;

    public Task PostAsync(IReadOnlyList<string> path, JsonObject content, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Post, path, content, cancellationToken);

    public Task GrantAllAsync(string virtualHost, string user, CancellationToken cancellationToken) =>
        PutAsync(["permissions", virtualHost, user], new() { ["configure"] = ".*", ["write"] = ".*", ["read"] = ".*" }, cancellationToken);

    /// <returns>Whether it existed. What belongs to a client or to another object may be gone already.</returns>
    public async Task<bool> DeleteAsync(IReadOnlyList<string> path, CancellationToken cancellationToken) =>
        await SendAsync(HttpMethod.Delete, path, content: null, cancellationToken, mayBeMissing: true).ConfigureAwait(false) is not null;

    public void Dispose() => _http.Dispose();

    private async Task<string?> SendAsync(
        HttpMethod method,
        IReadOnlyList<string> path,
        JsonObject? content,
        CancellationToken token,
        bool mustBeNew = false,
        bool mayBeMissing = false)
    {
        var address = $"api/{string.Join('/', path.Select(Uri.EscapeDataString))}";

        // Not for the definitions, from which version 3.10 then leaves out all queues.
        using var request = new HttpRequestMessage(method, path[0] is "queues" or "connections" ? address + WithoutStatistics : address);
        request.Content = content is null ? null : JsonContent.Create(content);
        if (mustBeNew)
        {
            request.Headers.IfNoneMatch.Add(EntityTagHeaderValue.Any);

            // The server refuses without reading the body, and may then close the connection under the next request.
            request.Headers.ConnectionClose = true;
        }

        using var response = await _http.SendAsync(request, token).ConfigureAwait(false);
        var body = await response.Content.ReadAsStringAsync(token).ConfigureAwait(false);
        return response.IsSuccessStatusCode ? body
            : mayBeMissing && response.StatusCode == HttpStatusCode.NotFound ? null
            : mustBeNew && response.StatusCode == HttpStatusCode.PreconditionFailed ? null
            : throw new InvalidOperationException($"RabbitMQ refused {method} /{address} with status {(int)response.StatusCode}: {body}");
    }
}
