using Armadillo.Testing.Chaos.Workloads;

namespace Armadillo.Testing.Chaos.Runs;

/// <summary>The clients of a run, which make operations until they are stopped.</summary>
/// <param name="workload">What they do.</param>
/// <param name="clients">The clients.</param>
/// <param name="interval">Their average pause between operations.</param>
internal sealed class ClientPool(WorkloadRun workload, IReadOnlyList<ChaosClient> clients, TimeSpan interval)
{
    /// <summary>A client whose server is down would otherwise fill the history with operations whose outcome is unknown.</summary>
    private static readonly TimeSpan _shortestBackoff = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan _longestBackoff = TimeSpan.FromMilliseconds(500);

    private readonly TaskCompletionSource _stop = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _loops = Task.CompletedTask;

    /// <param name="run">Is cancelled when code of the test throws outside of an operation. Cancels the operations.</param>
    public void Start(CancellationTokenSource run) => _loops = Task.WhenAll(clients.Select(client => Task.Run(async () =>
    {
        try
        {
            await LoopAsync(client, run.Token).ConfigureAwait(false);
        }
        catch
        {
            await run.CancelAsync().ConfigureAwait(false);
            throw;
        }
    })));

    /// <summary>Waits for the operations in progress, and throws what has ended a client.</summary>
    public Task StopAsync()
    {
        _stop.TrySetResult();
        return _loops;
    }

    private static TimeSpan Increase(TimeSpan backoff) =>
        new(Math.Clamp(2 * backoff.Ticks, _shortestBackoff.Ticks, _longestBackoff.Ticks));

    private async Task LoopAsync(ChaosClient client, CancellationToken cancellationToken)
    {
        var backoff = TimeSpan.Zero;
        while (!_stop.Task.IsCompleted && !cancellationToken.IsCancellationRequested)
        {
            backoff = await workload.StepAsync(client, cancellationToken).ConfigureAwait(false) ? TimeSpan.Zero : Increase(backoff);
            var pause = backoff + (interval * (2 * Random.Shared.NextDouble()));
            await _stop.Task.WaitAsync(pause, TimeProvider.System, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        }
    }
}
