using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Armadillo.Testing.Native;
using Microsoft.Win32.SafeHandles;

namespace Armadillo.Testing.Network;

/// <summary>Asks the kernel about the TCP sockets in this network namespace, as ss does (sock_diag(7)).</summary>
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
    private const ushort SingleRequestFlags = 0x1;
    private const ushort DumpRequestFlags = 0x301;
    private const ushort DoneMessage = 3;
    private const ushort SocketMessage = 20;

    // struct inet_diag_req_v2 and struct inet_diag_msg in linux/inet_diag.h
    private const int RequestLength = 56;
    private const int RequestIdOffset = 8;
    private const int StateOffset = 1;
    private const int MessageIdOffset = 4;
    private const int UnreadBytesOffset = 56;
    private const int InodeOffset = 68;
    private const int AttributesOffset = 72;
    private const ushort TcpInfoAttribute = 2;

    // struct inet_diag_sockid
    private const int LocalPortOffset = 0;
    private const int RemotePortOffset = 2;
    private const int LocalAddressOffset = 4;
    private const int RemoteAddressOffset = 20;
    private const int CookieOffset = 40;
    private const ulong AnyCookie = ulong.MaxValue;

    /// <summary>Lists the sockets in some states.</summary>
    /// <param name="states">The states.</param>
    /// <param name="withInfo">Whether to fill <see cref="TcpSocket.Info"/>.</param>
    /// <exception cref="IOException">The kernel does not report them.</exception>
    public static List<TcpSocket> List(IEnumerable<TcpSocketState> states, bool withInfo = false)
    {
        using var netlink = Open();
        var sockets = new List<TcpSocket>();
        var buffer = new byte[MaxDatagramLength];
        foreach (var family in (byte[])[IPv4Family, IPv6Family])
        {
            var request = CreateRequest(DumpRequestFlags, family);
            request[HeaderLength + 2] = (byte)(withInfo ? 1 << (TcpInfoAttribute - 1) : 0);
            MemoryMarshal.Write(request.AsSpan(HeaderLength + 4), states.Sum(state => 1 << (int)state));
            Send(netlink, request);
            var hasMore = true;
            while (hasMore)
            {
                hasMore = ParseDatagram(Receive(netlink, buffer), sockets);
            }
        }

        return sockets;
    }

    /// <summary>Looks up one end of an IPv4 connection. The kernel may respond with a listener, or with a dual-stack socket.</summary>
    /// <returns><see langword="null"/> when there is no such socket, and also when the kernel does not report it.</returns>
    /// <exception cref="IOException">The kernel cannot be asked.</exception>
    public static TcpSocket? Find(IPEndPoint local, IPEndPoint remote)
    {
        var request = CreateRequest(SingleRequestFlags, IPv4Family);
        var id = request.AsSpan(HeaderLength + RequestIdOffset);
        BinaryPrimitives.WriteUInt16BigEndian(id[LocalPortOffset..], (ushort)local.Port);
        BinaryPrimitives.WriteUInt16BigEndian(id[RemotePortOffset..], (ushort)remote.Port);
        local.Address.GetAddressBytes().CopyTo(id[LocalAddressOffset..]);
        remote.Address.GetAddressBytes().CopyTo(id[RemoteAddressOffset..]);
        MemoryMarshal.Write(id[CookieOffset..], AnyCookie);

        using var netlink = Open();
        Send(netlink, request);
        var response = Receive(netlink, stackalloc byte[1024]);
        var isFound = MemoryMarshal.Read<ushort>(response[4..]) == SocketMessage;
        return isFound ? ParseSocket(response.Slice(HeaderLength, AttributesOffset)) : null;
    }

    private static SafeFileHandle Open()
    {
        var descriptor = CreateSocket(NetlinkFamily, DatagramCloseOnExec, SockDiagProtocol);
        if (descriptor < 0)
        {
            throw CreateError("socket");
        }

        return new SafeFileHandle(descriptor, ownsHandle: true);
    }

    private static byte[] CreateRequest(ushort flags, byte family)
    {
        var request = new byte[HeaderLength + RequestLength];
        MemoryMarshal.Write(request, request.Length);
        MemoryMarshal.Write(request.AsSpan(4), SocketMessage);
        MemoryMarshal.Write(request.AsSpan(6), flags);
        request[HeaderLength] = family;
        request[HeaderLength + 1] = TcpProtocol;
        return request;
    }

    private static unsafe void Send(SafeFileHandle netlink, byte[] request)
    {
        fixed (byte* bytes = request)
        {
            if (LibC.Write((int)netlink.DangerousGetHandle(), bytes, request.Length) < 0)
            {
                throw CreateError("write");
            }
        }
    }

    /// <summary>Reads one datagram. The call does not block: the kernel prepares each datagram during the previous call.</summary>
    private static unsafe ReadOnlySpan<byte> Receive(SafeFileHandle netlink, Span<byte> buffer)
    {
        fixed (byte* bytes = buffer)
        {
            var length = (int)LibC.Read((int)netlink.DangerousGetHandle(), bytes, buffer.Length);
            if (length <= 0)
            {
                throw CreateError("read");
            }

            return buffer[..length];
        }
    }

    /// <summary>Adds the sockets of a datagram, and returns whether another datagram follows.</summary>
    private static bool ParseDatagram(ReadOnlySpan<byte> messages, List<TcpSocket> sockets)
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

            sockets.Add(ParseSocket(body));
            messages = Skip(messages, length);
        }

        return true;
    }

    private static TcpSocket ParseSocket(ReadOnlySpan<byte> message)
    {
        var id = message[MessageIdOffset..];
        var addressLength = message[0] == IPv4Family ? 4 : 16;
        var local = ParseEndpoint(id.Slice(LocalAddressOffset, addressLength), id[LocalPortOffset..]);
        var remote = ParseEndpoint(id.Slice(RemoteAddressOffset, addressLength), id[RemotePortOffset..]);
        var inode = MemoryMarshal.Read<uint>(message[InodeOffset..]).ToString(CultureInfo.InvariantCulture);
        return new TcpSocket(local, remote, (TcpSocketState)message[StateOffset], inode)
        {
            UnreadBytes = MemoryMarshal.Read<uint>(message[UnreadBytesOffset..]),
            Cookie = MemoryMarshal.Read<ulong>(id[CookieOffset..]),
            Info = FindTcpInfo(message[AttributesOffset..]).ToArray(),
        };
    }

    private static IPEndPoint ParseEndpoint(ReadOnlySpan<byte> address, ReadOnlySpan<byte> port) =>
        new(new IPAddress(address), BinaryPrimitives.ReadUInt16BigEndian(port));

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
