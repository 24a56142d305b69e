using System.ComponentModel;
using System.Runtime.Versioning;
using Armadillo.Testing.Native;
using Microsoft.Extensions.Logging;

namespace Armadillo.Testing.Processes;

/// <summary>Launches each server in a job object and a console of its own. Servers write their output directly into files.</summary>
/// <remarks>
/// Descendants are suspended and killed through the job, and Windows kills the job when the test host dies. Only a process attached to a
/// server's console can send it Ctrl+C, so the guardian's assembly runs briefly to do that.
/// </remarks>
[SupportedOSPlatform("windows")]
internal sealed partial class WindowsProcessLauncher(TimeProvider timeProvider, ILogger logger) : IProcessLauncher
{
    private readonly string _launcherId = Guid.NewGuid().ToString("N");
    private readonly WindowsInterrupts _interrupts = new();
    private readonly List<WindowsServerProcess> _servers = [];
    private readonly Lock _lock = new();
    private int _lastInstanceId;
    private bool _disposed;

    /// <inheritdoc/>
    public Task<IServerProcess> LaunchAsync(ProcessLaunch launch, CancellationToken cancellationToken) =>
        Task.Run<IServerProcess>(() => Launch(launch), cancellationToken);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        List<WindowsServerProcess> servers;
        lock (_lock)
        {
            _disposed = true;
            servers = [.. _servers];
        }

        await Task.WhenAll(servers.Select(server => server.KillTreeAsync(CancellationToken.None).AsTask()))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _interrupts.Dispose();
    }

    private WindowsServerProcess Launch(ProcessLaunch launch)
    {
        if (launch.Limits != ProcessLimits.None)
        {
            throw ProgramFile.CreateLaunchException(launch, "limits cannot be set on Windows. Ask for no limits, or use a container.");
        }

        var program = ProgramLocator.Find(launch.FileName) ?? throw ProgramFile.CreateLaunchException(
            launch, $"'{launch.FileName}' is neither a file nor on PATH. Install it, extend PATH, or give its path.");
        LaunchPaths.Check(launch);
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_disposed, this);
            var marker = InstanceMarker.CreateEntry(_launcherId, ++_lastInstanceId, launch.Name)[(InstanceMarker.Variable.Length + 1)..];
            var environment = new Dictionary<string, string>(launch.Environment) { [InstanceMarker.Variable] = marker };
            var server = Start(launch with { FileName = program, Environment = environment });
            _servers.RemoveAll(other => other.IsReleased);
            _servers.Add(server);
            LogLaunched(logger, launch.Name, server.Identity.Pid, program);
            return server;
        }
    }

    private WindowsServerProcess Start(ProcessLaunch launch)
    {
        WindowsJob? job = null;
        try
        {
            WindowsConsole.AllowInterrupts();
            job = WindowsJob.Create();
            var process = WindowsProcessStart.Start(launch, job, hasConsole: true);
            return new WindowsServerProcess(process, job, WindowsExecutable.IsBatchFile(launch.FileName), _interrupts, timeProvider);
        }
        catch (Exception e) when (e is Win32Exception or FormatException or IOException or UnauthorizedAccessException)
        {
            job?.Dispose();
            var reason = e is FormatException ? e.Message : $"the system refused to start '{launch.FileName}': {e.Message}";
            throw new ProcessLaunchException($"Cannot start '{launch.Name}': {reason}", e);
        }
    }

    [LoggerMessage(LogLevel.Debug, "Launched {Name} as pid {Pid}: {Program}")]
    private static partial void LogLaunched(ILogger logger, string name, int pid, string program);
}
