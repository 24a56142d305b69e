using System.Net;
using System.Net.Sockets;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Network;

/// <summary>The TCP connections that this process has opened to servers on this machine.</summary>
internal static class OwnConnections
{
    /// <summary>Whether this process holds the client's end of a connection; null when that cannot be found out.</summary>
    public static bool? Contains(Uri server, int clientPort)
    {
        if (!HostPlatform.IsLinux || !IPAddress.TryParse(server.Host, out var address)
            || address.AddressFamily != AddressFamily.InterNetwork)
        {
            return null;
        }

        var ends = (new IPEndPoint(IPAddress.Loopback, clientPort), new IPEndPoint(address, server.Port));
        return TcpTable.Find([ends]).GetValueOrDefault(ends) is { IsHeld: true } socket
            ? OpenSockets.Holds(Environment.ProcessId, socket.Inode)
            : null;
    }
}
