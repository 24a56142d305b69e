using System.Diagnostics.Tracing;
using Armadillo.Testing.Callbacks;

namespace Armadillo.Testing.Hosts;

/// <summary>Notices, until it is disposed, that an application receives a request, or that a test asks it for a service.</summary>
internal sealed class ApplicationUse(ApplicationHost host, Func<bool> isCallerTest) : EventListener
{
    private const string ContainerSource = "Microsoft-Extensions-DependencyInjection";

    /// <summary>A keyword that no event has. Only the events without keywords remain, and so not the long lists of all services.</summary>
    private const EventKeywords NoKeyword = (EventKeywords)(1L << 20);

    private readonly int _requestCount = host.RequestCount;
    private readonly int _containerId = host.ContainerId;
    private volatile bool _hasGivenService;

    public bool IsSeen => _hasGivenService || host.RequestCount > _requestCount;

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == ContainerSource)
        {
            EnableEvents(eventSource, EventLevel.Verbose, NoKeyword);
        }
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        if (eventData is { EventName: "ServiceResolved", Payload: [_, int containerId] } && containerId == _containerId
            && !LibraryWork.IsCurrent && isCallerTest())
        {
            _hasGivenService = true;
        }
    }
}
