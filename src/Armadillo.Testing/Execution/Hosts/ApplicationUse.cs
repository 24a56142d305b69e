using System.Collections.Concurrent;
using System.Diagnostics.Tracing;
using Armadillo.Testing.Callbacks;

namespace Armadillo.Testing.Hosts;

/// <summary>Notices, until it is disposed, that some applications receive a request, or that a test asks them for a service.</summary>
internal sealed class ApplicationUse(IEnumerable<ApplicationHost> hosts, Func<bool> isCallerTest) : EventListener
{
    private const string ContainerSource = "Microsoft-Extensions-DependencyInjection";

    /// <summary>A keyword that no event has. Only the events without keywords remain, and so not the long lists of all services.</summary>
    private const EventKeywords NoKeyword = (EventKeywords)(1L << 20);

    private readonly Dictionary<ApplicationHost, int> _requestCounts =
        hosts.Distinct().ToDictionary(host => host, host => host.RequestCount);
    private readonly ConcurrentDictionary<int, bool> _askedContainers = [];

    public bool Includes(ApplicationHost host) =>
        _askedContainers.ContainsKey(host.ContainerId) || host.RequestCount > _requestCounts[host];

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == ContainerSource)
        {
            EnableEvents(eventSource, EventLevel.Verbose, NoKeyword);
        }
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        if (eventData is { EventName: "ServiceResolved", Payload: [_, int containerId] } && !LibraryWork.IsCurrent && isCallerTest())
        {
            _askedContainers[containerId] = true;
        }
    }
}
