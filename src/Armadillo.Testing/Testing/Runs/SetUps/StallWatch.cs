using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>
/// Notices a set-up that keeps others waiting for servers on which nothing happens. It may itself be waiting for one of them, through a
/// lock of the user that <see cref="LeaseQueue"/> cannot see.
/// </summary>
internal sealed class StallWatch : IAsyncDisposable
{
    private static readonly TimeSpan _pollInterval = TimeSpan.FromMilliseconds(500);

    private readonly CancellationTokenSource _ended = new();
    private readonly Task _watch;

    /// <param name="testBed">The servers, which the set-up has entered.</param>
    /// <param name="onStalledAsync">Called at most once. It may dispose the watch.</param>
    public StallWatch(TestBed testBed, Func<StallWatch, Task> onStalledAsync)
    {
        _watch = WatchAsync(testBed, _ended.Token);
        _ = _watch.ContinueWith(
            _ => onStalledAsync(this), CancellationToken.None, TaskContinuationOptions.OnlyOnRanToCompletion, TaskScheduler.Default);
    }

    /// <summary>Waits until its probes have left the servers.</summary>
    public async ValueTask DisposeAsync()
    {
        await _ended.CancelAsync().ConfigureAwait(false);
        await _watch.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _ended.Dispose();
    }

    private static async Task WatchAsync(TestBed testBed, CancellationToken cancellationToken)
    {
        var topology = testBed.Topology;
        do
        {
            await Task.Delay(_pollInterval, topology.Parts.Services.Time, cancellationToken).ConfigureAwait(false);
        }
        while (!testBed.Access.HasWaiters
            || !await topology.Activity.TryWaitUntilQuietAsync(testBed.Options.IdleTimeout, cancellationToken).ConfigureAwait(false));
    }
}
