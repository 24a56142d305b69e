namespace Armadillo.Testing.Time;

/// <summary>
/// Wakes its only waiter. A signal without a waiter is kept for the next wait.
/// </summary>
internal sealed class AsyncAutoResetEvent
{
    private volatile TaskCompletionSource _current = CreateSource();

    public void Set() => _current.TrySetResult();

    /// <summary>Completes at the next signal or after <paramref name="timeout"/>.</summary>
    public async Task WaitAsync(TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        try
        {
            await _current.Task.WaitAsync(timeout, time, cancellationToken).ConfigureAwait(false);
            _current = CreateSource();
        }
        catch (TimeoutException)
        {
            // Nothing came; the same task serves the next wait.
        }
    }

    private static TaskCompletionSource CreateSource() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
