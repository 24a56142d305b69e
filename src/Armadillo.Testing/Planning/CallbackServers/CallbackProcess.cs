using System.Diagnostics.CodeAnalysis;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.CallbackServers;

/// <summary>One run of a server that callbacks control, in the form of a process. It has no process ID.</summary>
[SuppressMessage("Design", "CA1001", Justification = "A token source without a timer needs no disposal.")]
internal sealed class CallbackProcess(string name, StartedServer server) : IServerProcess
{
    private static readonly TimeSpan _callTimeout = TimeSpan.FromSeconds(60);

    /// <summary>The last lines of a crashed server may arrive after its exit.</summary>
    private static readonly TimeSpan _lastLinesTimeout = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource<ProcessExit> _exit = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _ended = new();
    private TextWriter _log = TextWriter.Null;
    private Task _logCopy = Task.CompletedTask;
    private Task? _stop;

    /// <summary>Before the first launch, nothing but the end of the topology stops the server.</summary>
    private CancellationToken _topologyStopping = new(canceled: true);

    /// <summary>Whether a callback is ending the server. The exit then counts when that callback has returned.</summary>
    private volatile bool _isEnding;

    public StartedServer Server => server;

    /// <summary>Whether a test has asked for a kill.</summary>
    public bool IsKillRequested { get; set; }

    public ProcessIdentity Identity => default;

    public Task<ProcessExit> Exited => _exit.Task;

    public bool SharesDirectories => false;

    private bool AwaitsRelease => server.Release is not null && _topologyStopping.IsCancellationRequested;

    /// <summary>Begins to copy the log and to wait for the exit.</summary>
    /// <param name="logPath">The file that gets the log.</param>
    /// <param name="topologyStopping">Is cancelled before the topology stops its servers.</param>
    public void Watch(string logPath, CancellationToken topologyStopping)
    {
        _topologyStopping = topologyStopping;
        var file = new FileStream(logPath, FileMode.Append, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
        _log = TextWriter.Synchronized(new StreamWriter(file) { AutoFlush = true });
        _log.Write(server.StartupLog);
        if (server.FollowLog is { } follow)
        {
            _logCopy = RunInBackgroundAsync(nameof(server.FollowLog), () => follow(_log, _ended.Token));
        }

        if (server.WaitForExit is { } wait)
        {
            _ = RunInBackgroundAsync(nameof(server.WaitForExit), () => ReportExitAsync(wait));
        }
    }

    /// <summary>Begins the graceful stop, which is all that the library signals to such a server.</summary>
    public ValueTask<bool> SignalAsync(ProcessSignal signal, CancellationToken cancellationToken)
    {
        if (Exited.IsCompleted)
        {
            return ValueTask.FromResult(false);
        }

        _stop ??= StopAsync();
        return ValueTask.FromResult(true);
    }

    /// <summary>The library's own cleanup kills only a server that it has tried to stop, because some must keep running.</summary>
    public async ValueTask KillTreeAsync(CancellationToken cancellationToken)
    {
        if (Exited.IsCompleted)
        {
            return;
        }

        if (server.Kill is null || AwaitsRelease || (_stop is null && !IsKillRequested))
        {
            await (_stop ??= StopAsync()).WaitAsync(cancellationToken).ConfigureAwait(false);
            return;
        }

        _isEnding = true;
        await CallAsync(nameof(server.Kill), server.Kill, cancellationToken).ConfigureAwait(false);
        Complete(exitCode: null, ProcessSignal.Kill);
    }

    public async ValueTask SuspendAsync(CancellationToken cancellationToken) =>
        await CallAsync(nameof(server.Suspend), server.Suspend, cancellationToken).ConfigureAwait(false);

    public async ValueTask ResumeAsync(CancellationToken cancellationToken) =>
        await CallAsync(nameof(server.Resume), server.Resume, cancellationToken).ConfigureAwait(false);

    public Task<ProcessUsage?> MeasureAsync(bool withSockets, CancellationToken cancellationToken) => Task.FromResult<ProcessUsage?>(null);

    /// <summary>Stops the server unless it has ended.</summary>
    public Task EndAsync() => Exited.IsCompleted ? Task.CompletedTask : _stop ??= StopAsync();

    /// <summary>A callback that fails makes the stop unclean, with its message in the server's log.</summary>
    private async Task StopAsync()
    {
        _isEnding = true;
        try
        {
            await CallAsync(nameof(server.Stop), AwaitsRelease ? null : server.Stop, CancellationToken.None).ConfigureAwait(false);
            Complete(exitCode: 0, signal: null);
        }
        catch (InvalidOperationException e)
        {
            WriteToLog(e.Message);
            Complete(exitCode: 1, signal: null);
        }
    }

    private async Task ReportExitAsync(Func<CancellationToken, Task<int>> wait)
    {
        var exitCode = await wait(_ended.Token).ConfigureAwait(false);
        if (!_isEnding)
        {
            await _logCopy.WaitAsync(_lastLinesTimeout, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Complete(exitCode, signal: null);
        }
    }

    private async Task CallAsync(string callback, Func<CancellationToken, Task>? code, CancellationToken cancellationToken)
    {
        if (code is null || Exited.IsCompleted)
        {
            return;
        }

        try
        {
            await Callback.RunAsync("it", code, Deadline.After(_callTimeout, TimeProvider.System), cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new InvalidOperationException($"The {callback} callback of {name} failed: {e.Message}", e);
        }
    }

    private async Task RunInBackgroundAsync(string callback, Func<Task> code)
    {
        try
        {
            await Task.Run(code, CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            WriteToLog($"The {callback} callback of {name} failed: {e.Message}");
        }
    }

    private void WriteToLog(string line)
    {
        lock (_exit)
        {
            if (!Exited.IsCompleted)
            {
                _log.WriteLine(line);
            }
        }
    }

    private void Complete(int? exitCode, ProcessSignal? signal)
    {
        lock (_exit)
        {
            _log.Dispose();
            _exit.TrySetResult(new ProcessExit(exitCode, signal, CoreDumped: false, TimeProvider.System.GetUtcNow()));
        }

        _ = _ended.CancelAsync();
    }
}
