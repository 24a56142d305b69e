namespace Armadillo.Testing.Callbacks;

/// <summary>Runs an action when it is disposed.</summary>
internal sealed class Disposal(Action action) : IDisposable
{
    public void Dispose() => action();
}

internal static class SemaphoreExtensions
{
    /// <summary>Waits for its turn, which ends when the result is disposed.</summary>
    public static async Task<IDisposable> EnterAsync(this SemaphoreSlim semaphore, CancellationToken cancellationToken)
    {
        await semaphore.WaitAsync(cancellationToken).ConfigureAwait(false);
        return new Disposal(() => semaphore.Release());
    }
}
