namespace Armadillo.Testing.Tests.Time;

/// <summary>A clock that stands still until it is advanced. Timers fire on the thread that advances it.</summary>
internal sealed class ManualTime : TimeProvider
{
    private readonly Lock _lock = new();
    private readonly List<Timer> _timers = [];
    private DateTimeOffset _now = DateTimeOffset.UnixEpoch.AddYears(56);

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <summary>Number of active timers.</summary>
    public int ActiveTimerCount
    {
        get
        {
            lock (_lock)
            {
                return _timers.Count(t => t.Due is not null);
            }
        }
    }

    /// <summary>Number of timers created so far.</summary>
    public int CreatedTimerCount { get; private set; }

    public override DateTimeOffset GetUtcNow()
    {
        lock (_lock)
        {
            return _now;
        }
    }

    public override long GetTimestamp() => GetUtcNow().Ticks;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new Timer(this, callback, state);
        timer.Change(dueTime, period);
        lock (_lock)
        {
            _timers.Add(timer);
            CreatedTimerCount++;
        }

        return timer;
    }

    /// <summary>Advances the clock and fires each timer at its due time.</summary>
    public void Advance(TimeSpan by)
    {
        var end = GetUtcNow() + by;
        while (AdvanceToNextTimer(end) is { } next)
        {
            next.Fire();
        }

        lock (_lock)
        {
            _now = end;
        }
    }

    /// <summary>Lets time pass in which nothing runs, as at a breakpoint. The timers that have become due fire afterwards.</summary>
    public void Freeze(TimeSpan duration)
    {
        lock (_lock)
        {
            _now += duration;
        }

        Advance(TimeSpan.Zero);
    }

    /// <summary>Advances the clock to the next timer and no further, so that the code which it wakes sees exactly its due time.</summary>
    public void FireNextTimer() =>
        (AdvanceToNextTimer(DateTimeOffset.MaxValue) ?? throw new InvalidOperationException("No timer is active.")).Fire();

    private Timer? AdvanceToNextTimer(DateTimeOffset end)
    {
        lock (_lock)
        {
            var next = _timers.Where(t => t.Due <= end).MinBy(t => t.Due);
            if (next is not null)
            {
                _now = next.Due!.Value > _now ? next.Due.Value : _now;
            }

            return next;
        }
    }

    private sealed class Timer(ManualTime time, TimerCallback callback, object? state) : ITimer
    {
        private TimeSpan _period;

        public DateTimeOffset? Due { get; private set; }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (time._lock)
            {
                _period = period;
                Due = dueTime == Timeout.InfiniteTimeSpan ? null : time._now + dueTime;
            }

            return true;
        }

        public void Fire()
        {
            lock (time._lock)
            {
                Due = _period > TimeSpan.Zero ? time._now + _period : null;
            }

            callback(state);
        }

        public void Dispose()
        {
            lock (time._lock)
            {
                Due = null;
                time._timers.Remove(this);
            }
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
