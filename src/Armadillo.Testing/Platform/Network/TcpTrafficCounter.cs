using System.Runtime.InteropServices;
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
    // struct tcp_info in linux/tcp.h. The last two fields exist since Linux 4.19.
    private const int StateOffset = 0;
    private const int BytesReceivedOffset = 128;
    private const int BytesSentOffset = 200;
    private const int BytesRetransmittedOffset = 208;

    private static readonly TcpSocketState[] _closedByPeer = [TcpSocketState.CloseWait, TcpSocketState.LastAck, TcpSocketState.Closing];

    /// <summary>Sockets in the other states have no counters to read.</summary>
    private static readonly TcpSocketState[] _connected =
        [TcpSocketState.Established, TcpSocketState.FinWait1, TcpSocketState.FinWait2, .. _closedByPeer];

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

    private static TransferredBytes ParseCounters(ReadOnlySpan<byte> info)
    {
        if (info.Length < BytesRetransmittedOffset + sizeof(long))
        {
            throw new IOException("The kernel does not count the bytes of TCP connections.");
        }

        // bytes_acked would lag behind what the peer has read, because acknowledgements are delayed.
        var sent = MemoryMarshal.Read<long>(info[BytesSentOffset..]) - MemoryMarshal.Read<long>(info[BytesRetransmittedOffset..]);
        var received = MemoryMarshal.Read<long>(info[BytesReceivedOffset..]);
        if (_closedByPeer.Contains((TcpSocketState)info[StateOffset]))
        {
            // The kernel counts the peer's FIN as one byte.
            received--;
        }

        return new TransferredBytes(sent, received);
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

        foreach (var socket in SocketDiagnostics.List(_connected, withInfo: true).Where(socket => socket.IsHeld))
        {
            // Also those of other processes, so that a kernel without counters shows even when this process has no connection.
            var bytes = ParseCounters(socket.Info.Span);
            if (inodes.Contains(socket.Inode))
            {
                _bytesByCookie[socket.Cookie] = bytes;
            }
        }

        return new TransferredBytes(_bytesByCookie.Values.Sum(bytes => bytes.Sent), _bytesByCookie.Values.Sum(bytes => bytes.Received));
    }
}

/// <summary>The number of bytes in each direction.</summary>
internal readonly record struct TransferredBytes(long Sent, long Received);
