using System.Globalization;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Armadillo.Testing.Native;
using Microsoft.Win32.SafeHandles;

namespace Armadillo.Testing.Network;

/// <summary>Asks the kernel for the byte counters of the TCP connections in this network namespace, as ss does (sock_diag(7)).</summary>
[SupportedOSPlatform("linux")]
internal static partial class SocketDiagnostics
{
    private const int NetlinkFamily = 16;
    private const int DatagramCloseOnExec = 0x80002;
    private const int SockDiagProtocol = 4;
    private const byte IPv4Family = 2;
    private const byte IPv6Family = 10;
    private const byte TcpProtocol = 6;

    // linux/netlink.h
    private const int HeaderLength = 16;
    private const int AttributeHeaderLength = 4;
    private const int MaxDatagramLength = 32 * 1024;
    private const ushort DumpRequestFlags = 0x301;
    private const ushort DoneMessage = 3;
    private const ushort SocketMessage = 20;

    // struct inet_diag_req_v2 and struct inet_diag_msg in linux/inet_diag.h
    private const int RequestLength = 56;
    private const int CookieOffset = 44;
    private const int InodeOffset = 68;
    private const int AttributesOffset = 72;
    private const ushort TcpInfoAttribute = 2;

    // struct tcp_info in linux/tcp.h. The last two fields exist since Linux 4.19.
    private const int StateOffset = 0;
    private const int BytesReceivedOffset = 128;
    private const int BytesSentOffset = 200;
    private const int BytesRetransmittedOffset = 208;

    /// <summary>One bit for each state: CLOSE_WAIT, LAST_ACK and CLOSING.</summary>
    private const int StatesClosedByPeer = (1 << 8) | (1 << 9) | (1 << 11);

    /// <summary>ESTABLISHED, FIN_WAIT1, FIN_WAIT2 and the states above. Sockets in the other states have no counters to read.</summary>
    private const int ConnectedStates = (1 << 1) | (1 << 4) | (1 << 5) | StatesClosedByPeer;

    /// <summary>Reads the counters of all connections that are open in some process.</summary>
    /// <exception cref="IOException">The kernel does not report them.</exception>
    public static List<TcpCounters> ReadConnections()
    {
        var descriptor = CreateSocket(NetlinkFamily, DatagramCloseOnExec, SockDiagProtocol);
        if (descriptor < 0)
        {
            throw CreateError("socket");
        }

        using var socket = new SafeFileHandle(descriptor, ownsHandle: true);
        var connections = new List<TcpCounters>();
        var buffer = new byte[MaxDatagramLength];
        foreach (var family in (byte[])[IPv4Family, IPv6Family])
        {
            SendRequest(socket, family);
            var hasMore = true;
            while (hasMore)
            {
                hasMore = ParseDatagram(Receive(socket, buffer), connections);
            }
        }

        return connections;
    }

    private static unsafe void SendRequest(SafeFileHandle socket, byte family)
    {
        var request = new byte[HeaderLength + RequestLength];
        MemoryMarshal.Write(request, request.Length);
        MemoryMarshal.Write(request.AsSpan(4), SocketMessage);
        MemoryMarshal.Write(request.AsSpan(6), DumpRequestFlags);
        request[HeaderLength] = family;
        request[HeaderLength + 1] = TcpProtocol;
        request[HeaderLength + 2] = 1 << (TcpInfoAttribute - 1);
        MemoryMarshal.Write(request.AsSpan(HeaderLength + 4), ConnectedStates);
        fixed (byte* bytes = request)
        {
            if (LibC.Write((int)socket.DangerousGetHandle(), bytes, request.Length) < 0)
            {
                throw CreateError("write");
            }
        }
    }

    /// <summary>Reads one datagram. The call does not block: the kernel prepares each datagram during the previous call.</summary>
    private static unsafe ReadOnlySpan<byte> Receive(SafeFileHandle socket, byte[] buffer)
    {
        fixed (byte* bytes = buffer)
        {
            var length = (int)LibC.Read((int)socket.DangerousGetHandle(), bytes, buffer.Length);
            if (length <= 0)
            {
                throw CreateError("read");
            }

            return buffer.AsSpan(0, length);
        }
    }

    /// <summary>Adds the connections of a datagram, and returns whether another datagram follows.</summary>
    private static bool ParseDatagram(ReadOnlySpan<byte> messages, List<TcpCounters> connections)
    {
        while (messages.Length >= HeaderLength)
        {
            var length = MemoryMarshal.Read<int>(messages);
            var type = MemoryMarshal.Read<ushort>(messages[4..]);
            var body = messages[HeaderLength..length];
            if (type == DoneMessage && MemoryMarshal.Read<int>(body) == 0)
            {
                return false;
            }

            if (type != SocketMessage)
            {
                throw new IOException($"The kernel did not list its TCP sockets: errno {-MemoryMarshal.Read<int>(body)}.");
            }

            // A connection that is not accepted yet, or closed already, has no inode.
            if (MemoryMarshal.Read<uint>(body[InodeOffset..]) is > 0 and var inode)
            {
                connections.Add(ParseConnection(body, inode));
            }

            messages = Skip(messages, length);
        }

        return true;
    }

    private static TcpCounters ParseConnection(ReadOnlySpan<byte> message, uint inode)
    {
        var info = FindTcpInfo(message[AttributesOffset..]);
        if (info.Length < BytesRetransmittedOffset + sizeof(long))
        {
            throw new IOException("The kernel does not count the bytes of TCP connections.");
        }

        // bytes_acked would lag behind what the peer has read, because acknowledgements are delayed.
        var sent = MemoryMarshal.Read<long>(info[BytesSentOffset..]) - MemoryMarshal.Read<long>(info[BytesRetransmittedOffset..]);
        var received = MemoryMarshal.Read<long>(info[BytesReceivedOffset..]);
        if ((StatesClosedByPeer & (1 << info[StateOffset])) != 0)
        {
            // The kernel counts the peer's FIN as one byte.
            received--;
        }

        var cookie = MemoryMarshal.Read<ulong>(message[CookieOffset..]);
        return new TcpCounters(cookie, inode.ToString(CultureInfo.InvariantCulture), new TransferredBytes(sent, received));
    }

    private static ReadOnlySpan<byte> FindTcpInfo(ReadOnlySpan<byte> attributes)
    {
        while (attributes.Length >= AttributeHeaderLength)
        {
            var length = MemoryMarshal.Read<ushort>(attributes);
            if (MemoryMarshal.Read<ushort>(attributes[2..]) == TcpInfoAttribute)
            {
                return attributes[AttributeHeaderLength..length];
            }

            attributes = Skip(attributes, length);
        }

        return [];
    }

    /// <summary>Skips a message or an attribute. Both are padded to a multiple of four bytes.</summary>
    private static ReadOnlySpan<byte> Skip(ReadOnlySpan<byte> bytes, int length) => bytes[Math.Min((length + 3) & ~3, bytes.Length)..];

    private static IOException CreateError(string call) => new($"{call} failed with errno {Marshal.GetLastPInvokeError()}.");

    [LibraryImport("libc", EntryPoint = "socket", SetLastError = true)]
    private static partial int CreateSocket(int family, int type, int protocol);
}

/// <summary>The payload that one end of a TCP connection has transferred.</summary>
/// <param name="Cookie">The kernel's number of the socket. Unlike an inode, it is never reused.</param>
/// <param name="Inode">The inode, as <see cref="OpenSockets"/> returns it.</param>
/// <param name="Bytes">The bytes since the connection was opened.</param>
internal sealed record TcpCounters(ulong Cookie, string Inode, TransferredBytes Bytes);

/// <summary>The number of bytes in each direction.</summary>
internal readonly record struct TransferredBytes(long Sent, long Received);
