using System.Collections.Concurrent;
using System.Diagnostics.Tracing;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Links;

namespace Armadillo.Testing.CallSites;

/// <summary>
/// Knows which lines are waiting for an <see cref="HttpClient"/>. It listens to events, because an activity would add the header
/// <c>traceparent</c> to each call.
/// </summary>
/// <param name="sites">Takes the stacks.</param>
/// <param name="ports">The ports of the swept servers.</param>
internal sealed class HttpClientCalls(SiteSource sites, IReadOnlySet<int> ports) : EventListener
{
    private readonly ConcurrentDictionary<RunningCall, Sender> _running = [];

    /// <summary>One method of the client writes both events of a call.</summary>
    private readonly AsyncLocal<RunningCall?> _current = new();

    /// <summary>
    /// Returns the lines of the calls that may have sent a request. The events name no connection, so these are the calls to its path that
    /// are not waiting for the response to another request.
    /// </summary>
    /// <param name="port">The port of its server.</param>
    /// <param name="exchange">The request.</param>
    public List<Sender> Claim(int port, WireExchange exchange)
    {
        var path = exchange.Request.HttpTarget?.Path;
        var candidates = _running.Where(call => call.Key.Port == port && call.Key.Path == path && !call.Key.IsWaiting).ToList();
        if (candidates.DistinctBy(call => (call.Value.Site, call.Value.Origin)).Count() == 1)
        {
            candidates[0].Key.Exchange = exchange;
        }

        return candidates.ConvertAll(call => call.Value);
    }

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == "System.Net.Http")
        {
            EnableEvents(eventSource, EventLevel.Informational);
        }
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData) => HookBoundary.Run(SiteSource.Purpose, () =>
    {
        if (eventData is { EventName: "RequestStart", Payload: [_, _, int port, string target, ..] })
        {
            var call = _current.Value = new RunningCall(port, RemoveQuery(target), _current.Value);
            if (ports.Contains(port))
            {
                _running[call] = sites.Take();
            }
        }
        else if (eventData.EventName == "RequestStop" && _current.Value is { } ended)
        {
            _running.TryRemove(ended, out _);
            _current.Value = ended.Outer;
        }
    });

    private static string RemoveQuery(string target) => target.Split('?')[0];

    private sealed class RunningCall(int port, string path, RunningCall? outer)
    {
        public int Port => port;

        public string Path => path;

        /// <summary>The last request that the call has sent. A retry of the client is another request of the same call.</summary>
        public WireExchange? Exchange { get; set; }

        public bool IsWaiting => Exchange is { IsForwarded: false, IsAbandoned: false };

        /// <summary>The call whose message handler makes this one, for example to get a token.</summary>
        public RunningCall? Outer => outer;
    }
}
