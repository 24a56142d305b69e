using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Network;

/// <summary>
/// The kernel's table of TCP sockets. It comes from <see cref="SocketDiagnostics"/> where the kernel offers that, because /proc/net/tcp
/// and tcp6 (proc(5)) also print the thousands of closed connections that a test run leaves.
/// </summary>
[SupportedOSPlatform("linux")]
internal static class TcpTable
{
    /// <summary>The table is not read atomically: an entry can be missed when others come and go.</summary>
    private const int Attempts = 3;

    private static readonly string[] _files = ["tcp", "tcp6"];
    private static readonly TcpSocketState[] _allStates = Enum.GetValues<TcpSocketState>();

    private static readonly string[] _stateNames =
    [
        "", "ESTABLISHED", "SYN_SENT", "SYN_RECV", "FIN_WAIT1", "FIN_WAIT2", "TIME_WAIT", "CLOSE", "CLOSE_WAIT", "LAST_ACK", "LISTEN",
        "CLOSING",
    ];

    /// <summary>Finds the sockets with these addresses, also dual-stack ones. Those that no longer exist are left out.</summary>
    public static Dictionary<(IPEndPoint Local, IPEndPoint Remote), TcpSocket> Find(IEnumerable<(IPEndPoint Local, IPEndPoint Remote)> ends)
    {
        var missing = ends.ToHashSet();
        var found = new Dictionary<(IPEndPoint, IPEndPoint), TcpSocket>();
        Keep([.. missing.Select(end => LookUp(end.Local, end.Remote)).OfType<TcpSocket>()]);
        for (var attempt = 0; attempt < Attempts && missing.Count > 0; attempt++)
        {
            Keep(Read(_allStates));
        }

        return found;

        void Keep(List<TcpSocket> sockets)
        {
            foreach (var socket in sockets.Select(socket => socket.Unmap()).Where(socket => missing.Remove((socket.Local, socket.Remote))))
            {
                found[(socket.Local, socket.Remote)] = socket;
            }
        }
    }

    /// <summary>Counts the TCP sockets of a process by state.</summary>
    public static Dictionary<string, int> CountStates(int pid)
    {
        var inodes = OpenSockets.GetInodes(pid).ToHashSet(StringComparer.Ordinal);
        return Read([.. _allStates.Where(state => state != TcpSocketState.TimeWait)]).Where(socket => inodes.Contains(socket.Inode))
            .CountBy(socket => _stateNames[(int)socket.State])
            .ToDictionary(StringComparer.Ordinal);
    }

    /// <summary>Reads the established connections. An IPv4 address of a dual-stack socket is returned as IPv4.</summary>
    public static List<TcpSocket> ReadEstablished() => Read([TcpSocketState.Established]).ConvertAll(socket => socket.Unmap());

    /// <summary>Reads the listening sockets.</summary>
    /// <param name="pid">A process whose network is meant, for example that of a container. Default: this one.</param>
    /// <returns>None when the process has ended.</returns>
    public static List<(IPEndPoint Address, string Inode)> ReadListeners(int? pid = null) => FileErrors.ReadOr([], () =>
    {
        var listeners = pid is null ? Read([TcpSocketState.Listen]) : ReadFiles($"/proc/{pid}/net", [TcpSocketState.Listen]);
        return listeners.ConvertAll(socket => (socket.Local, socket.Inode));
    });

    /// <summary>Reads the sockets in some states from the files in a directory such as <c>/proc/net</c>.</summary>
    internal static List<TcpSocket> ReadFiles(string directory, TcpSocketState[] states) =>
    [
        .. from line in _files.Select(file => $"{directory}/{file}").Where(File.Exists).SelectMany(File.ReadLines)
        let fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)

        // The first line has the names of the columns.
        where fields.Length > 9 && fields[0].EndsWith(':')
        let state = (TcpSocketState)Convert.ToInt32(fields[3], 16)
        where states.Contains(state)
        select new TcpSocket(ParseAddress(fields[1]), ParseAddress(fields[2]), state, fields[9])
        {
            UnreadBytes = Convert.ToInt64(fields[4].Split(':')[1], 16),
        },
    ];

    private static List<TcpSocket> Read(TcpSocketState[] states) =>
        FileErrors.ReadOr(null, () => SocketDiagnostics.List(states)) ?? ReadFiles("/proc/net", states);

    private static TcpSocket? LookUp(IPEndPoint local, IPEndPoint remote) =>
        local.AddressFamily == AddressFamily.InterNetwork && remote.AddressFamily == AddressFamily.InterNetwork
            ? FileErrors.ReadOr(null, () => SocketDiagnostics.Find(local, remote))
            : null;

    /// <summary>The address is printed four bytes at a time, in the machine's order.</summary>
    private static IPEndPoint ParseAddress(string text)
    {
        var fields = text.Split(':');
        var words = fields[0].Chunk(8).Select(word => Convert.ToUInt32(new string(word), 16)).ToArray();
        return new IPEndPoint(new IPAddress(MemoryMarshal.AsBytes(words.AsSpan())), Convert.ToInt32(fields[1], 16));
    }
}
