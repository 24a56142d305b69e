using System.Collections.Concurrent;
using System.Diagnostics.Tracing;

namespace Armadillo.Testing.Sweeps;

/// <summary>
/// Knows which lines are waiting for an <see cref="HttpClient"/>. It listens to events, because an activity would add the header
/// <c>traceparent</c> to each call.
/// </summary>
/// <param name="sites">Takes the stacks.</param>
/// <param name="ports">The ports of the swept servers.</param>
internal sealed class HttpClientCalls(SiteSource sites, IReadOnlySet<int> ports) : EventListener
{
    private readonly ConcurrentDictionary<RunningCall, CallSite?> _running = [];

    /// <summary>One method of the client writes both events of a call.</summary>
    private readonly AsyncLocal<RunningCall?> _current = new();

    /// <summary>Returns the lines of the calls that may have sent a request. The events name no connection.</summary>
    /// <param name="port">The port of its server.</param>
    /// <param name="text">Its method and path.</param>
    public List<CallSite?> List(int port, string text)
    {
        var path = RemoveQuery(text[(text.IndexOf(' ', StringComparison.Ordinal) + 1)..]);
        return [.. _running.Where(call => call.Key.Port == port && call.Key.Path == path).Select(call => call.Value)];
    }

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == "System.Net.Http")
        {
            EnableEvents(eventSource, EventLevel.Informational);
        }
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData) => SiteSource.Shield(() =>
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

        /// <summary>The call whose message handler makes this one, for example to get a token.</summary>
        public RunningCall? Outer => outer;
    }
}
