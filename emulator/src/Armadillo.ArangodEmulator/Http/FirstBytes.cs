using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace Armadillo.ArangodEmulator.Http;

/// <summary>Limits the wait for what a client says first, before Kestrel has the connection and its own limits apply.</summary>
internal static class FirstBytes
{
    /// <summary>
    /// Returns a source that is cancelled after the timeout, or when the server shuts down: clients open spare connections on which they
    /// never say anything, and a shutdown must not wait for those.
    /// </summary>
    public static CancellationTokenSource CreateTimeout(ConnectionContext connection, TimeSpan timeout)
    {
        var shutdown = connection.Features.GetRequiredFeature<IConnectionLifetimeNotificationFeature>().ConnectionClosedRequested;
        var limit = CancellationTokenSource.CreateLinkedTokenSource(shutdown);
        limit.CancelAfter(timeout);
        return limit;
    }
}
