using System.Runtime.Versioning;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Network;

/// <summary>
/// Adds up the TCP payload of a process and its descendants. Linux counts bytes per connection, not per process, and discards the count
/// when the connection closes. A closed connection therefore keeps the count of the last measurement that saw it.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed class TcpTrafficCounter(int pid, long startTicks)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<ulong, TransferredBytes> _bytesByCookie = [];

    /// <summary>Returns the totals, or <see langword="null"/> when the system does not show the connections of the process.</summary>
    public TransferredBytes? Measure()
    {
        // Without the lock, an older count could replace a newer one.
        lock (_lock)
        {
            return FileErrors.ReadOr(null, UpdateTotals);
        }
    }

    private TransferredBytes? UpdateTotals()
    {
        // The kernel lists only the connections of the caller's network namespace.
        if (new FileInfo($"/proc/{pid}/ns/net").LinkTarget != new FileInfo("/proc/self/ns/net").LinkTarget)
        {
            return null;
        }

        var inodes = OpenSockets.GetInodes(pid).ToHashSet(StringComparer.Ordinal);
        foreach (var descendant in ProcessSnapshot.Take().GetDescendants(pid))
        {
            // A descendant that has just exited, or runs as another user, does not show its sockets.
            FileErrors.Ignore(() => inodes.UnionWith(OpenSockets.GetInodes(descendant.Pid)));
        }

        if (!ProcStat.IsRunning(pid, startTicks))
        {
            return null;
        }

        foreach (var connection in SocketDiagnostics.ReadConnections().Where(connection => inodes.Contains(connection.Inode)))
        {
            _bytesByCookie[connection.Cookie] = connection.Bytes;
        }

        return new TransferredBytes(_bytesByCookie.Values.Sum(bytes => bytes.Sent), _bytesByCookie.Values.Sum(bytes => bytes.Received));
    }
}
