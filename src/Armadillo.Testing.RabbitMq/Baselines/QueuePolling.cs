using Armadillo.Testing.Kits;
using Armadillo.Testing.RabbitMq.Protocol;

namespace Armadillo.Testing.RabbitMq.Baselines;

/// <summary>Waits for what the server and its clients do in the background.</summary>
internal static class QueuePolling
{
    public static TimeSpan Interval { get; } = TimeSpan.FromMilliseconds(25);

    /// <summary>Returns the queues as soon as they meet the condition, or as they are after the timeout.</summary>
    public static async Task<List<QueueStatus>> WaitAsync(
        Instance server, ManagementApi api, Func<List<QueueStatus>, bool> isMet, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var deadline = Deadline.After(timeout, TimeProvider.System);
        while (true)
        {
            var queues = await QueueStatus.ListAsync(server, api, cancellationToken).ConfigureAwait(false);
            if (isMet(queues) || deadline.HasPassed)
            {
                return queues;
            }

            await Task.Delay(Interval, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        }
    }
}
