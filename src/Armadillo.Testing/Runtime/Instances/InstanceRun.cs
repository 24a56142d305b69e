using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Logs;
using Armadillo.Testing.Native;
using Armadillo.Testing.Network;
using Armadillo.Testing.Stacks;

namespace Armadillo.Testing.Instances;

/// <summary>One launch of an instance: its process, whether its exit was requested, and the readers of its output.</summary>
internal sealed class InstanceRun(IServerProcess process, long launchTimestamp, LogTail output, LogTail error, IReadOnlyList<IDisposable> logSubscriptions)
{
    private readonly Lock _lock = new();
    private bool _isExitRequested;
    private TcpTrafficCounter? _traffic;

    public IServerProcess Process { get; } = process;

    public long LaunchTimestamp { get; } = launchTimestamp;

    /// <summary>The end of the log and the time when a container met its readiness condition.</summary>
    public (LogMark Mark, DateTimeOffset Time)? Ready { get; set; }

    /// <summary>Prints the stacks at a crash, when the options ask for it.</summary>
    public AttachedDebugger? Debugger { get; set; }

    /// <summary>The crash report, if it crashed; set before <see cref="ExitHandled"/>.</summary>
    public CrashReport? Crash { get; set; }

    /// <summary>Describes the failure point that kills it, so that its exit is an expected crash; null for none.</summary>
    public string? InjectedCrash { get; set; }

    /// <summary>The last signal that a test or a kit has sent to it; null for none.</summary>
    public ProcessSignal? SentSignal { get; set; }

    /// <summary>The sanitizer reports that were new at its exit; earlier ones were collected while it ran.</summary>
    public IReadOnlyList<SanitizerReport> SanitizerReports { get; set; } = [];

    /// <summary>Completes when the exit has been handled.</summary>
    public TaskCompletionSource ExitHandled { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Whether the wait for readiness has ended.</summary>
    public volatile bool HasStartEnded;

    /// <summary>Whether it is started again after a crash. Not when it has been stopped meanwhile.</summary>
    public volatile bool MayRestart = true;

    /// <summary>Whether a kit may have told the server to end by itself, so that a successful exit is no crash.</summary>
    public volatile bool MayLeave;

    /// <inheritdoc cref="IServerProcess.MeasureAsync"/>
    public async Task<ProcessUsage?> MeasureAsync(bool withSockets, CancellationToken cancellationToken)
    {
        var usage = await Process.MeasureAsync(withSockets, cancellationToken).ConfigureAwait(false);

        // A container engine's count is preferred, because it includes closed connections.
        if (!withSockets || usage is not { BytesSent: null } || !HostPlatform.IsLinux || Process.Identity is not { Pid: > 0 } identity)
        {
            return usage;
        }

        Interlocked.CompareExchange(ref _traffic, new TcpTrafficCounter(identity.Pid, identity.StartTicks), null);
        var bytes = _traffic.Measure();
        return usage with { BytesSent = bytes?.Sent, BytesReceived = bytes?.Received };
    }

    /// <summary>Marks the exit as requested, unless the process has already exited.</summary>
    /// <returns>Whether the exit counts as requested, because of this call or an earlier one.</returns>
    public bool TryMarkExitRequested()
    {
        lock (_lock)
        {
            return _isExitRequested |= !Process.Exited.IsCompleted;
        }
    }

    /// <summary>Whether a kill was requested, as opposed to the last resort of a stop.</summary>
    public bool IsKillRequested { get; set; }

    public bool IsExitRequested
    {
        get
        {
            lock (_lock)
            {
                return _isExitRequested;
            }
        }
    }

    /// <summary>Reads the rest of the output and closes the files.</summary>
    public void FinishLogs()
    {
        foreach (var subscription in logSubscriptions)
        {
            subscription.Dispose();
        }

        _ = output.TryReadToEnd(final: true);
        _ = error.TryReadToEnd(final: true);
        output.Dispose();
        error.Dispose();
    }
}
