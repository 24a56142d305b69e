using System.Collections.Immutable;
using System.Net;
using System.Runtime.Versioning;
using Armadillo.Testing.Native;
using Armadillo.Testing.Network;
using Armadillo.Testing.Time;

namespace Armadillo.Testing.Links;

/// <summary>Finds the instance that opened a connection: its process, or a descendant of it, holds the other end.</summary>
internal sealed class CallerLookup(IReadOnlyList<LinkEndpoint> endpoints)
{
    private ImmutableList<LinkEndpoint> _endpoints = [.. endpoints];

    public IReadOnlyList<LinkEndpoint> Endpoints => _endpoints;

    public void Add(LinkEndpoint endpoint) => ImmutableInterlocked.Update(ref _endpoints, all => all.Add(endpoint));

    public void Remove(string name) => ImmutableInterlocked.Update(ref _endpoints, all => all.RemoveAll(endpoint => endpoint.Name == name));

    /// <summary>Returns the caller of each connection. Waits for launches in progress, whose process is not known yet.</summary>
    [SupportedOSPlatform("linux")]
    public async Task<IReadOnlyList<LinkCaller>> FindAsync(IReadOnlyList<LinkConnection> connections, CancellationToken cancellationToken)
    {
        var schedule = default(PollSchedule);
        while (true)
        {
            // Read before the process table, so that a launch that completes in between is not missed.
            var isLaunching = _endpoints.Any(endpoint => endpoint.IsLaunching());

            // The files cannot be read while there are no file descriptors left.
            if (FileErrors.ReadOr(null, () => Find(connections)) is { } callers && (!isLaunching || callers.TrueForAll(IsCertain)))
            {
                return callers;
            }

            await Task.Delay(schedule.Next(), TimeProvider.System, cancellationToken).ConfigureAwait(false);
        }

        static bool IsCertain(LinkCaller caller) => caller.IsInstance || caller == LinkCaller.Disconnected;
    }

    /// <summary>
    /// Returns the connections that instances have opened to each other without a link, also to ports that no spec names.
    /// </summary>
    [SupportedOSPlatform("linux")]
    public IReadOnlyList<(LinkCaller Caller, LinkTarget Target)> FindDirectConnections()
    {
        var targets = _endpoints.SelectMany(endpoint => endpoint.Targets).ToLookup(target => target.Address.Port);
        var holders = new SocketHolders(_endpoints);
        var listeners = TcpTable.ReadListeners().ToLookup(listener => listener.Address.Port, listener => listener.Inode);
        var sockets = TcpTable.ReadEstablished();
        var localAddresses = sockets.Select(socket => socket.Local.Address).ToHashSet();
        return
        [
            .. from socket in sockets
            where IPAddress.IsLoopback(socket.Remote.Address) || localAddresses.Contains(socket.Remote.Address)
            let server = FindServer(socket.Remote.Port)
            let caller = server is null ? null : holders.FindInstance(socket.Inode)
            where caller is not null && caller.Name != server
            select (caller, new LinkTarget(server, socket.Remote.Port, socket.Remote)),
        ];

        // The published port of a container belongs to a process of the engine.
        string? FindServer(int port) =>
            targets[port].FirstOrDefault()?.Server ?? listeners[port].Select(holders.FindInstance).FirstOrDefault()?.Name;
    }

    [SupportedOSPlatform("linux")]
    private static Dictionary<LinkConnection, string> FindInodes(IEnumerable<LinkConnection> connections)
    {
        var byEnds = connections
            .ToLookup(connection => (connection.CallerAddress, new IPEndPoint(IPAddress.Loopback, connection.Target.Port)))
            .ToDictionary(group => group.Key, group => group.Last());
        return TcpTable.Find(byEnds.Keys).Where(found => found.Value.IsHeld)
            .ToDictionary(found => byEnds[found.Key], found => found.Value.Inode);
    }

    [SupportedOSPlatform("linux")]
    private List<LinkCaller> Find(IReadOnlyList<LinkConnection> connections)
    {
        var inodes = FindInodes(connections);
        var holders = new SocketHolders(_endpoints);
        return [.. connections.Select(connection => Find(connection, inodes.GetValueOrDefault(connection), holders))];
    }

    [SupportedOSPlatform("linux")]
    private static LinkCaller Find(LinkConnection connection, string? inode, SocketHolders holders)
    {
        if (inode is not null && holders.FindInstance(inode) is { } instance)
        {
            return instance;
        }

        if (connection.Target.IsForTests || (inode is not null && holders.IsHeldByOther(inode)))
        {
            return LinkCaller.Tests;
        }

        // The connection may have been closed in between, and may have been an instance's.
        return inode is null || FindInodes([connection]).Count == 0 ? LinkCaller.Disconnected : LinkCaller.Hidden;
    }

    /// <summary>Which process holds which socket. Each of the files that say so is read once, and only when it is needed.</summary>
    [SupportedOSPlatform("linux")]
    private sealed class SocketHolders(IReadOnlyList<LinkEndpoint> endpoints)
    {
        private readonly Dictionary<int, HashSet<string>> _inodes = [];
        private readonly List<(LinkCaller Caller, int Pid)> _mainProcesses =
        [
            .. from endpoint in endpoints
            let process = endpoint.GetProcess()
            where process is { } identity && ProcStat.IsRunning(identity.Pid, identity.StartTicks)
            select (new LinkCaller(endpoint.Name), process.Value.Pid),
        ];

        private ProcessSnapshot Processes => field ??= ProcessSnapshot.Take();

        private List<(LinkCaller Caller, int Pid)> Descendants => field ??=
            [.. _mainProcesses.SelectMany(main => Processes.GetDescendants(main.Pid).Select(process => (main.Caller, process.Pid)))];

        public LinkCaller? FindInstance(string inode) => _mainProcesses.Find(main => Holds(main.Pid, inode)).Caller
            ?? (Holds(Environment.ProcessId, inode) ? null : Descendants.Find(process => Holds(process.Pid, inode)).Caller);

        public bool IsHeldByOther(string inode) =>
            Holds(Environment.ProcessId, inode) || Processes.All.Exists(process => Holds(process.Pid, inode));

        private bool Holds(int pid, string inode)
        {
            if (!_inodes.TryGetValue(pid, out var inodes))
            {
                inodes = _inodes[pid] = FileErrors.ReadOr([], () => OpenSockets.GetInodes(pid).ToHashSet(StringComparer.Ordinal));
            }

            return inodes.Contains(inode);
        }
    }
}
