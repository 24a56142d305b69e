using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Armadillo.Testing.Containers.Engines;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.Network;
using Armadillo.Testing.Processes;
using Docker.DotNet;
using Docker.DotNet.Models;

namespace Armadillo.Testing.Containers.Launch;

/// <summary>The main process of one start of a container.</summary>
internal sealed class ContainerProcess : IServerProcess
{
    private const int MaxPauseAttempts = 20;

    private readonly EngineConnection _connection;
    private readonly string _id;
    private readonly ProcessLaunch _launch;
    private readonly TimeProvider _time;
    private readonly ContainerAttachments _attachments;
    private volatile bool _isKilled;

    /// <summary>Takes over the attachments, and releases them when the process has ended.</summary>
    internal ContainerProcess(
        EngineConnection connection, string id, ProcessLaunch launch, TimeProvider time, ContainerAttachments attachments)
    {
        (_connection, _id, _launch, _time, _attachments) = (connection, id, launch, time, attachments);
        Identity = attachments.ExitWatcher?.Process ?? default;
        Exited = AwaitExitAsync();
    }

    /// <inheritdoc/>
    public ProcessIdentity Identity { get; }

    /// <inheritdoc/>
    public Task<ProcessExit> Exited { get; }

    private IContainerOperations Containers => _connection.Client.Containers;

    /// <summary>Leaves its output to another test host.</summary>
    internal void Detach() => _attachments.Output.Dispose();

    /// <inheritdoc/>
    public bool SuspendsDescendants => true;

    /// <inheritdoc/>
    public bool SharesDirectories => _launch.Container!.SharedDirectory is { } directory && _connection.Sees(directory);

    /// <inheritdoc/>
    public IRemoteDirectories? RemoteDirectories => _launch.Container!.SharedDirectory is null || SharesDirectories
        ? null
        : new RemoteDirectories(_connection, _id, _launch.Container.Paths);

    /// <inheritdoc/>
    public async ValueTask<bool> SignalAsync(ProcessSignal signal, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(signal.Number, 1, nameof(signal));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(signal.Number, 64, nameof(signal));
        if (Exited.IsCompleted)
        {
            return false;
        }

        // Docker resumes a paused container to deliver any signal, but only SIGKILL should resume it.
        if (signal != ProcessSignal.Kill && Identity.Pid > 0 && HostPlatform.IsLinux && ProcessHandle.Signal(Identity.Pid, Identity.StartTicks, signal.Number))
        {
            return true;
        }

        var parameters = new ContainerKillParameters { Signal = LinuxSignals.GetNumber(signal).ToString(CultureInfo.InvariantCulture) };
        return await TryAsync(() => Containers.KillContainerAsync(_id, parameters, cancellationToken)).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public Task PrepareStopAsync(CancellationToken cancellationToken) =>
        RunCommandsAsync(static settings => settings.StopCommands, cancellationToken);

    /// <summary>Runs commands in the container, one after the other, unless it ends.</summary>
    /// <exception cref="InvalidOperationException">One failed; the message names it.</exception>
    internal async Task RunCommandsAsync(
        Func<EngineSettings, IReadOnlyList<ContainerExecCreateParameters>> getCommands, CancellationToken cancellationToken)
    {
        try
        {
            if (_launch.Container!.Spec.Settings is EngineSettings settings)
            {
                foreach (var command in getCommands(settings))
                {
                    var result = await ContainerCommand.RunAsync(_connection, _id, command, cancellationToken).ConfigureAwait(false);
                    if (result.ExitCode != 0)
                    {
                        var line = string.Join(' ', command.Cmd!);
                        throw new InvalidOperationException(string.Create(
                            CultureInfo.InvariantCulture,
                            $"the command '{line}' in its container failed with exit code {result.ExitCode}: {result.Output.Trim()}"));
                    }
                }
            }
        }
        catch (Exception e) when (Exited.IsCompleted && (e is InvalidOperationException || EngineError.IsEngineError(e)))
        {
            // The exit says more, and there is nothing left to stop.
        }
    }

    /// <inheritdoc/>
    public async ValueTask<ProcessSignal?> GetStopSignalAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (await Containers.InspectContainerAsync(_id, cancellationToken).ConfigureAwait(false)).Config?.StopSignal switch
            {
                null or "" => null,
                [>= '0' and <= '9', ..] number => LinuxSignals.FromNumber(ProcessSignal.Parse(number).Number),
                var name => ProcessSignal.Parse(name),
            };
        }
        catch (Exception e) when (e is FormatException || EngineError.IsEngineError(e))
        {
            // The usual signal will do, or the stop reports that the engine is gone.
            return null;
        }
    }

    /// <inheritdoc/>
    public async ValueTask KillTreeAsync(CancellationToken cancellationToken) =>
        await KillTreeCoreAsync(cancellationToken)
            .WaitAsync(ContainerLauncher.EngineTimeout, Deadline.GetClock(TimeProvider.System), cancellationToken)
            .ConfigureAwait(false);

    private async Task KillTreeCoreAsync(CancellationToken cancellationToken)
    {
        _isKilled = true;
        if (!Exited.IsCompleted)
        {
            // Podman does not kill a paused container. Docker does, and then there is nothing to resume.
            _ = await SignalAsync(ProcessSignal.Kill, cancellationToken).ConfigureAwait(false);
            _ = await TryAsync(() => Containers.UnpauseContainerAsync(_id, cancellationToken)).ConfigureAwait(false);
            _ = await SignalAsync(ProcessSignal.Kill, cancellationToken).ConfigureAwait(false);
        }

        _ = await Exited.WaitAsync(cancellationToken).ConfigureAwait(false);

        // The engine kills what the main process has started, and only then reports the container as ended.
        _ = await TryAsync(() => Containers.WaitContainerAsync(_id, cancellationToken)).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask SuspendAsync(CancellationToken cancellationToken)
    {
        try
        {
            for (var attempt = 1; ; attempt++)
            {
                try
                {
                    await Containers.PauseContainerAsync(_id, cancellationToken).ConfigureAwait(false);
                    return;
                }
                catch (DockerApiException e) when (attempt < MaxPauseAttempts && e.StatusCode == HttpStatusCode.Conflict && e.Message.Contains("already paused", StringComparison.Ordinal))
                {
                    // Docker processes its own events late on a busy machine: an old one can mark a container as paused that was resumed since.
                    await Task.Delay(TimeSpan.FromMilliseconds(20 * attempt), _time, cancellationToken).ConfigureAwait(false);
                }
            }
        }
        catch (DockerApiException e) when (!Exited.IsCompleted)
        {
            throw new InvalidOperationException($"The engine did not pause '{_launch.Name}': {EngineError.Describe(e)}.", e);
        }
        catch (DockerApiException)
        {
            // It has ended.
        }
    }

    /// <inheritdoc/>
    public async ValueTask ResumeAsync(CancellationToken cancellationToken)
    {
        // A late event can also mark a paused container as running. The last event is right.
        for (var attempt = 1; !await TryAsync(() => Containers.UnpauseContainerAsync(_id, cancellationToken)).ConfigureAwait(false) && !Exited.IsCompleted && attempt < MaxPauseAttempts; attempt++)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(20 * attempt), _time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public async ValueTask<bool> HasAcceptedAsync(Socket connection, CancellationToken cancellationToken)
    {
        if (!_attachments.HasPublishedPorts || connection.RemoteEndPoint is not IPEndPoint { Port: var hostPort }
            || _launch.Container!.Ports.FirstOrDefault(port => port.HostPort == hostPort) is not { ContainerPort: var port })
        {
            return true;
        }

        // Nobody outside of the container reaches a server on its loopback address.
        var isOpen = HostPlatform.IsLinux && Identity.Pid > 0
            ? TcpTable.ReadListeners(Identity.Pid)
                .Exists(socket => socket.Address.Port == port && !IPAddress.IsLoopback(socket.Address.Address))
            : await PublishedConnection.StaysOpenAsync(connection, _time, cancellationToken).ConfigureAwait(false);
        return isOpen && await EarlyConnection.IsServedAsync(connection, port, _time, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async Task<CommandResult> RunInContainerAsync(IReadOnlyList<string> command, string? sharedDirectory, CancellationToken cancellationToken)
    {
        var directoryToCopy = sharedDirectory is null || _connection.Sees(sharedDirectory) ? null : sharedDirectory;
        var paths = _launch.Container!.Paths;
        if (directoryToCopy is not null)
        {
            await ContainerFileCopier.SendAsync(_connection, _id, _launch.Container, directoryToCopy).ConfigureAwait(false);
        }

        var workingDirectory = sharedDirectory is null ? null : paths.Map(sharedDirectory);
        var result = await ContainerCommand
            .RunAsync(_connection, _id, [.. command.Select(paths.MapText)], workingDirectory, cancellationToken).ConfigureAwait(false);
        if (directoryToCopy is not null)
        {
            await ContainerFileCopier.FetchAsync(_connection, _id, paths, directoryToCopy, cancellationToken).ConfigureAwait(false);
        }

        return result;
    }

    /// <inheritdoc/>
    public Task<ProcessUsage?> MeasureAsync(bool withSockets, CancellationToken cancellationToken) =>
        ContainerUsage.MeasureAsync(Containers, _id, withNetwork: withSockets && _attachments.HasOwnNetwork(), cancellationToken);

    /// <summary>Sends a request. Returns <see langword="false"/> when the container is not in the right state.</summary>
    private static async Task<bool> TryAsync(Func<Task> request)
    {
        try
        {
            await request().ConfigureAwait(false);
            return true;
        }
        catch (DockerApiException e) when (e.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.Conflict or HttpStatusCode.InternalServerError or HttpStatusCode.NotModified)
        {
            return false;
        }
    }

    private async Task<ProcessExit> AwaitExitAsync()
    {
        var exitWatcher = _attachments.ExitWatcher;
        var status = exitWatcher is null || !HostPlatform.IsLinux ? null : await exitWatcher.WaitAsync().ConfigureAwait(false);
        var exitedAt = _time.GetUtcNow();
        exitWatcher?.Dispose();
        var exit = status is { } waitStatus ? ContainerExitWatcher.Decode(waitStatus, exitedAt) : null;
        if (exit?.ExitCode is { } code && !_connection.SharesProcesses && !_launch.Container!.Spec.RunsAsInitProcess)
        {
            // That was the exit of the engine's init process.
            exit = LinuxSignals.DecodeExit(code, exitedAt);
        }

        if (exit is null || (exit.Signal == ProcessSignal.Kill && !_isKilled))
        {
            exit = await GetExitFromEngineAsync(exit).ConfigureAwait(false);
        }

        _attachments.Relays.ForEach(relay => relay.Dispose());

        // The engine may still be sending the last lines.
        await _attachments.Output.Completion.ConfigureAwait(false);
        return exit;
    }

    /// <summary>Asks the engine whether memory ran out, and for the exit code when the kernel does not report it.</summary>
    private async Task<ProcessExit> GetExitFromEngineAsync(ProcessExit? exit)
    {
        try
        {
            var code = (await Containers.WaitContainerAsync(_id).ConfigureAwait(false)).StatusCode;
            exit ??= LinuxSignals.DecodeExit((int)code, _time.GetUtcNow());
            var state = (await Containers.InspectContainerAsync(_id).ConfigureAwait(false)).State!;
            return exit with { IsOutOfMemory = state.OOMKilled && exit.Signal == ProcessSignal.Kill };
        }
        catch (Exception e) when (EngineError.IsEngineError(e) || e is ObjectDisposedException)
        {
            // The engine is gone, the container was deleted, or it has outlived the connection.
            return exit ?? new ProcessExit(null, null, CoreDumped: false, _time.GetUtcNow());
        }
    }
}

/// <summary>What connects this process to one start of a container.</summary>
/// <param name="Output">Copies what it prints.</param>
/// <param name="HasPublishedPorts">Whether clients reach it through ports of the engine.</param>
/// <param name="HasOwnNetwork">Tells whether it is alone in its network namespace. The engine counts the traffic of the namespace.</param>
internal sealed record ContainerAttachments(ContainerOutput Output, bool HasPublishedPorts, Func<bool> HasOwnNetwork) : IDisposable
{
    /// <summary>Learns of its exit from the kernel; null when only the engine can tell.</summary>
    public ContainerExitWatcher? ExitWatcher { get; set; }

    public List<PortRelay> Relays { get; } = [];

    public void Dispose()
    {
        Relays.ForEach(relay => relay.Dispose());
        ExitWatcher?.Dispose();
        Output.Dispose();
    }
}
