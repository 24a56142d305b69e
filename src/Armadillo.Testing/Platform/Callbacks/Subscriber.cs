namespace Armadillo.Testing.Callbacks;

/// <summary>
/// Passes items to one user callback, one at a time, on a thread pool thread. A callback that throws gets nothing more;
/// one that hangs blocks only itself.
/// </summary>
internal sealed class Subscriber<T>(Action<T> callback, Action<string> onFailure) : IDisposable
{
    /// <summary>From this length on, a slow callback slows down the sender, so memory stays bounded.</summary>
    private const int MaxQueueLength = 10_000;

    /// <summary>A callback that takes longer for one item counts as hanging.</summary>
    private static readonly TimeSpan DeliveryTimeout = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan MaxDisposeDuration = TimeSpan.FromSeconds(30);

    private readonly Queue<T> _queue = new();
    private readonly object _lock = new();
    private bool _closed;
    private bool _running;
    private int _threadId;

    public void Post(T item)
    {
        lock (_lock)
        {
            if (!_closed && _queue.Count >= MaxQueueLength && !WaitFor(() => _closed || _queue.Count < MaxQueueLength))
            {
                _closed = true;
                _queue.Clear();
                ThreadPool.QueueUserWorkItem(_ => onFailure($"a subscriber did not return for {DeliveryTimeout.TotalSeconds:0} s; it gets nothing more"));
            }

            if (_closed)
            {
                return;
            }

            _queue.Enqueue(item);
            if (!_running)
            {
                _running = true;
                ThreadPool.UnsafeQueueUserWorkItem(static self => self.Run(), this, preferLocal: false);
            }
        }
    }

    /// <summary>Waits until the callback has received everything, unless it hangs, is too slow or is the caller.</summary>
    public void Dispose()
    {
        var undeliveredCount = 0;
        lock (_lock)
        {
            _closed = true;
            if (_threadId != Environment.CurrentManagedThreadId)
            {
                var startTime = Environment.TickCount64;
                _ = WaitFor(() => !_running || Environment.TickCount64 - startTime > MaxDisposeDuration.TotalMilliseconds);
                undeliveredCount = _queue.Count;
            }

            _queue.Clear();
        }

        if (undeliveredCount > 0)
        {
            onFailure($"a subscriber was too slow and did not get the last {undeliveredCount} items");
        }
    }

    private void Run()
    {
        while (TryTake(out var item))
        {
            try
            {
                callback(item);
            }
            catch (Exception e)
            {
                lock (_lock)
                {
                    _closed = true;
                    _queue.Clear();
                    Monitor.PulseAll(_lock);
                }

                onFailure($"a subscriber threw {e.GetType().Name} ({e.Message}); it gets nothing more");
            }
        }
    }

    private bool TryTake(out T item)
    {
        lock (_lock)
        {
            _running = _queue.TryDequeue(out item!);
            _threadId = _running ? Environment.CurrentManagedThreadId : 0;
            Monitor.PulseAll(_lock);
            return _running;
        }
    }

    /// <summary>Waits as long as the callback keeps taking items, which wakes the caller each time.</summary>
    private bool WaitFor(Func<bool> condition)
    {
        while (!condition())
        {
            if (!Monitor.Wait(_lock, DeliveryTimeout))
            {
                return condition();
            }
        }

        return true;
    }
}
