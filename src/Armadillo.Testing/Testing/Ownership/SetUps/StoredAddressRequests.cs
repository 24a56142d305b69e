using System.Diagnostics.Tracing;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Topologies;

namespace Armadillo.Testing.Ownership;

/// <summary>
/// Tells a set-up that its code sends an HTTP request to a topology, with whichever client. It listens to events, because an activity would
/// add the header <c>traceparent</c> to each request.
/// </summary>
internal sealed class StoredAddressRequests : EventListener
{
    private static readonly Lazy<StoredAddressRequests> _listener = new(static () => new StoredAddressRequests());

    /// <summary>Starts the only listener of the process, unless it is running.</summary>
    public static void Listen() => _ = _listener.Value;

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == "System.Net.Http")
        {
            EnableEvents(eventSource, EventLevel.Informational);
        }
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        if (eventData is { EventName: "RequestStart", Payload: [_, _, int port, ..] } && !LibraryWork.IsCurrent)
        {
            HookBoundary.Run("find the class set-up that sends a request", () =>
            {
                if (TopologyPorts.Find(port) is { } topology)
                {
                    SetUpScope.Current?.SetUp.NoteRequest(topology);
                }
            });
        }
    }
}
