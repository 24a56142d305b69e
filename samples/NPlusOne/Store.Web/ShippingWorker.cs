using System.Data.Common;
using Microsoft.EntityFrameworkCore;

namespace Store.Web;

/// <summary>Polls for paid orders, and ships them.</summary>
public sealed class ShippingWorker(IDbContextFactory<StoreContext> contexts) : BackgroundService
{
    private TaskCompletionSource _nextPoll = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when a poll that has not begun yet has ended.</summary>
    public Task NextPoll => _nextPoll.Task;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(200));
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            var poll = Interlocked.Exchange(ref _nextPoll, new(TaskCreationOptions.RunContinuationsAsynchronously));
            try
            {
                await ShipAsync(stoppingToken);
                poll.SetResult();
            }
            catch (Exception e) when (e is DbException or InvalidOperationException)
            {
                // The next poll tries again.
                poll.SetException(e);
            }
        }
    }

    private async Task ShipAsync(CancellationToken cancellationToken)
    {
        await using var store = await contexts.CreateDbContextAsync(cancellationToken);
        await store.Orders.Where(order => order.State == "paid")
            .ExecuteUpdateAsync(change => change.SetProperty(order => order.State, "shipped"), cancellationToken);
    }
}
