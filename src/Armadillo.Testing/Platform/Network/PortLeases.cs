using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Network;

/// <summary>
/// Leases ports across all processes of the machine. A lease outlives the listener: a stopped or restarting instance keeps
/// its port. The claim is held by the kernel for this process, so it is released whenever and however the process ends.
/// </summary>
internal sealed class PortLeases(PortRange range)
{
    private static readonly TimeSpan _retryTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>For a port on which nobody listens: on a busy machine it takes a moment until a process has started.</summary>
    private static readonly TimeSpan _longRetryTimeout = TimeSpan.FromSeconds(3);

    public PortRange Range { get; } = range;

    /// <summary>Leases any free port.</summary>
    /// <exception cref="PortException">No port of the range is free.</exception>
    public PortLease LeaseAny()
    {
        var count = Range.Last - Range.First + 1;

        // A random start keeps several test hosts from racing through the same ports in the same order.
        var start = Random.Shared.Next(count);
        for (var i = 0; i < count; i++)
        {
            var port = Range.First + ((start + i) % count);
            if (TryLease(port) is { } lease)
            {
                return lease;
            }
        }

        throw new PortException($"No free port in {Range}: all {count} are leased or taken. Widen the option Ports or end what holds them.");
    }

    /// <summary>Leases one given port.</summary>
    /// <exception cref="PortException">It is leased to another topology, or something listens there.</exception>
    public static PortLease Lease(int port)
    {
        // A process that is being started holds copies of the sockets of this one until its program runs, so a port that was
        // released a moment ago can still seem taken.
        PortLease? lease = null;
        _ = TryFor(_retryTimeout) || (Listeners.DescribeOwner(port) is null && TryFor(_longRetryTimeout));
        return lease ?? throw CreateException(port);

        bool TryFor(TimeSpan timeout) => SpinWait.SpinUntil(() => (lease = TryLease(port, mayBePrivileged: true)) is not null, timeout);
    }

    /// <summary>Leases a port on which a server of the caller listens already.</summary>
    /// <exception cref="PortException">It is leased to another topology.</exception>
    public static PortLease Resume(int port) => PortClaim.TryTake(port) is { } claim ? new PortLease(port, claim) : throw CreateException(port);

    private static PortException CreateException(int port)
    {
        using var claim = PortClaim.TryTake(port);
        return new PortException(claim is null
            ? $"Port {port} is leased to another topology on this machine. Choose another port, or leave it out to get a free one."
            : $"Port {port} is taken by another process{(Listeners.DescribeOwner(port) is { } holder ? $", {holder}" : "")}. End that process, choose another port, or leave it out to get a free one.");
    }

    /// <summary>Leases the first free port from a number on.</summary>
    /// <exception cref="PortException">None is free.</exception>
    public static PortLease LeaseFrom(int firstPort) => Enumerable.Range(firstPort, IPEndPoint.MaxPort - firstPort + 1).Select(port => TryLease(port)).FirstOrDefault(lease => lease is not null)
        ?? throw new PortException($"No port from {firstPort} on is free.");

    /// <param name="port">The port.</param>
    /// <param name="mayBePrivileged">Whether a port that only this process may not use counts as free. The server may be allowed to, or a container engine publishes it.</param>
    private static PortLease? TryLease(int port, bool mayBePrivileged = false)
    {
        if (PortClaim.TryTake(port) is not { } claim)
        {
            return null;
        }

        if (IsFree(port, mayBePrivileged))
        {
            return new PortLease(port, claim);
        }

        claim.Dispose();
        return null;
    }

    private static bool IsFree(int port, bool mayBePrivileged)
    {
        if (HostPlatform.IsLinux)
        {
            return CanBind(IPAddress.Any, IPAddress.IPv6Any, port, mayBePrivileged);
        }

        // To listen on all addresses would open the firewall's dialog. Here, a loopback address can be bound beside such a listener.
        return CanBind(IPAddress.Loopback, IPAddress.IPv6Loopback, port, mayBePrivileged) && !HasListener(port);
    }

    private static bool HasListener(int port)
    {
        try
        {
            return IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Any(listener => listener.Port == port);
        }
        catch (NetworkInformationException)
        {
            // The start of the server still notices a conflict.
            return false;
        }
    }

    private static bool CanBind(IPAddress version4, IPAddress version6, int port, bool mayBePrivileged) =>
        CanBind(version4, port, mayBePrivileged) && (!Socket.OSSupportsIPv6 || CanBind(version6, port, mayBePrivileged));

    private static bool CanBind(IPAddress address, int port, bool mayBePrivileged)
    {
        using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        if (address.AddressFamily == AddressFamily.InterNetworkV6)
        {
            socket.DualMode = false;
        }

        try
        {
            socket.Bind(new IPEndPoint(address, port));
            socket.Listen(1);
            return true;
        }
        catch (SocketException e)
        {
            // A machine without IPv6 addresses refuses the family, which says nothing about the port.
            return e.SocketErrorCode == SocketError.AddressNotAvailable
                || (mayBePrivileged && e.SocketErrorCode == SocketError.AccessDenied && !HasListener(port));
        }
    }
}

/// <summary>Reserves a TCP port against all other leases on this machine until it is disposed.</summary>
internal sealed class PortLease(int port, IDisposable claim) : IDisposable
{
    public int Port { get; } = port;

    public void Dispose() => claim.Dispose();
}

/// <summary>Thrown when a port cannot be leased. The message names the port and says what to do.</summary>
internal sealed class PortException(string message) : Exception(message);

/// <summary>
/// The machine-wide mark "this port is leased". On Linux it is a bound abstract socket: it needs no file, is scoped to the
/// network namespace just as ports are, and vanishes with its process. Elsewhere it is a locked file.
/// </summary>
internal static class PortClaim
{
    public static IDisposable? TryTake(int port) => HostPlatform.IsLinux ? TryBind(port) : TryLock(port);

    private static Socket? TryBind(int port)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            socket.Bind(new UnixDomainSocketEndPoint(string.Create(CultureInfo.InvariantCulture, $"\0armadillo-testing/port/{port}")));
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose();
            return null;
        }
    }

    private static FileStream? TryLock(int port)
    {
        var directory = Directory.CreateDirectory(Path.Combine(Path.GetTempPath(), "armadillo-ports"));
        var path = Path.Combine(directory.FullName, port.ToString(CultureInfo.InvariantCulture));
        return FileErrors.ReadOr(null, () =>
            new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None, 1, FileOptions.DeleteOnClose));
    }
}
