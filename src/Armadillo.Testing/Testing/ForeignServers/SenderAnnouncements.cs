using System.Diagnostics.Tracing;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Links;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.ForeignServers;

/// <summary>Tells the <see cref="Declarations"/> of a topology whether the code that connects or sends a request is a test.</summary>
internal static class SenderAnnouncements
{
    private const string Purpose = "find out whether a test sends a request";

    private static readonly Lazy<HttpRequests> _httpRequests = new();

    public static void ListenToHttp() => _ = _httpRequests.Value;

    /// <summary>Announces something that the calling code is about to send.</summary>
    /// <param name="port">Its destination.</param>
    /// <param name="nameRequest">Gets the protocol of that port, and names the request; null if it declares nothing.</param>
    public static void Announce(int port, Func<IWireProtocol, string?> nameRequest) => HookBoundary.Run(Purpose, () =>
    {
        foreach (var topology in ApplicationWatch.Topologies)
        {
            if (topology.Parts.Links is { } links && links.FindProtocolForTests(port) is { } protocol && nameRequest(protocol) is { } name)
            {
                links.Declarations.Announce(port, name, IsTest(topology));
            }
        }
    });

    /// <summary>The context proves a test only as long as tests cannot call the code of an application in their own context.</summary>
    private static bool IsTest(Topology topology)
    {
        var isInApplication = ApplicationWatch.Current is not null || ApplicationThreads.Current is not null;
        if (isInApplication || LocalFailurePoints.Current is not { RunningTest: not null })
        {
            return false;
        }

        // Nothing shows whether a test has taken the services of a copy, or of a host that no fixture has started.
        return ApplicationWatch.Of(topology).ToList() is [{ IsCopy: false, UnusedServers.AreServicesUsed: false }]
            && topology.Activity.Hosts.Count() == 1;
    }

    /// <summary>Listens to events, because an activity would add the header <c>traceparent</c> to each request.</summary>
    private sealed class HttpRequests : EventListener
    {
        protected override void OnEventSourceCreated(EventSource eventSource)
        {
            if (eventSource.Name == "System.Net.Http")
            {
                EnableEvents(eventSource, EventLevel.Informational);
            }
        }

        protected override void OnEventWritten(EventWrittenEventArgs eventData)
        {
            if (eventData is { EventName: "RequestStart", Payload: [_, _, int port, string target, ..] })
            {
                var path = target.Split('?')[0];
                Announce(port, protocol => protocol is HttpWireProtocol http && http.MayDeclare(path) ? path : null);
            }
        }
    }
}
