using Armadillo.Testing.Processes;
using Armadillo.Testing.Time;

namespace Armadillo.Testing.Instances;

/// <summary>Stops the clock of the deadlines while the process of a .NET application may be at a breakpoint.</summary>
internal static class ApplicationBreaks
{
    private static readonly TimeSpan _attachInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan _breakInterval = TimeSpan.FromMilliseconds(25);

    /// <summary>Watches a process until it has exited.</summary>
    public static async Task WatchAsync(int pid, Task exited, Action<string> note)
    {
        while (ManagedDebugging.IsSupported && await PauseAsync(_attachInterval, exited).ConfigureAwait(false))
        {
            if (ManagedDebugging.IsAttached(pid))
            {
                note("has a debugger attached; timeouts stand still unless it is seen running");
                await WatchDebuggedAsync(pid, exited).ConfigureAwait(false);
            }
        }
    }

    private static async Task WatchDebuggedAsync(int pid, Task exited)
    {
        var evidence = new RunningEvidence();
        var isHeld = false;
        try
        {
            do
            {
                SetHeld(!evidence.IsRunning(ManagedDebugging.CountWakeUps(pid)));
            }
            while (await PauseAsync(_breakInterval, exited).ConfigureAwait(false) && ManagedDebugging.IsAttached(pid));
        }
        finally
        {
            SetHeld(false);
        }

        void SetHeld(bool value)
        {
            if (value && !isHeld)
            {
                DebuggerClock.Shared.Hold();
            }
            else if (!value && isHeld)
            {
                DebuggerClock.Shared.Release();
            }

            isHeld = value;
        }
    }

    /// <returns>Whether the process is still there.</returns>
    private static async Task<bool> PauseAsync(TimeSpan interval, Task exited)
    {
        await exited.WaitAsync(interval, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return !exited.IsCompleted;
    }
}

/// <summary>Decides whether a debugged process provably runs. Each action of the debugger may have begun a break.</summary>
internal sealed class RunningEvidence
{
    /// <summary>During a break, a managed thread can wake up once more before it is stopped, and two samples may see that.</summary>
    private const int RequiredSamples = 3;

    private RuntimeWakeUps? _last;
    private int _timerSamples;
    private int _heartbeatSamples;

    public bool IsRunning(RuntimeWakeUps sample)
    {
        // Without a count for the debugger's thread, a break would go unnoticed.
        if (_last is not { } last || sample.Debugger != last.Debugger || sample.Debugger == 0)
        {
            (_timerSamples, _heartbeatSamples) = (0, 0);
        }
        else
        {
            _timerSamples += sample.Timer == last.Timer ? 0 : 1;
            _heartbeatSamples += sample.Heartbeat == last.Heartbeat ? 0 : 1;
        }

        _last = sample;
        return Math.Max(_timerSamples, _heartbeatSamples) >= RequiredSamples;
    }
}
