using System.Net;

namespace Armadillo.Testing.Network;

/// <summary>A TCP listener, or one end of a connection.</summary>
/// <param name="Local">Its own address.</param>
/// <param name="Remote">The address of the other end.</param>
/// <param name="State">Its state.</param>
/// <param name="Inode">The inode, as <see cref="OpenSockets"/> returns it.</param>
internal sealed record TcpSocket(IPEndPoint Local, IPEndPoint Remote, TcpSocketState State, string Inode)
{
    /// <summary>What has arrived, and the process has not read.</summary>
    public long UnreadBytes { get; init; }

    /// <summary>The kernel's number of the socket, from <see cref="SocketDiagnostics"/>. Unlike an inode, it is never reused.</summary>
    public ulong Cookie { get; init; }

    /// <summary>The kernel's <c>struct tcp_info</c>, if <see cref="SocketDiagnostics"/> was asked for it.</summary>
    public ReadOnlyMemory<byte> Info { get; init; }

    /// <summary>Whether a process has it open. A connection that is not accepted yet, or closed already, has no inode.</summary>
    public bool IsHeld => Inode != "0";

    /// <summary>Returns the socket with IPv4 addresses in place of those that a dual-stack socket has mapped to IPv6.</summary>
    public TcpSocket Unmap() => this with { Local = Unmap(Local), Remote = Unmap(Remote) };

    private static IPEndPoint Unmap(IPEndPoint endpoint) =>
        endpoint.Address.IsIPv4MappedToIPv6 ? new IPEndPoint(endpoint.Address.MapToIPv4(), endpoint.Port) : endpoint;
}

/// <summary>The states of a TCP socket, with the numbers that Linux gives them.</summary>
internal enum TcpSocketState
{
    Established = 1,
    SynSent,
    SynReceived,
    FinWait1,
    FinWait2,
    TimeWait,
    Close,
    CloseWait,
    LastAck,
    Listen,
    Closing,
}
