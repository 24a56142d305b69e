namespace Armadillo.Testing.Links;

/// <summary>
/// The timers of the links of one topology. Those of the system's clock fire on the thread pool, which clients that block until a delayed
/// response arrives may exhaust, so these have a thread of their own. It starts with the first timer.
/// </summary>
internal sealed class LinkTimers(TimeProvider time) : IDisposable
{
    /// <summary>Also the monitor on which the thread waits.</summary>
    private readonly PriorityQueue<Alarm, TimeSpan> _alarms = new();

    private readonly long _startTimestamp = time.GetTimestamp();
    private bool _hasThread;
    private bool _isDisposed;

    private TimeSpan Now => time.GetElapsedTime(_startTimestamp);

    /// <summary>Calls an action once, unless the result is disposed first. The action must not block.</summary>
    public IDisposable Start(TimeSpan delay, Action action)
    {
        if (time != TimeProvider.System)
        {
            return time.CreateTimer(_ => action(), state: null, RoundUp(delay), Timeout.InfiniteTimeSpan);
        }

        var alarm = new Alarm(action);
        lock (_alarms)
        {
            _alarms.Enqueue(alarm, Now + delay);
            Monitor.Pulse(_alarms);
            if (!_hasThread)
            {
                _hasThread = true;
                new Thread(Run) { IsBackground = true, Name = "Armadillo link timers" }.UnsafeStart();
            }
        }

        return alarm;
    }

    public void Dispose()
    {
        lock (_alarms)
        {
            _isDisposed = true;
            Monitor.Pulse(_alarms);
        }
    }

    /// <summary>Timers and waits ignore fractions of a millisecond.</summary>
    private static TimeSpan RoundUp(TimeSpan delay) => TimeSpan.FromMilliseconds(Math.Max(0, Math.Ceiling(delay.TotalMilliseconds)));

    private void Run()
    {
        while (WaitForNext() is { } alarm)
        {
            alarm.Fire();
        }
    }

    private Alarm? WaitForNext()
    {
        lock (_alarms)
        {
            while (!_isDisposed)
            {
                var timeout = _alarms.TryPeek(out _, out var due) ? RoundUp(due - Now) : Timeout.InfiniteTimeSpan;
                if (timeout == TimeSpan.Zero)
                {
                    return _alarms.Dequeue();
                }

                Monitor.Wait(_alarms, timeout);
            }

            return null;
        }
    }

    private sealed class Alarm(Action action) : IDisposable
    {
        private volatile Action? _action = action;

        public void Fire() => _action?.Invoke();

        public void Dispose() => _action = null;
    }
}
