using System.Diagnostics;

namespace Armadillo.Testing.Time;

/// <summary>
/// The clock of all deadlines. It stands still while somebody is at a breakpoint, and otherwise runs as usual, so that a wait that cannot
/// succeed also ends in a debugged run.
/// </summary>
/// <remarks>
/// A debugger suspends all threads of this process. While one is attached, a timer reads the clock regularly, and a long gap between two
/// readings is a break. For a break in another process, somebody must call <see cref="Hold"/>.
/// </remarks>
/// <param name="time">The clock that always runs.</param>
/// <param name="isDebuggerAttached">Returns whether a debugger is attached to this process.</param>
internal sealed class DebuggerClock(TimeProvider time, Func<bool> isDebuggerAttached) : TimeProvider
{
    private static readonly TimeSpan _heartbeatInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan _longestGap = TimeSpan.FromMilliseconds(100);

    private readonly Lock _lock = new();
    private long _lastTimestamp = time.GetTimestamp();
    private long _stoppedTicks;
    private int _holdCount;

    /// <summary>Null unless a debugger was attached at the last reading.</summary>
    private ITimer? _heartbeat;

    /// <summary>The clock of this process. A debugger stops all of its fixtures at once.</summary>
    public static DebuggerClock Shared { get; } = new(System, static () => Debugger.IsAttached);

    public override long TimestampFrequency => time.TimestampFrequency;

    /// <summary>For how long it had stood still at the last reading, in total.</summary>
    public TimeSpan StoppedTime => GetElapsedTime(0, Interlocked.Read(ref _stoppedTicks));

    public override DateTimeOffset GetUtcNow() => time.GetUtcNow();

    public override long GetTimestamp()
    {
        lock (_lock)
        {
            var now = time.GetTimestamp();
            var isAttached = isDebuggerAttached();
            var wasAtBreakpoint = (isAttached || _heartbeat is not null) && time.GetElapsedTime(_lastTimestamp, now) > _longestGap;
            if (_holdCount > 0 || wasAtBreakpoint)
            {
                _stoppedTicks += now - _lastTimestamp;
            }

            _lastTimestamp = now;
            SetHeartbeat(isAttached);
            return now - _stoppedTicks;
        }
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new StoppingTimer(this, time, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>Stops the clock until each call has had its <see cref="Release"/>.</summary>
    public void Hold() => AddHolds(1);

    public void Release() => AddHolds(-1);

    private void AddHolds(int count)
    {
        lock (_lock)
        {
            GetTimestamp();
            _holdCount += count;
        }
    }

    private void SetHeartbeat(bool isNeeded)
    {
        if (!isNeeded)
        {
            _heartbeat?.Dispose();
            _heartbeat = null;
        }
        else if (_heartbeat is null)
        {
            // The timer outlives the test that happens to read the clock first.
            using var noContext = ExecutionContext.SuppressFlow();
            _heartbeat = time.CreateTimer(_ => GetTimestamp(), state: null, _heartbeatInterval, _heartbeatInterval);
        }
    }

    /// <summary>Waits again when its time has come on the running clock, but not yet on the stopping one.</summary>
    private sealed class StoppingTimer : ITimer
    {
        private readonly Lock _lock = new();
        private readonly DebuggerClock _clock;
        private readonly Action _callback;
        private readonly ITimer _timer;
        private long _startTimestamp;
        private TimeSpan _stoppedTimeAtStart;
        private TimeSpan _dueTime;
        private TimeSpan _period;

        public StoppingTimer(DebuggerClock clock, TimeProvider time, Action callback)
        {
            _clock = clock;
            _callback = callback;
            _timer = time.CreateTimer(_ => OnElapsed(), state: null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (_lock)
            {
                _startTimestamp = _clock.GetTimestamp();
                (_stoppedTimeAtStart, _dueTime, _period) = (_clock.StoppedTime, dueTime, period);
                return _timer.Change(dueTime, Timeout.InfiniteTimeSpan);
            }
        }

        public void Dispose() => _timer.Dispose();

        public ValueTask DisposeAsync() => _timer.DisposeAsync();

        private void OnElapsed()
        {
            lock (_lock)
            {
                var remaining = _dueTime - _clock.GetElapsedTime(_startTimestamp);
                if (remaining > TimeSpan.Zero && _clock.StoppedTime != _stoppedTimeAtStart)
                {
                    _timer.Change(remaining > _heartbeatInterval ? remaining : _heartbeatInterval, Timeout.InfiniteTimeSpan);
                    return;
                }

                if (_period > TimeSpan.Zero)
                {
                    Change(_period, _period);
                }
            }

            _callback();
        }
    }
}
