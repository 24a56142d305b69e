namespace Armadillo.Testing.FailurePoints;

/// <summary>
/// Runs all calls of one point's predicate on one thread. It is not of the pool, which a test may exhaust with clients that block.
/// </summary>
internal sealed class PredicateThread
{
    /// <summary>The thread also ends by itself, because nobody has to clear a point outside of tests.</summary>
    private static readonly TimeSpan _idleTimeout = TimeSpan.FromMinutes(1);

    /// <summary>The queue is also the monitor.</summary>
    private readonly Queue<Action> _calls = [];

    private bool _isRunning;

    public Task<T> RunAsync<T>(Func<T> call)
    {
        var result = new TaskCompletionSource<T>();
        lock (_calls)
        {
            _calls.Enqueue(Call);
            Monitor.Pulse(_calls);
            if (!_isRunning)
            {
                _isRunning = true;
                new Thread(Serve) { IsBackground = true, Name = "Armadillo predicate" }.UnsafeStart();
            }
        }

        return result.Task;

        void Call()
        {
            try
            {
                result.SetResult(call());
            }
            catch (Exception e)
            {
                result.SetException(e);
            }
        }
    }

    /// <summary>Ends the thread if it is idle. A later call starts another.</summary>
    public void Stop()
    {
        lock (_calls)
        {
            Monitor.Pulse(_calls);
        }
    }

    private void Serve()
    {
        while (TakeCall() is { } call)
        {
            call();
        }
    }

    private Action? TakeCall()
    {
        lock (_calls)
        {
            if (_calls.Count == 0)
            {
                Monitor.Wait(_calls, _idleTimeout);
            }

            _isRunning = _calls.TryDequeue(out var call);
            return call;
        }
    }
}
