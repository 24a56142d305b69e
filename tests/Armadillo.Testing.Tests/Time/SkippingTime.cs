namespace Armadillo.Testing.Tests.Time;

/// <summary>
/// A clock that runs like the real one and can skip ahead. Unlike <see cref="ManualTime"/>, it keeps the polling of real processes going,
/// so a test can set a timeout of an hour and decide when that expires.
/// </summary>
internal sealed class SkippingTime : TimeProvider
{
    private readonly Lock _lock = new();
    private readonly HashSet<Timer> _timers = [];
    private long _skippedTicks;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    private TimeSpan Skipped => TimeSpan.FromTicks(Interlocked.Read(ref _skippedTicks));

    private TimeSpan Now => System.GetElapsedTime(0) + Skipped;

    public override DateTimeOffset GetUtcNow() => System.GetUtcNow() + Skipped;

    public override long GetTimestamp() => Now.Ticks;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        lock (_lock)
        {
            var timer = new Timer(this, callback, state);
            _timers.Add(timer);
            timer.Change(dueTime, period);
            return timer;
        }
    }

    /// <summary>Returns whether a timer is due after more than <paramref name="earliest"/> and at most <paramref name="latest"/>.</summary>
    public bool HasTimer(TimeSpan earliest, TimeSpan latest)
    {
        lock (_lock)
        {
            return _timers.Any(timer => timer.Due - Now is { } remaining && remaining > earliest && remaining <= latest);
        }
    }

    /// <summary>Skips ahead. Timers that become due fire on the thread pool.</summary>
    public void Skip(TimeSpan by)
    {
        lock (_lock)
        {
            Interlocked.Add(ref _skippedTicks, by.Ticks);
            foreach (var timer in _timers)
            {
                timer.Reschedule();
            }
        }
    }

    private sealed class Timer : ITimer
    {
        private readonly SkippingTime _time;
        private readonly ITimer _real;
        private TimeSpan _period;

        public Timer(SkippingTime time, TimerCallback callback, object? state)
        {
            _time = time;
            _real = System.CreateTimer(Fire, null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

            void Fire(object? _)
            {
                lock (time._lock)
                {
                    if (Due is null)
                    {
                        // A skip has rescheduled a timer that was just firing.
                        return;
                    }

                    Due = _period > TimeSpan.Zero ? time.Now + _period : null;
                    Reschedule();
                }

                callback(state);
            }
        }

        public TimeSpan? Due { get; private set; }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (_time._lock)
            {
                (Due, _period) = (dueTime == Timeout.InfiniteTimeSpan ? null : _time.Now + dueTime, period);
                return Reschedule();
            }
        }

        public bool Reschedule()
        {
            var remaining = Due - _time.Now;
            var dueTime = remaining < TimeSpan.Zero ? TimeSpan.Zero : remaining ?? Timeout.InfiniteTimeSpan;
            return _real.Change(dueTime, Timeout.InfiniteTimeSpan);
        }

        public void Dispose()
        {
            lock (_time._lock)
            {
                Due = null;
                _time._timers.Remove(this);
                _real.Dispose();
            }
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
