using System.Runtime.Versioning;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Native;
using Armadillo.Testing.Time;

namespace Armadillo.Testing.Processes;

/// <summary>A server on Windows with the job of its descendants. Ctrl+C stands for SIGINT and SIGTERM.</summary>
[SupportedOSPlatform("windows")]
internal sealed class WindowsServerProcess : IServerProcess
{
    private static readonly TimeSpan _killTimeout = TimeSpan.FromSeconds(10);

    private readonly WindowsProcess _process;
    private readonly WindowsJob _job;
    private readonly WindowsInterrupts _interrupts;
    private readonly Dictionary<int, WindowsProcess> _suspended = [];
    private readonly Lock _lock = new();
    private ProcessSignal? _interrupt;
    private bool _isInterruptPending;
    private bool _isKilled;

    internal WindowsServerProcess(WindowsProcess process, WindowsJob job, bool isBatchFile, WindowsInterrupts interrupts, TimeProvider time)
    {
        _process = process;
        _job = job;
        _interrupts = interrupts;
        Identity = new ProcessIdentity(process.Pid, process.StartTicks);
        Exited = AwaitExitAsync(isBatchFile, time);
    }

    /// <inheritdoc/>
    public ProcessIdentity Identity { get; }

    /// <inheritdoc/>
    public Task<ProcessExit> Exited { get; }

    /// <inheritdoc/>
    public bool IsRunning
    {
        get
        {
            lock (_lock)
            {
                return !IsReleased && !_process.HasExited;
            }
        }
    }

    /// <summary>Whether all its processes have been killed and its handles closed.</summary>
    internal bool IsReleased => _job.IsClosed;

    /// <inheritdoc/>
    public async ValueTask<bool> SignalAsync(ProcessSignal signal, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(signal.Number, 1, nameof(signal));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(signal.Number, 64, nameof(signal));
        cancellationToken.ThrowIfCancellationRequested();
        lock (_lock)
        {
            if (!IsRunning)
            {
                return false;
            }

            if (signal == ProcessSignal.Kill)
            {
                _isKilled = true;
                return _process.Terminate(WindowsExitCodes.Killed);
            }

            if (signal == ProcessSignal.Interrupt || signal == ProcessSignal.Terminate)
            {
                (_interrupt, _isInterruptPending) = (signal, true);
            }
            else if (signal == ProcessSignal.Stop)
            {
                SuspendAll();
            }
            else if (signal == ProcessSignal.Continue)
            {
                ResumeAll();
            }
            else
            {
                throw new PlatformNotSupportedException(
                    $"Windows cannot send {signal.Name}; only SIGINT and SIGTERM (as Ctrl+C), SIGKILL, SIGSTOP and SIGCONT are possible.");
            }

            // A suspended console takes no Ctrl+C, so it waits for the resume as a signal does.
            if (!_isInterruptPending || _suspended.Count > 0)
            {
                return true;
            }

            _isInterruptPending = false;
        }

        return await InterruptAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask KillTreeAsync(CancellationToken cancellationToken)
    {
        List<WindowsProcess> processes;
        lock (_lock)
        {
            if (IsReleased)
            {
                return;
            }

            // Opened first, because the job no longer lists a process that is exiting but still has its files open.
            _isKilled = true;
            processes = _job.OpenProcesses();
            _job.Terminate(WindowsExitCodes.Killed);
            processes.AddRange(_job.OpenProcesses());
        }

        try
        {
            await Task.WhenAll([Exited, .. processes.Select(process => (Task)process.WaitForExitAsync(cancellationToken))])
                .WaitAsync(_killTimeout, DebuggerClock.Shared, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            processes.ForEach(process => process.Dispose());
        }

        lock (_lock)
        {
            _job.Dispose();
            _process.Dispose();
        }
    }

    /// <inheritdoc/>
    public async ValueTask SuspendAsync(CancellationToken cancellationToken) =>
        await SignalAsync(ProcessSignal.Stop, cancellationToken).ConfigureAwait(false);

    /// <inheritdoc/>
    public async ValueTask ResumeAsync(CancellationToken cancellationToken) =>
        await SignalAsync(ProcessSignal.Continue, cancellationToken).ConfigureAwait(false);

    private async Task<bool> InterruptAsync(CancellationToken cancellationToken)
    {
        // Keeps the PID from going to another process, whose console would get the Ctrl+C.
        var isHeld = false;
        try
        {
            _process.DangerousAddRef(ref isHeld);
            await _interrupts.SendAsync(Identity.Pid, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (Exception e) when (e is PlatformNotSupportedException or ObjectDisposedException && !IsRunning)
        {
            return false;
        }
        finally
        {
            if (isHeld)
            {
                _process.DangerousRelease();
            }
        }
    }

    /// <summary>Repeats until it finds no new process, because one that still ran may have started another.</summary>
    private void SuspendAll()
    {
        int count;
        do
        {
            count = _suspended.Count;
            foreach (var process in _job.OpenProcesses())
            {
                if (!_suspended.ContainsKey(process.Pid) && process.Suspend())
                {
                    _suspended.Add(process.Pid, process);
                }
                else
                {
                    process.Dispose();
                }
            }
        }
        while (_suspended.Count > count);

        if (!_suspended.ContainsKey(Identity.Pid) && IsRunning)
        {
            ResumeAll();
            throw new InvalidOperationException($"Windows refused to suspend {Identity}.");
        }
    }

    private void ResumeAll()
    {
        foreach (var process in _suspended.Values)
        {
            process.Resume();
            process.Dispose();
        }

        _suspended.Clear();
    }

    private async Task<ProcessExit> AwaitExitAsync(bool isBatchFile, TimeProvider time)
    {
        var code = await _process.WaitForExitAsync(CancellationToken.None).ConfigureAwait(false);
        lock (_lock)
        {
            // When only the server was killed, its descendants would never notice.
            ResumeAll();
            var signal = _isKilled && code == WindowsExitCodes.Killed ? ProcessSignal.Kill
                : WindowsExitCodes.IsResultOfInterrupt(code, isBatchFile) ? _interrupt
                : null;
            return new ProcessExit(signal is null ? code : null, signal, CoreDumped: false, time.GetUtcNow());
        }
    }
}
