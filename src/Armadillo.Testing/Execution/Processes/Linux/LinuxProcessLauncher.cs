using System.Diagnostics;
using System.Net;
using System.Runtime.Versioning;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Native;
using Armadillo.Testing.Processes.Guarding;
using Microsoft.Extensions.Logging;

namespace Armadillo.Testing.Processes;

/// <summary>Launches through a guardian: a process of its own that owns the servers and outlives this one just long enough to kill them.</summary>
[SupportedOSPlatform("linux")]
internal sealed partial class LinuxProcessLauncher : IProcessLauncher
{
    private readonly string _launcherId = Guid.NewGuid().ToString("N");
    private readonly GuardedProcesses _processes;
    private readonly ExecChain _chain = ExecChain.Find();
    private readonly long _coreBytes;
    private readonly ILogger _logger;
    private readonly Task<Guardian> _guardian;
    private readonly Lock _disposeLock = new();
    private volatile bool _disposed;
    private volatile bool _isKept;
    private Task? _disposal;

    /// <param name="muxer">Runs the portable guardian.</param>
    /// <param name="coreBytes">Largest core file of a server without a limit of its own.</param>
    /// <param name="timeProvider">Clock for exit times and waits.</param>
    /// <param name="logger">Where it logs.</param>
    /// <param name="nativeGuardian">Native program that replaces the one in this library; for tests.</param>
    internal LinuxProcessLauncher(DotnetMuxer muxer, long coreBytes, TimeProvider timeProvider, ILogger logger, string? nativeGuardian = null)
    {
        _coreBytes = coreBytes;
        _processes = new GuardedProcesses(timeProvider);
        _logger = logger;

        // In the background: its start overlaps with whatever the caller plans before the first launch.
        _guardian = Task.Run(() => StartGuardianAsync(muxer, nativeGuardian));
    }

    /// <summary>The guardian, once it is ready.</summary>
    internal async Task<ProcessIdentity> GetGuardianAsync()
    {
        var connection = (await _guardian.ConfigureAwait(false)).Connection;
        await connection.Ready.ConfigureAwait(false);
        return connection.Identity;
    }

    /// <summary>Lets the guardian delete everything with the label if this process dies before <see cref="StopGuardingContainersAsync"/>.</summary>
    /// <param name="engine">Where the engine listens.</param>
    /// <param name="label">The label, as <c>name=value</c>.</param>
    /// <param name="pathPrefix">What the paths of requests begin with, for example <c>/v1.44</c>.</param>
    internal Task GuardContainersAsync(EndPoint engine, string label, string pathPrefix)
    {
        var address = engine.Serialize();
        return SendAsync(FrameKind.GuardContainers, Convert.ToHexString(address.Buffer.Span[..address.Size]), label, pathPrefix);
    }

    /// <summary>Tells the guardian that nothing with the label is left to delete.</summary>
    internal Task StopGuardingContainersAsync(string label) => SendAsync(FrameKind.ReleaseContainers, label);

    /// <summary>
    /// Lets the running processes outlive this launcher, until another process takes them over with a <see cref="WarmLauncher"/>.
    /// </summary>
    /// <param name="duration">How long they wait for it.</param>
    /// <param name="directory">The directory that they use. It was handed over.</param>
    /// <param name="path">Path of the socket at which they can be taken over, without its extension.</param>
    /// <exception cref="ProcessLaunchException">The guardian cannot do this.</exception>
    internal async Task KeepAsync(TimeSpan duration, string directory, string path)
    {
        var connection = (await _guardian.ConfigureAwait(false)).Connection;
        var requestId = connection.CreateRequestId();
        var frame = new FrameWriter(FrameKind.Keep).Write(requestId).Write((int)duration.TotalMilliseconds).Write(directory).Write(path);
        var error = (await connection.RequestAsync(requestId, frame).ConfigureAwait(false))?.ReadInt32() ?? LibC.Esrch;
        _isKept = error == 0 ? true : throw new ProcessLaunchException($"The guardian cannot keep the servers: {new System.ComponentModel.Win32Exception(error).Message}");
    }

    /// <inheritdoc/>
    public async Task<IServerProcess> LaunchAsync(ProcessLaunch launch, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(launch);
        ObjectDisposedException.ThrowIf(_disposed, this);
        var program = ProgramFile.Resolve(launch);
        LaunchPaths.Check(launch);
        var arguments = _chain.Build(launch, program);

        var guardian = await _guardian.WaitAsync(cancellationToken).ConfigureAwait(false);
        await guardian.Connection.Ready.WaitAsync(cancellationToken).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        ThrowIfEnded(guardian, launch);

        var id = guardian.Connection.CreateRequestId();
        var process = _processes.Add(id);
        var command = new FrameWriter(FrameKind.Launch).Write(id)
            .Write(arguments[0]).Write(Path.GetFullPath(launch.WorkingDirectory))
            .Write(Path.GetFullPath(launch.StandardOutputPath)).Write(Path.GetFullPath(launch.StandardErrorPath))
            .Write(arguments).Write(BuildEnvironment(launch, id));

        // Not cancelled from here on: a process that was started must not be forgotten. It takes about a millisecond.
        var response = await guardian.Connection.RequestAsync(id, command).ConfigureAwait(false);
        if (response is null)
        {
            _processes.Remove(id);
            ThrowIfEnded(guardian, launch);
            throw ProgramFile.CreateLaunchException(launch, "the guardian ended during the launch.");
        }

        var error = response.ReadInt32();
        if (error != 0)
        {
            _processes.Remove(id);
            var reason = new System.ComponentModel.Win32Exception(error).Message;
            throw ProgramFile.CreateLaunchException(launch, $"the system refused to start '{program}': {reason} (errno {error}).");
        }

        process.Identity = new ProcessIdentity(response.ReadInt32(), response.ReadInt64());
        LogLaunched(launch.Name, process.Identity.Pid, program);
        return new LinuxServerProcess(
            guardian.Connection, id, process.Identity, process.Exit.Task, InstanceMarker.CreatePrefix(_launcherId, id));
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        lock (_disposeLock)
        {
            _disposed = true;
            _disposal ??= ShutDownAsync();
        }

        return new ValueTask(_disposal);
    }

    private async Task SendAsync(FrameKind kind, params IEnumerable<string> values) =>
        await (await _guardian.ConfigureAwait(false)).Connection.SendAsync(kind, values).ConfigureAwait(false);

    private void ThrowIfEnded(Guardian guardian, ProcessLaunch launch)
    {
        ObjectDisposedException.ThrowIf(_disposed, this);
        if (guardian.Connection.Ended.IsCompleted)
        {
            throw ProgramFile.CreateLaunchException(
                launch,
                $"the guardian ({guardian.Connection.Identity}) of this launcher ended unexpectedly, and its processes with it. "
                + "Was the guardian killed, or is memory short? Start the topology in a new service container; with a fixture, run the tests again.");
        }
    }

    private List<string> BuildEnvironment(ProcessLaunch launch, int id)
    {
        var environment = new List<string>(launch.Environment.Count + 1);
        foreach (var (name, value) in launch.Environment)
        {
            if (name != InstanceMarker.Variable)
            {
                environment.Add($"{name}={value}");
            }
        }

        environment.Add(InstanceMarker.CreateEntry(_launcherId, id, launch.Name));
        return environment;
    }

    private async Task<Guardian> StartGuardianAsync(DotnetMuxer muxer, string? nativeGuardian)
    {
        var files = GuardianFiles.Unpack(muxer.RuntimeVersion);
        try
        {
            var guardian = (nativeGuardian ?? files.NativePath) is { } program && await TryStartAsync(program).ConfigureAwait(false) is { } native
                ? native
                : StartAndConnect([muxer.Path, "exec", "--runtimeconfig", files.ConfigurationPath, files.AssemblyPath]);
            LogGuardianStarted(_chain.HasParentDeathSignal);
            return new Guardian(guardian.Process, files, guardian.Connection, HandleGuardianExitAsync(guardian.Connection));
        }
        catch (System.ComponentModel.Win32Exception exception)
        {
            files.Release();
            throw new ProcessLaunchException($"The guardian process could not be started: {exception.Message}", exception);
        }
    }

    /// <summary>Only a trial shows whether the native program runs here: the C library may be too old, or the directory mounted noexec.</summary>
    private async Task<(Process Process, GuardianConnection Connection)?> TryStartAsync(string program)
    {
        var guardian = StartAndConnect([program]);
        try
        {
            await guardian.Connection.Ready.ConfigureAwait(false);
            return guardian;
        }
        catch (ProcessLaunchException exception)
        {
            LogNativeGuardianFailed(exception.Message);
            guardian.Process.Dispose();
            return null;
        }
    }

    private (Process Process, GuardianConnection Connection) StartAndConnect(IEnumerable<string> program)
    {
        var process = GuardianProcess.Start(program, _coreBytes);
        return (process, GuardianConnection.Open(process, _processes.OnExited));
    }

    /// <summary>Kills the remaining processes when the guardian has exited, and reports their exits.</summary>
    private async Task HandleGuardianExitAsync(GuardianConnection connection)
    {
        await connection.Ended.ConfigureAwait(false);
        if (_isKept)
        {
            return;
        }

        if (!_disposed)
        {
            LogGuardianLost(connection.Identity.Pid);
        }

        // After a graceful exit there is nothing to find; reading the process table once is cheap.
        await _processes.KillAsync(InstanceMarker.CreatePrefix(_launcherId), connection.Identity.StartTicks).ConfigureAwait(false);
    }

    private async Task ShutDownAsync()
    {
        Guardian guardian;
        try
        {
            guardian = await _guardian.ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // It never started; the launch has thrown.
            return;
        }

        if (_isKept)
        {
            guardian.Connection.Close();
        }
        else
        {
            await guardian.Connection.EndAsync().ConfigureAwait(false);
            await guardian.ExitHandling.ConfigureAwait(false);
        }

        guardian.Process.Dispose();
        guardian.Files.Release();
    }

    [LoggerMessage(LogLevel.Debug, "Launched {Name} as pid {Pid}: {Program}")]
    private partial void LogLaunched(string name, int pid, string program);

    [LoggerMessage(LogLevel.Debug, "Guardian started, parent death signal: {ParentDeathSignal}")]
    private partial void LogGuardianStarted(bool parentDeathSignal);

    [LoggerMessage(LogLevel.Debug, "The native guardian does not run here, dotnet runs it instead: {Reason}")]
    private partial void LogNativeGuardianFailed(string reason);

    [LoggerMessage(LogLevel.Error, "The guardian (pid {Pid}) ended unexpectedly; its processes are killed")]
    private partial void LogGuardianLost(int pid);

    private sealed record Guardian(Process Process, GuardianFiles Files, GuardianConnection Connection, Task ExitHandling);
}
