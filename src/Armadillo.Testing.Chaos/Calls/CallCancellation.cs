namespace Armadillo.Testing.Chaos.Calls;

/// <summary>
/// The token for one call of the test's code. A driver may block or throw in its cancellation callback, for example while it tries to
/// reach a suspended server, so the callbacks get a thread of their own and nothing in the run waits for them.
/// </summary>
internal sealed class CallCancellation : IDisposable
{
    private readonly CancellationTokenSource _source = new();
    private int _hasEnded;

    public CallCancellation() => Token = _source.Token;

    public CancellationToken Token { get; }

    /// <summary>Cancels the token and returns at once.</summary>
    public void Cancel()
    {
        if (Interlocked.Exchange(ref _hasEnded, 1) == 0)
        {
            _ = Task.Factory.StartNew(RunCallbacks, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        }
    }

    /// <summary>Leaves a cancelled source to the garbage collector, because the call may still use its token.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _hasEnded, 1) == 0)
        {
            _source.Dispose();
        }
    }

    private void RunCallbacks()
    {
        try
        {
            _source.Cancel();
        }
        catch (AggregateException)
        {
            // The call has been given up, so its outcome no longer depends on the callbacks.
        }
    }
}
