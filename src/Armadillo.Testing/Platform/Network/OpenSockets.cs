using System.Globalization;
using System.Runtime.Versioning;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Network;

/// <summary>The sockets that a process holds: the links below /proc/&lt;pid&gt;/fd (proc(5)).</summary>
[SupportedOSPlatform("linux")]
internal static class OpenSockets
{
    /// <summary>Whether the process holds the socket. False when the process has exited or belongs to another user.</summary>
    public static bool Holds(int pid, string inode) => FileErrors.ReadOr(false, () => GetInodes(pid).Contains(inode));

    /// <summary>The inodes of all sockets of a process.</summary>
    public static IEnumerable<string> GetInodes(int pid) =>
        new DirectoryInfo(string.Create(CultureInfo.InvariantCulture, $"/proc/{pid}/fd")).EnumerateFileSystemInfos()
            .Select(entry => entry.LinkTarget).OfType<string>()
            .Where(target => target.StartsWith("socket:[", StringComparison.Ordinal)).Select(target => target[8..^1]);
}
