using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Runtime.Versioning;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Processes.Guarding;
using Armadillo.Testing.Time;

namespace Armadillo.Testing.Processes;

/// <summary>A server that its guardian keeps for the next host.</summary>
/// <param name="Name">Name of its instance.</param>
/// <param name="Id">Its number at the guardian.</param>
/// <param name="Process">The process.</param>
/// <param name="Marker">What the environment of all its descendants contains.</param>
internal sealed record WarmServer(string Name, int Id, ProcessIdentity Process, string Marker);

/// <summary>Launches servers by handing out those that another process has left running. Launches everything else, and each of them a second time, as usual.</summary>
/// <remarks>
/// With <c>Tests:KeepWarm</c>, the guardian outlives its test host (<c>Standby</c>), until the next test host takes the servers over, one
/// of them exits, or their time is up. A run with the same spec plans the topology again with the old ports and directory. If the plan is
/// also the same, this launcher hands out the processes, and the start proceeds without preparations and seeds.
/// </remarks>
[SupportedOSPlatform("linux")]
internal sealed class WarmLauncher : IProcessLauncher
{
    private static readonly TimeSpan _connectionTimeout = TimeSpan.FromSeconds(5);
    private readonly ConcurrentDictionary<string, IServerProcess> _servers = new(StringComparer.Ordinal);
    private readonly GuardianConnection _connection;
    private readonly IProcessLauncher _next;
    private readonly Task _exitHandling;

    private WarmLauncher(GuardianConnection connection, GuardedProcesses processes, string? marker, IProcessLauncher next)
    {
        _connection = connection;
        _next = next;
        _exitHandling = HandleGuardianExitAsync(processes, marker);
    }

    /// <summary>Takes over the servers. Afterwards they end with this process.</summary>
    /// <param name="path">Path of the socket at which the guardian listens.</param>
    /// <param name="servers">The servers that are its processes; others run in containers.</param>
    /// <param name="completed">The names of servers that have done their work and ended.</param>
    /// <param name="next">Launches everything else.</param>
    /// <param name="time">Clock for exit times.</param>
    /// <exception cref="ProcessLaunchException">The guardian has ended, or one of its servers.</exception>
    public static async Task<WarmLauncher> TakeOverAsync(
        string path, IReadOnlyList<WarmServer> servers, IReadOnlyCollection<string> completed, IProcessLauncher next, TimeProvider time)
    {
        var processes = new GuardedProcesses(time);
        var guarded = servers.ToDictionary(server => server, server => processes.Add(server.Id));
        GuardianConnection connection;
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path)).ConfigureAwait(false);
            connection = GuardianConnection.TakeOver(socket, processes.OnExited);
        }
        catch (SocketException e)
        {
            socket.Dispose();
            throw new ProcessLaunchException("one of the reused servers has ended", e);
        }

        var launcher = new WarmLauncher(
            connection, processes, servers.Count > 0 ? InstanceMarker.GetLauncherPrefix(servers[0].Marker) : null, next);
        try
        {
            await connection.Ready.WaitAsync(_connectionTimeout, DebuggerClock.Shared).ConfigureAwait(false);
            foreach (var (server, process) in guarded)
            {
                process.Identity = server.Process;
                launcher._servers[server.Name] = new LinuxServerProcess(connection, server.Id, server.Process, process.Exit.Task, server.Marker);
            }

            if (!launcher._servers.Values.All(server => server.IsRunning))
            {
                throw new ProcessLaunchException("one of the reused servers has ended");
            }

            foreach (var name in completed)
            {
                launcher._servers[name] = new EndedProcess(new ProcessExit(0, null, CoreDumped: false, time.GetUtcNow()));
            }

            return launcher;
        }
        catch (Exception e)
        {
            await launcher.DisposeAsync().ConfigureAwait(false);
            throw new ProcessLaunchException(
                e is TimeoutException ? "the guardian of the reused servers does not respond" : "one of the reused servers has ended", e);
        }
    }

    /// <inheritdoc/>
    public Task<IServerProcess> LaunchAsync(ProcessLaunch launch, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(launch);
        return _servers.TryRemove(launch.Name, out var server) ? Task.FromResult(server) : _next.LaunchAsync(launch, cancellationToken);
    }

    /// <summary>Tells the guardian that another one deletes the containers with the label.</summary>
    public Task StopGuardingContainersAsync(string label) => _connection.SendAsync(FrameKind.ReleaseContainers, label);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _connection.EndAsync().ConfigureAwait(false);
        await _exitHandling.ConfigureAwait(false);
    }

    private async Task HandleGuardianExitAsync(GuardedProcesses processes, string? marker)
    {
        await _connection.Ended.ConfigureAwait(false);
        await (marker is null ? Task.CompletedTask : processes.KillAsync(marker, _connection.Identity.StartTicks)).ConfigureAwait(false);
    }
}
