using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Topologies;

/// <summary>The last requests that this process sent to the servers of a topology, with any <see cref="HttpClient"/> or with Npgsql.</summary>
internal sealed partial class RequestLog(IReadOnlyList<Instance> instances) : IDisposable
{
    private const int MaxRequests = 5000;
    private const int MaxTextLength = 500;

    private readonly ConcurrentQueue<ServerRequest> _requests = [];
    private ActivityListener? _listener;
    private IDisposable? _httpWatch;
    private volatile AddressMatch? _lastMatch;
    private long _count;

    /// <summary>The requests, in the order in which they completed.</summary>
    public IReadOnlyList<ServerRequest> Requests => [.. _requests];

    /// <summary>The <see cref="ServerRequest.Number"/> of the last request.</summary>
    public long Count => Interlocked.Read(ref _count);

    /// <summary>Called in the execution context of the sender of a request, with its server. Returns the sender's test, if any.</summary>
    public Func<Instance, TestIdentity?>? NoteSender { get; set; }

    /// <summary>Called in the execution context of a test that has sent an HTTP request, with the server and its response.</summary>
    public Action<TestIdentity, Instance, HttpResponseMessage>? OnResponse { get; set; }

    /// <summary>Called in the execution context of code that has run a statement that changes rows, with its server.</summary>
    public Action<Instance>? OnWrite { get; set; }

    /// <summary>The main database of each server whose address code has asked for, by the name of the server.</summary>
    public ConcurrentDictionary<string, string> MainDatabases { get; } = [];

    /// <summary>Records until it is disposed.</summary>
    public void Start()
    {
        _httpWatch = HttpRequestWatch.Add(address => FindInstance(address.Host, address.Port) is not null, AddHttp);
        _listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name is "Npgsql",
            Sample = (ref _) => LibraryWork.IsPolling ? ActivitySamplingResult.None : ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = Add,
        };
        HookBoundary.Listen("add a request to its log", _listener);
    }

    public void Dispose()
    {
        _listener?.Dispose();
        _httpWatch?.Dispose();
    }

    [GeneratedRegex(@"^\s*(INSERT\s+INTO|UPDATE|DELETE\s+FROM|MERGE\s+INTO)\s", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    public static partial Regex WritingStatement();

    private void AddHttp(Activity activity, HttpResponseMessage? response)
    {
        Add(activity);
        if (OnResponse is { } onResponse && !LibraryWork.IsCurrent && response?.RequestMessage?.RequestUri is { } address
            && FindInstance(address.Host, address.Port) is { } instance && NoteSender?.Invoke(instance) is { } test)
        {
            onResponse(test, instance, response);
        }
    }

    private void Add(Activity activity)
    {
        if (LibraryWork.IsPolling)
        {
            return;
        }

        // Npgsql 8 and 9 use other names than version 10.
        if ((activity.GetTagItem("server.port") ?? activity.GetTagItem("net.peer.port")) is not int port
            || (activity.GetTagItem("server.address") ?? activity.GetTagItem("net.peer.ip")) is not string host
            || FindInstance(host, port) is not { } instance)
        {
            return;
        }

        var error = activity.GetTagItem("error.type") as string ?? activity.GetTagItem("db.response.status_code") as string;
        var address = activity.GetTagItem("url.full") is string url ? new Uri(url) : null;
        if (error is not null && address is not null && instance.Endpoint is { Scheme: "http" or "https" } endpoint && endpoint.Scheme != address.Scheme)
        {
            // The connection error does not say this.
            error += $", sent with {address.Scheme} to a server that speaks {endpoint.Scheme}";
        }

        var text = address is not null
            ? $"{activity.GetTagItem("http.request.method")} {address.PathAndQuery}"
            : (activity.GetTagItem("db.query.text") ?? activity.GetTagItem("db.statement")) as string ?? activity.DisplayName;
        if (error is null && !LibraryWork.IsCurrent && WritingStatement().IsMatch(text))
        {
            OnWrite?.Invoke(instance);
        }

        text = instance.Log.HideSecrets(text);
        _requests.Enqueue(new ServerRequest(
            activity.StartTimeUtc,
            activity.Duration,
            instance.Name,
            text.Length > MaxTextLength ? $"{text[..MaxTextLength]} ..." : text,
            activity.GetTagItem("http.response.status_code") switch
            {
                401 => $"401, sent {HttpRequestWatch.DescribeCredentials(activity)}",
                var status => status?.ToString() ?? error ?? "ok",
            },
            error is not null || activity.Status == ActivityStatusCode.Error)
        {
            IsOwn = LibraryWork.IsCurrent,
            Test = LibraryWork.IsCurrent ? null : NoteSender?.Invoke(instance),
            Number = Interlocked.Increment(ref _count),
            Database = (activity.GetTagItem("db.namespace") ?? activity.GetTagItem("db.name")) as string,
            Ending = text.Length > MaxTextLength ? text[^MaxTextLength..] : "",
        });
        if (_requests.Count > MaxRequests)
        {
            _requests.TryDequeue(out _);
        }
    }

    /// <summary>Remembers the last match, because it runs for each query.</summary>
    private Instance? FindInstance(string host, int port)
    {
        if (_lastMatch is { } last && last.Host == host && last.Port == port && instances.Contains(last.Instance))
        {
            return last.Instance;
        }

        var instance = SearchInstances(host, port);
        if (instance is not null)
        {
            _lastMatch = new AddressMatch(host, port, instance);
        }

        return instance;
    }

    private Instance? SearchInstances(string host, int port) => instances.FirstOrDefault(instance =>
        instance.Endpoint is { } endpoint
        && (endpoint.Port == port
            || instance.Plan.Allocation.Ports.Concat(instance.Plan.Allocation.ClientPorts).Any(own => own.Value == port))
        && (endpoint.Host == host || (endpoint.IsLoopback && IsLoopback(host))));

    private static bool IsLoopback(string host) => host == "localhost" || (IPAddress.TryParse(host, out var address) && IPAddress.IsLoopback(address));

    private sealed record AddressMatch(string Host, int Port, Instance Instance);
}

/// <summary>One request.</summary>
/// <param name="Time">When it was sent.</param>
/// <param name="Duration">Until the answer or the failure.</param>
/// <param name="Instance">The server.</param>
/// <param name="Text">Method and path, or the SQL command.</param>
/// <param name="Result">Status code or kind of error.</param>
/// <param name="HasFailed">Whether the result is an error.</param>
internal sealed record ServerRequest(DateTimeOffset Time, TimeSpan Duration, string Instance, string Text, string Result, bool HasFailed)
{
    /// <summary>Whether this library has sent it for its own purposes, for example as a health check.</summary>
    [JsonIgnore]
    public bool IsOwn { get; init; }

    /// <summary>The test that has sent it; null when that is unknown.</summary>
    [JsonIgnore]
    public TestIdentity? Test { get; init; }

    /// <summary>Its position among all requests of the topology, from 1.</summary>
    [JsonIgnore]
    public long Number { get; init; }

    /// <summary>The database of an SQL command; otherwise null.</summary>
    [JsonIgnore]
    public string? Database { get; init; }

    /// <summary>The end of a text that was cut, which in a long query has the tables and the order; otherwise empty.</summary>
    [JsonIgnore]
    public string Ending { get; init; } = "";
}
