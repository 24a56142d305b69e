using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Armadillo.Testing.Bundles;
using Armadillo.Testing.Network;

namespace Armadillo.Testing.Diagnostics;

/// <summary>
/// A local web page for a running topology, with states, live logs, a timeline, and buttons that control the servers. Requests need the
/// token in its address. The command <c>armadillo ps</c> lists a user's pages.
/// </summary>
public sealed class TopologyPage : IAsyncDisposable
{
    private readonly Topology _topology;
    private readonly HttpListener _listener = new();
    private readonly PortLease _lease;
    private readonly string _token = RandomNumberGenerator.GetHexString(32, lowercase: true);
    private readonly TopologyPageEntry _entry;
    private readonly Task _serveTask;
    private readonly bool _belongsToTests;

    /// <summary>One for each failed test that waits for the developer.</summary>
    private readonly ConcurrentDictionary<TaskCompletionSource, bool> _waitingTests = [];
    private readonly TaskCompletionSource _stopRequested = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private TopologyPage(Topology topology, PortLease lease, bool belongsToTests)
    {
        _belongsToTests = belongsToTests;
        _topology = topology;
        _lease = lease;
        _listener.Prefixes.Add($"http://127.0.0.1:{lease.Port}/");
        _listener.Start();
        try
        {
            _entry = TopologyPageEntry.Register(topology.Name, topology.ServerDescription, topology.Workspace.Directory, new Uri($"http://127.0.0.1:{lease.Port}/"), _token);
        }
        catch
        {
            _listener.Close();
            lease.Dispose();
            throw;
        }

        _serveTask = ServeAsync();
    }

    /// <summary>The address to open in a browser. Contains the token.</summary>
    public Uri Address => _entry.AddressWithToken;

    /// <summary>Completes when a stop of the topology was requested, for example by <c>armadillo stop</c>.</summary>
    public Task StopRequested => _stopRequested.Task;

    /// <summary>Runs commands about what the servers contain, such as <c>armadillo db list</c>. Gets the words after <c>armadillo</c> and returns what to print.</summary>
    internal Func<IReadOnlyList<string>, CancellationToken, Task<string>>? CommandHandler { get; set; }

    /// <summary>Waits for the command <c>armadillo continue</c>, which lets all tests that wait here continue.</summary>
    /// <param name="timeout">The longest wait.</param>
    internal async Task WaitForContinueAsync(TimeSpan timeout)
    {
        var waitingTest = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _waitingTests[waitingTest] = true;
        await waitingTest.Task.WaitAsync(timeout, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _waitingTests.TryRemove(waitingTest, out _);
    }

    /// <summary>Serves the page until it is disposed.</summary>
    public static TopologyPage Serve(Topology topology) => Serve(topology, belongsToTests: false);

    /// <inheritdoc cref="Serve(Topology)"/>
    internal static TopologyPage Serve(Topology topology, bool belongsToTests)
    {
        ArgumentNullException.ThrowIfNull(topology);
        return new TopologyPage(topology, topology.Parts.Services.Planner.LeasePort(), belongsToTests);
    }

    /// <summary>Stops serving. The topology keeps running.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_listener.IsListening)
        {
            _entry.Remove();

            // Not preceded by Stop: on Unix the second of the two calls binds the port again, which another process may have by then.
            _listener.Close();
            await _serveTask.ConfigureAwait(false);
            _lease.Dispose();
        }
    }

    private async Task ServeAsync()
    {
        while (_listener.IsListening)
        {
            HttpListenerContext context;
            try
            {
                context = await _listener.GetContextAsync().ConfigureAwait(false);
            }
            catch (Exception e) when (e is HttpListenerException or ObjectDisposedException or InvalidOperationException)
            {
                return;
            }

            _ = RespondAsync(context);
        }
    }

    private async Task RespondAsync(HttpListenerContext context)
    {
        var (status, contentType, text) = (HttpStatusCode.OK, "text/plain", "");
        try
        {
            var receivedToken = context.Request.Headers["X-Token"] ?? context.Request.QueryString["token"] ?? "";
            (status, contentType, text) = CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(receivedToken), Encoding.UTF8.GetBytes(_token))
                ? await RouteAsync(context.Request, context.Request.Url!.AbsolutePath.Trim('/').Split('/')).ConfigureAwait(false)
                : (HttpStatusCode.Forbidden, contentType, "The token is missing or wrong. Use the whole address that was printed.");
        }
        catch (Exception e)
        {
            (status, text) = (HttpStatusCode.Conflict, e.Message);
        }

        try
        {
            context.Response.StatusCode = (int)status;
            context.Response.ContentType = $"{contentType}; charset=utf-8";
            context.Response.Headers["Cache-Control"] = "no-store";
            context.Response.Headers["Referrer-Policy"] = "no-referrer";
            var bytes = Encoding.UTF8.GetBytes(text);
            context.Response.ContentLength64 = bytes.Length;
            await context.Response.OutputStream.WriteAsync(bytes).ConfigureAwait(false);
            context.Response.Close();
        }
        catch (Exception e) when (e is HttpListenerException or ObjectDisposedException or IOException)
        {
            // The browser has disconnected.
        }
    }

    private async Task<(HttpStatusCode Status, string Type, string Text)> RouteAsync(HttpListenerRequest request, string[] path)
    {
        switch (request.HttpMethod, path)
        {
            case ("POST", ["command"]) when CommandHandler is { } run:
                var words = await JsonSerializer.DeserializeAsync(request.InputStream, BundleJson.Default.StringArray).ConfigureAwait(false);
                return (HttpStatusCode.OK, "text/plain", await run(words!, CancellationToken.None).ConfigureAwait(false));
            case ("GET", [""]):
                return (HttpStatusCode.OK, "text/html", FailureBundle.ComposePage(data: null));
            case ("GET", ["data"]):
                var data = BundleSnapshot.Take(_topology, _topology.Parts.Secrets, test: null, failure: null, []);
                return (HttpStatusCode.OK, "application/json", JsonSerializer.Serialize(data, BundleJson.Default.BundleData));
            case ("GET", ["health"]):
                var results = await _topology.CheckHealthAsync().ConfigureAwait(false);
                var health = results.Select(result => new BundleHealth(
                    result.Instance, result.Health == InstanceHealth.Healthy, _topology.Parts.Secrets.Apply(result.Detail)));
                return (HttpStatusCode.OK, "application/json", JsonSerializer.Serialize([.. health], BundleJson.Default.BundleHealthArray));
            case ("GET", ["instances", var name, "access", var valueName]):
                return (HttpStatusCode.OK, "text/plain", _topology[Uri.UnescapeDataString(name)].Access[Uri.UnescapeDataString(valueName)]);
            case ("POST", ["stop"]) when _belongsToTests:
                throw new InvalidOperationException($"Topology '{_topology.Name}' belongs to tests that run in process {Environment.ProcessId}. End them, or stop single servers.");
            case ("POST", ["stop"]):
                _stopRequested.TrySetResult();
                return (HttpStatusCode.OK, "text/plain", "");
            case ("POST", ["continue"]):
                if (_waitingTests.IsEmpty)
                {
                    throw new InvalidOperationException("No failed test is waiting.");
                }

                _waitingTests.Keys.ToList().ForEach(waitingTest => waitingTest.TrySetResult());
                return (HttpStatusCode.OK, "text/plain", "");
            case ("POST", ["instances", var name, var action]):
                await ActAsync(_topology[Uri.UnescapeDataString(name)], action).ConfigureAwait(false);
                return (HttpStatusCode.OK, "text/plain", "");
            default:
                return (HttpStatusCode.NotFound, "text/plain", "There is no such page.");
        }
    }

    private static Task ActAsync(Instance instance, string action) => action switch
    {
        "start" => instance.StartAsync(),
        "stop" => instance.StopAsync(),
        "restart" => instance.RestartAsync(),
        "suspend" => instance.SuspendAsync(),
        "resume" => instance.ResumeAsync(),
        "kill" => instance.KillAsync(),
        _ => throw new ArgumentException($"'{action}' is not an action. Use start, stop, restart, suspend, resume, kill.", nameof(action)),
    };
}
