namespace Armadillo.ArangodEmulator.Http;

/// <summary>
/// Lets the response to an async query wait until the query is listed. arangod lists it at once, whereas the emulator may first have to
/// compile its own code, and a client that looks for the query would miss it.
/// </summary>
internal sealed class QueryStart
{
    /// <summary>The request may be held up in the queue.</summary>
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource _end = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Notes that the query is listed, or that its request has ended.</summary>
    public void End() => _end.TrySetResult();

    public async Task WaitAsync(TimeProvider time) =>
        await _end.Task.WaitAsync(_timeout, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
