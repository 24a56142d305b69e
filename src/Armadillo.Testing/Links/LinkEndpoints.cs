using System.Collections.Immutable;
using System.Net;
using System.Runtime.Versioning;
using Armadillo.Testing.Native;
using Armadillo.Testing.Network;
using Armadillo.Testing.Time;

namespace Armadillo.Testing.Links;

/// <summary>Finds the instance that opened a connection: its process, or a descendant of it, holds the other end.</summary>
internal sealed class LinkEndpoints(IReadOnlyList<LinkEndpoint> endpoints, TimeProvider time)
{
    private ImmutableList<LinkEndpoint> _endpoints = [.. endpoints];

    public void Add(LinkEndpoint endpoint) => ImmutableInterlocked.Update(ref _endpoints, all => all.Add(endpoint));

    public void Remove(string name) => ImmutableInterlocked.Update(ref _endpoints, all => all.RemoveAll(endpoint => endpoint.Name == name));

    /// <summary>Finds the instance that opened a connection. Waits for launches in progress, whose process is not known yet.</summary>
    [SupportedOSPlatform("linux")]
    public async Task<LinkCaller> WaitForCallerAsync(EndPoint callerAddress, int port, CancellationToken cancellationToken)
    {
        var schedule = default(PollSchedule);
        while (true)
        {
            // Read before the process table, so that a launch that completes in between is not missed.
            var launching = _endpoints.Any(endpoint => endpoint.IsLaunching());
            if (FindCaller(callerAddress, port) is var linkCaller && (!linkCaller.IsOutsider || !launching))
            {
                return linkCaller;
            }

            await Task.Delay(schedule.Next(), time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Finds the instance that holds the other end now.</summary>
    [SupportedOSPlatform("linux")]
    public LinkCaller FindCaller(EndPoint callerAddress, int port)
    {
        var (local, remote) = ((IPEndPoint)callerAddress, new IPEndPoint(IPAddress.Loopback, port));
        if (TcpTable.FindInode(local, remote) is not { } inode)
        {
            return LinkCaller.Disconnected;
        }

        return FindHolder(inode) is { } name ? new LinkCaller(name)

            // The connection may have been closed in between, and may have been an instance's.
            : TcpTable.FindInode(local, remote) is null ? LinkCaller.Disconnected
            : LinkCaller.Outsider;
    }

    [SupportedOSPlatform("linux")]
    private string? FindHolder(string inode)
    {
        var runningProcesses = _endpoints.Select(endpoint => (endpoint.Name, Process: endpoint.GetProcess()))
            .Where(endpoint => endpoint.Process is { } process && ProcStat.IsRunning(process.Pid, process.StartTicks))
            .Select(endpoint => (endpoint.Name, endpoint.Process!.Value.Pid)).ToList();
        foreach (var (name, pid) in runningProcesses)
        {
            if (OpenSockets.Holds(pid, inode))
            {
                return name;
            }
        }

        // Rarely needed, since it reads the whole process table.
        var processes = ProcessSnapshot.Take();
        return runningProcesses.FirstOrDefault(endpoint => processes.GetDescendants(endpoint.Pid).Exists(p => OpenSockets.Holds(p.Pid, inode))).Name;
    }
}

/// <summary>One end of a link: an instance with its current process.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Targets">Where others reach it.</param>
/// <param name="GetProcess">Its last process, when there was one.</param>
/// <param name="IsLaunching">Whether it may have a process that is not known yet.</param>
internal sealed record LinkEndpoint(string Name, IReadOnlyList<LinkTarget> Targets, Func<ProcessIdentity?> GetProcess, Func<bool> IsLaunching);

/// <summary>A port that other instances connect to.</summary>
/// <param name="Instance">Name of the instance.</param>
/// <param name="PeerPort">The port that they connect to; the link listens there.</param>
/// <param name="Address">Where the instance listens.</param>
internal sealed record LinkTarget(string Instance, int PeerPort, IPEndPoint Address);

/// <summary>The instance that opened the connection.</summary>
/// <param name="instance">Name of the instance; null when it is not known.</param>
internal sealed class LinkCaller(string? instance)
{
    /// <summary>Not an instance, for example a test: no fault applies.</summary>
    public static LinkCaller Outsider { get; } = new(null);

    /// <summary>
    /// The caller closed the connection before it was identified. It may have been any instance, so every fault of links to the instance that was
    /// called applies to it. Other processes lose nothing by that, since they no longer wait for an answer.
    /// </summary>
    public static LinkCaller Disconnected { get; } = new(null);

    public string? Instance { get; } = instance;

    public bool IsOutsider => ReferenceEquals(this, Outsider);
}
