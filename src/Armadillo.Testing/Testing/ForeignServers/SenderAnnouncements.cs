using Armadillo.Testing.Callbacks;
using Armadillo.Testing.CallSites;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Links;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.ForeignServers;

/// <summary>Tells the <see cref="Declarations"/> of a topology in whose execution context a client connects or sends a request.</summary>
internal static class SenderAnnouncements
{
    private const string Purpose = "find out whether a test sends a request";

    private static bool IsInApplication => ApplicationWatch.Current is not null || ApplicationThreads.Current is not null;

    /// <summary>Announces a connection or a request that the calling code is about to send to a port.</summary>
    public static void Announce(int port, string request) => HookBoundary.Run(Purpose, () =>
    {
        foreach (var topology in ApplicationWatch.Topologies)
        {
            if (topology.Parts.Links is { } links && links.FindTargetForTests(port) is { Protocol: not null })
            {
                links.Declarations.Announce(port, request, IsInTest(topology));
            }
        }
    });

    /// <summary>Announces a command that a driver is about to send, by the first tags of its activity.</summary>
    public static void AnnounceCommand(DriverTracing driver, IEnumerable<KeyValuePair<string, object?>> tags)
    {
        if (driver.NameDeclaration?.Invoke(tags) is { } name && DriverCommands.FindNumber(tags, driver.PortTags) is { } port)
        {
            Announce((int)port, name);
        }
    }

    /// <summary>Notes the connection that a command of an application has used, by the last tags of its activity.</summary>
    public static void NoteSession(DriverTracing driver, IEnumerable<KeyValuePair<string, object?>> tags)
    {
        if (driver.NameDeclaration is null || !IsInApplication)
        {
            return;
        }

        if (DriverCommands.FindNumber(tags, driver.PortTags) is { } port
            && DriverCommands.FindNumber(tags, driver.SessionIdTags) is { } session)
        {
            foreach (var topology in ApplicationWatch.Topologies)
            {
                topology.Parts.Links?.Declarations.NoteSessionOfApplication((int)port, session);
            }
        }
    }

    /// <summary>Announces a request of the HTTP client that a kit gives to tests.</summary>
    public static void AnnounceRequest(Topology topology, HttpRequestMessage request)
    {
        if (topology.Parts.Links is not { } links || request.RequestUri is not { IsAbsoluteUri: true } address
            || links.FindTargetForTests(address.Port) is not { Protocol: HttpWireProtocol protocol } target)
        {
            return;
        }

        if (IsInApplication)
        {
            links.Declarations.Doubt(target.Server);
        }
        else if (protocol.MayDeclare(address.AbsolutePath) && IsInTest(topology))
        {
            request.Headers.Add(HttpBody.TestHeader, "true");
        }
    }

    /// <summary>A host that no fixture has started has the clients and the addresses of the tests, so nothing tells it from them.</summary>
    private static bool IsInTest(Topology topology) => !IsInApplication
        && LocalFailurePoints.Current is { RunningTest: not null }
        && ApplicationWatch.Of(topology).ToList() is [{ IsCopy: false }]
        && topology.Activity.Hosts.Count() == 1;
}
