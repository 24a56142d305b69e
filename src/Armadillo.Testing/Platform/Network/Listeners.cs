using System.Globalization;
using System.Net;
using System.Runtime.Versioning;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Network;

/// <summary>Finds out who listens where.</summary>
internal static class Listeners
{
    /// <summary>The addresses on which a process or one of its descendants listens. Empty when the system does not show them.</summary>
    public static IReadOnlyList<IPEndPoint> Find(int pid) => HostPlatform.IsLinux ? FindOnLinux(pid) : [];

    /// <summary>Those of them that other machines can reach.</summary>
    public static IReadOnlyList<IPEndPoint> FindBeyondLoopback(int pid)
    {
        // The table is much cheaper to read than the tree of processes.
        var hasAny = HostPlatform.IsLinux && TcpTable.ReadListeners().Exists(socket => !IsLoopback(socket.Address.Address));
        return hasAny ? [.. Find(pid).Where(endpoint => !IsLoopback(endpoint.Address))] : [];
    }

    /// <summary>Returns whether a text is a loopback address.</summary>
    public static bool IsLoopback(string address) => IPAddress.TryParse(address, out var parsed) && IsLoopback(parsed);

    /// <summary>Name and pid of the process that listens on a port; <see langword="null"/> when the system does not show it.</summary>
    public static string? DescribeOwner(int port) => HostPlatform.IsLinux ? DescribeOwnerOnLinux(port) : null;

    /// <summary>Java binds IPv4 addresses through IPv6 sockets.</summary>
    private static bool IsLoopback(IPAddress address) => IPAddress.IsLoopback(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address);

    [SupportedOSPlatform("linux")]
    private static List<IPEndPoint> FindOnLinux(int pid)
    {
        var inodes = new HashSet<string>(StringComparer.Ordinal);
        foreach (var process in ProcessSnapshot.Take().GetDescendants(pid).Select(process => process.Pid).Prepend(pid))
        {
            // One that has just exited, or runs as another user, does not show its sockets.
            FileErrors.Ignore(() => inodes.UnionWith(OpenSockets.GetInodes(process)));
        }

        return [.. TcpTable.ReadListeners().Where(socket => inodes.Contains(socket.Inode)).Select(socket => socket.Address)];
    }

    [SupportedOSPlatform("linux")]
    private static string? DescribeOwnerOnLinux(int port)
    {
        var inodes = TcpTable.ReadListeners().Where(socket => socket.Address.Port == port).Select(socket => socket.Inode).ToList();
        var holder = inodes.Count == 0 ? default : ProcessSnapshot.Take().All.FirstOrDefault(process => inodes.Exists(inode => OpenSockets.Holds(process.Pid, inode)));
        return holder.Pid == 0 ? null : string.Create(CultureInfo.InvariantCulture, $"{ProcFile.ReadName(holder.Pid)} (pid {holder.Pid})");
    }
}
