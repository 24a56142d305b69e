using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.Versioning;
using Microsoft.Extensions.Logging;

namespace Armadillo.Testing.Processes;

/// <summary>
/// Launches with <see cref="Process"/>, for POSIX systems without a guardian. Its limits: <see cref="ProcessLauncherKind.Portable"/>.
/// </summary>
[UnsupportedOSPlatform("windows")]
internal sealed partial class PortableProcessLauncher : IProcessLauncher
{
    private const string DefaultSignalOption = "--default-signal";

    /// <summary>
    /// GNU env, which restores default signal handling and then executes the server. Otherwise the server ignores SIGPIPE as .NET does,
    /// and SIGINT, SIGQUIT or SIGHUP when this process was started by nohup or in the background of a shell. Null where it is missing.
    /// </summary>
    private static readonly Lazy<string?> EnvProgram = new(FindEnv);

    private readonly string _launcherId = Guid.NewGuid().ToString("N");
    private readonly ConcurrentDictionary<int, PortableServerProcess> _running = new();
    private readonly Lazy<PortableGuardian?> _guardian = new(PortableGuardian.TryStart);
    private readonly TimeProvider _timeProvider;
    private readonly ILogger _logger;
    private int _lastInstanceId;
    private volatile bool _disposed;

    internal PortableProcessLauncher(TimeProvider timeProvider, ILogger logger)
    {
        _timeProvider = timeProvider;
        _logger = logger;

        // Covers an exit without disposal, before the end of this process reaches whoever guards its servers.
        AppDomain.CurrentDomain.ProcessExit += OnHostExit;
    }

    /// <inheritdoc/>
    public async Task<IServerProcess> LaunchAsync(ProcessLaunch launch, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(launch);
        ObjectDisposedException.ThrowIf(_disposed, this);
        cancellationToken.ThrowIfCancellationRequested();
        if (launch.Limits != ProcessLimits.None)
        {
            throw ProgramFile.CreateLaunchException(
                launch, "the portable launcher cannot set limits. Use the Linux launcher, or ask for no limits.");
        }

        var program = ProgramFile.Resolve(launch);
        LaunchPaths.Check(launch);
        var instanceId = Interlocked.Increment(ref _lastInstanceId);
        var process = await PortableStartThread.RunAsync(() => Start(launch, program, instanceId)).ConfigureAwait(false);
        var server = new PortableServerProcess(process, launch, _timeProvider);
        _running[instanceId] = server;
        _guardian.Value?.Add(server.Identity.Pid);
        _ = server.Exited.ContinueWith(
            _ =>
            {
                _running.TryRemove(instanceId, out var _);
                _guardian.Value?.Remove(server.Identity.Pid);
            },
            CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        LogLaunched(launch.Name, server.Identity.Pid, program);
        return server;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _disposed = true;
        AppDomain.CurrentDomain.ProcessExit -= OnHostExit;
        var servers = _running.Values.ToList();
        foreach (var server in servers)
        {
            server.Kill();
        }

        foreach (var server in servers)
        {
            _ = await server.Exited.ConfigureAwait(false);
        }

        if (_guardian.IsValueCreated)
        {
            _guardian.Value?.Dispose();
        }
    }

    private Process Start(ProcessLaunch launch, string program, int instanceId)
    {
        // env would take a program path that contains '=' for a variable.
        var envProgram = program.Contains('=', StringComparison.Ordinal) ? null : EnvProgram.Value;
        var arguments = envProgram is null ? launch.Arguments : [DefaultSignalOption, program, .. launch.Arguments];
        var startInfo = new ProcessStartInfo(envProgram ?? program, arguments)
        {
            WorkingDirectory = launch.WorkingDirectory,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        startInfo.Environment.Clear();
        foreach (var (name, value) in launch.Environment)
        {
            startInfo.Environment[name] = value;
        }

        var marker = InstanceMarker.CreateEntry(_launcherId, instanceId, launch.Name);
        startInfo.Environment[InstanceMarker.Variable] = marker[(InstanceMarker.Variable.Length + 1)..];
        try
        {
            return Process.Start(startInfo)!;
        }
        catch (Win32Exception exception)
        {
            throw new ProcessLaunchException(
                $"Cannot start '{launch.Name}': the system refused to start '{program}': {exception.Message}", exception);
        }
    }

    private static string? FindEnv()
    {
        if (SearchPath.Find("env") is not { } env)
        {
            return null;
        }

        using var trial = Process.Start(new ProcessStartInfo(env, [DefaultSignalOption, "true"]) { RedirectStandardOutput = true, RedirectStandardError = true });
        trial?.WaitForExit();
        return trial?.ExitCode == 0 ? env : null;
    }

    private void OnHostExit(object? sender, EventArgs arguments)
    {
        foreach (var server in _running.Values)
        {
            server.Kill();
        }
    }

    [LoggerMessage(LogLevel.Debug, "Launched {Name} as pid {Pid}: {Program}")]
    private partial void LogLaunched(string name, int pid, string program);
}
