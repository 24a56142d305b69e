using System.Globalization;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;

namespace Armadillo.Testing.RabbitMq;

/// <summary>
/// A running RabbitMQ server. After each test that asks for it, its default virtual host has the queues and exchanges that it had before, and no messages.
/// </summary>
[ExclusiveAccess]
public sealed class RabbitMqServer : IDisposable
{
    private readonly HttpClient _http;
    private readonly string _sharedVirtualHost;
    private HashSet<string> _queues = [];
    private HashSet<string> _exchanges = [];
    private int _lastNumber;

    internal RabbitMqServer(Instance instance)
    {
        Instance = instance;
        _http = new HttpClient { BaseAddress = new Uri(instance.Access["managementUrl"]) };
        _sharedVirtualHost = new Uri(ConnectionString).AbsolutePath[1..];
        var credentials = Encoding.UTF8.GetBytes($"{instance.Access["user"]}:{instance.Access["password"]}");
        _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String(credentials));
    }

    /// <summary>The process: kill it, suspend it, read its log.</summary>
    public Instance Instance { get; }

    /// <summary>Address for <c>ConnectionFactory.Uri</c>, with user, password and the default virtual host.</summary>
    public string ConnectionString => Instance.Access["connectionString"];

    /// <summary>Returns the number of messages in each queue of the default virtual host, by the name of the queue.</summary>
    public Task<IReadOnlyDictionary<string, int>> GetQueueLengthsAsync(CancellationToken cancellationToken = default) => GetQueueLengthsAsync(_sharedVirtualHost, cancellationToken);

    /// <inheritdoc/>
    public void Dispose() => _http.Dispose();

    internal async Task<TestVirtualHost> CreateVirtualHostAsync(CancellationToken cancellationToken)
    {
        var name = string.Create(CultureInfo.InvariantCulture, $"test_{Interlocked.Increment(ref _lastNumber)}");
        await SendAsync(HttpMethod.Put, $"vhosts/{name}", new JsonObject(), cancellationToken).ConfigureAwait(false);
        await SendAsync(HttpMethod.Put, $"permissions/{name}/{Uri.EscapeDataString(Instance.Access["user"])}", new JsonObject { ["configure"] = ".*", ["write"] = ".*", ["read"] = ".*" }, cancellationToken).ConfigureAwait(false);
        return new TestVirtualHost(this, name);
    }

    internal Task DeleteVirtualHostAsync(string name) => SendAsync(HttpMethod.Delete, $"vhosts/{name}", content: null, CancellationToken.None);

    internal async Task<IReadOnlyDictionary<string, int>> GetQueueLengthsAsync(string virtualHost, CancellationToken cancellationToken)
    {
        // Without statistics the numbers are those of this moment.
        var queues = await _http.GetFromJsonAsync<JsonArray>($"/api/queues/{virtualHost}?disable_stats=true&enable_queue_totals=true", cancellationToken).ConfigureAwait(false);
        return queues!.ToDictionary(queue => (string)queue!["name"]!, queue => (int?)queue!["messages"] ?? 0);
    }

    internal async Task<IReadOnlyList<string>> DescribeQueuesAsync(CancellationToken cancellationToken)
    {
        var lines = new List<string>();
        foreach (var virtualHost in (await _http.GetFromJsonAsync<JsonArray>("/api/vhosts", cancellationToken).ConfigureAwait(false))!.Select(host => (string)host!["name"]!))
        {
            var lengths = await GetQueueLengthsAsync(Uri.EscapeDataString(virtualHost), cancellationToken).ConfigureAwait(false);
            lines.AddRange(lengths.Select(queue => $"virtual host {virtualHost}, {queue.Value} messages in {queue.Key}"));
        }

        return lines;
    }

    internal async Task RememberAsync(CancellationToken cancellationToken)
    {
        _queues = [.. (await GetQueueLengthsAsync(cancellationToken).ConfigureAwait(false)).Keys];
        _exchanges = [.. await GetExchangesAsync(cancellationToken).ConfigureAwait(false)];
    }

    internal async Task RestoreAsync(CancellationToken cancellationToken)
    {
        foreach (var queue in (await GetQueueLengthsAsync(cancellationToken).ConfigureAwait(false)).Keys)
        {
            await SendAsync(HttpMethod.Delete, $"queues/{_sharedVirtualHost}/{Uri.EscapeDataString(queue)}{(_queues.Contains(queue) ? "/contents" : "")}", content: null, cancellationToken).ConfigureAwait(false);
        }

        foreach (var exchange in (await GetExchangesAsync(cancellationToken).ConfigureAwait(false)).Where(exchange => !_exchanges.Contains(exchange)))
        {
            await SendAsync(HttpMethod.Delete, $"exchanges/{_sharedVirtualHost}/{Uri.EscapeDataString(exchange)}", content: null, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<IEnumerable<string>> GetExchangesAsync(CancellationToken cancellationToken) =>
        (await _http.GetFromJsonAsync<JsonArray>($"/api/exchanges/{_sharedVirtualHost}", cancellationToken).ConfigureAwait(false))!.Select(exchange => (string)exchange!["name"]!);

    private async Task SendAsync(HttpMethod method, string path, JsonObject? content, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(method, $"/api/{path}") { Content = content is null ? null : JsonContent.Create(content) };
        using var response = await _http.SendAsync(request, cancellationToken).ConfigureAwait(false);

        // What disappears with its client may be gone already.
        if (!response.IsSuccessStatusCode && !(method == HttpMethod.Delete && response.StatusCode == System.Net.HttpStatusCode.NotFound))
        {
            throw new InvalidOperationException($"RabbitMQ refused {method} /api/{path}: {await response.Content.ReadAsStringAsync(cancellationToken).ConfigureAwait(false)}");
        }
    }
}
