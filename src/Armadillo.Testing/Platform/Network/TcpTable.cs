using System.Globalization;
using System.Net;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Network;

/// <summary>The kernel's table of TCP connections: /proc/net/tcp and tcp6 (proc(5)).</summary>
[SupportedOSPlatform("linux")]
internal static class TcpTable
{
    private const int Attempts = 3;
    private const int Established = 1;
    private const int Listening = 10;
    private const string OwnNetwork = "/proc/net";

    private static readonly string[] _tables = ["tcp", "tcp6"];
    private static readonly string[] _states = ["", "ESTABLISHED", "SYN_SENT", "SYN_RECV", "FIN_WAIT1", "FIN_WAIT2", "TIME_WAIT", "CLOSE", "CLOSE_WAIT", "LAST_ACK", "LISTEN", "CLOSING"];

    /// <summary>The first 96 bits of an IPv4 address within IPv6, printed as the table does: four bytes at a time, in the machine's order.</summary>
    private static readonly string _mappedPrefix = BitConverter.IsLittleEndian ? "0000000000000000FFFF0000" : "00000000000000000000FFFF";

    /// <summary>
    /// Returns the inode of the socket that opened an IPv4 connection; a dual-stack socket counts as well.
    /// Null when that socket is closed.
    /// </summary>
    public static string? FindInode(IPEndPoint local, IPEndPoint remote)
    {
        var (localAddress, remoteAddress) = (FormatAddress(local), FormatAddress(remote));
        var ipv4Addresses = $" {localAddress} {remoteAddress} ";
        var ipv6Addresses = $" {_mappedPrefix}{localAddress} {_mappedPrefix}{remoteAddress} ";

        // The table is not read atomically: an entry can be missed when others come and go.
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            var entries = ReadLines().Where(line =>
                line.Contains(ipv4Addresses, StringComparison.Ordinal) || line.Contains(ipv6Addresses, StringComparison.Ordinal));
            if (Parse(entries).Select(socket => socket.Inode).FirstOrDefault() is { } inode)
            {
                return inode == "0" ? null : inode;
            }
        }

        return null;
    }

    /// <summary>Counts the TCP sockets of a process by state.</summary>
    internal static Dictionary<string, int> CountStates(int pid)
    {
        var inodes = OpenSockets.GetInodes(pid).ToHashSet(StringComparer.Ordinal);
        return Parse(ReadLines()).Where(socket => inodes.Contains(socket.Inode))
            .CountBy(socket => socket.State < _states.Length ? _states[socket.State] : "OTHER")
            .ToDictionary(StringComparer.Ordinal);
    }

    /// <summary>Reads the sockets that do not listen. An IPv4 address of a dual-stack socket is returned as IPv4.</summary>
    internal static IEnumerable<TcpSocket> ReadConnections() =>
        from line in ReadLines()
        let fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        where fields.Length > 9 && fields[0].EndsWith(':')
        let state = Convert.ToInt32(fields[3], 16)
        where state != Listening
        select new TcpSocket(ParseMappedAddress(fields[1]), ParseMappedAddress(fields[2]), fields[9])
        {
            IsEstablished = state == Established,
            UnreadBytes = Convert.ToInt64(fields[4].Split(':')[1], 16),
        };

    /// <summary>Reads the listening sockets.</summary>
    /// <param name="pid">A process whose network is meant, for example that of a container. Default: this one.</param>
    /// <returns>None when the process has ended.</returns>
    internal static List<(IPEndPoint Address, string Inode)> ReadListeners(int? pid = null) => FileErrors.ReadOr([], () =>
        Parse(ReadLines(pid is null ? OwnNetwork : $"/proc/{pid}/net")).Where(socket => socket.State == Listening)
            .Select(socket => (ParseAddress(socket.LocalAddress), socket.Inode)).ToList());

    private static IEnumerable<string> ReadLines(string network = OwnNetwork) =>
        _tables.Select(table => $"{network}/{table}").Where(File.Exists).SelectMany(File.ReadLines);

    private static IEnumerable<(string LocalAddress, int State, string Inode)> Parse(IEnumerable<string> lines) => lines
        .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))

        // The first line has the names of the columns.
        .Where(fields => fields.Length > 9 && fields[0].EndsWith(':'))
        .Select(fields => (fields[1], int.Parse(fields[3], NumberStyles.HexNumber, CultureInfo.InvariantCulture), fields[9]));

    /// <summary>The address is printed four bytes at a time, in the machine's order.</summary>
    private static IPEndPoint ParseAddress(string text)
    {
        var fields = text.Split(':');
        var words = fields[0].Chunk(8).Select(word => Convert.ToUInt32(new string(word), 16)).ToArray();
        return new IPEndPoint(new IPAddress(MemoryMarshal.AsBytes(words.AsSpan())), Convert.ToInt32(fields[1], 16));
    }

    private static IPEndPoint ParseMappedAddress(string text) => ParseAddress(text) is var endpoint && endpoint.Address.IsIPv4MappedToIPv6
        ? new IPEndPoint(endpoint.Address.MapToIPv4(), endpoint.Port)
        : endpoint;

    private static string FormatAddress(IPEndPoint address) =>
        string.Create(CultureInfo.InvariantCulture, $"{BitConverter.ToUInt32(address.Address.MapToIPv4().GetAddressBytes()):X8}:{address.Port:X4}");
}

/// <summary>One end of a TCP connection.</summary>
internal sealed record TcpSocket(IPEndPoint Local, IPEndPoint Remote, string Inode)
{
    public bool IsEstablished { get; init; }

    /// <summary>What has arrived, and the process has not read.</summary>
    public long UnreadBytes { get; init; }

    /// <summary>Whether a process has it open.</summary>
    public bool IsHeld => Inode != "0";
}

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
