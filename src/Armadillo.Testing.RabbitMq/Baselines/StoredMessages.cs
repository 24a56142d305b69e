using System.Diagnostics;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Armadillo.Testing.Kits;
using Armadillo.Testing.RabbitMq.Protocol;

namespace Armadillo.Testing.RabbitMq.Baselines;

/// <summary>The messages that the queues hold at the baseline, in the memory of the test process.</summary>
internal sealed class StoredMessages(Instance server, ManagementApi api, ResetExclusions exclusions)
{
    private const string PolicyName = "armadillo-reset";

    private readonly Dictionary<Address, List<AmqpMessage>> _messages = [];

    /// <summary>
    /// Takes the messages out and publishes them again. The first test then finds them as all others do, and not marked as redelivered.
    /// </summary>
    public async Task CaptureAsync(IEnumerable<QueueStatus> queues, StoredDefinitions definitions, CancellationToken cancellationToken)
    {
        _messages.Clear();

        // What waits in front of a consumer is work in progress.
        foreach (var queue in queues.Where(queue => queue is { Ready: > 0, Consumers: 0, IsExclusive: false, IsStream: false }))
        {
            var connection = await OpenAsync(queue.Address.VirtualHost, cancellationToken).ConfigureAwait(false);
            await using var closesConnection = connection.ConfigureAwait(false);
            var messages = _messages[queue.Address] = [];
            while (await connection.TakeAsync(queue.Address.Name, cancellationToken).ConfigureAwait(false) is { } message)
            {
                messages.Add(definitions.IsRoutedOnlyTo(queue.Address, message)
                    ? message
                    : message with { Exchange = "", RoutingKey = queue.Address.Name });
            }

            await connection.PublishAsync(messages, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Empties all queues except streams, and publishes the stored messages.</summary>
    /// <param name="timeout">How long consumers may hold messages.</param>
    /// <param name="noteCost">Gets what the time was spent on.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>Why the slow path is needed; null when it is not.</returns>
    public async Task<string?> RestoreAsync(TimeSpan timeout, Action<string, TimeSpan> noteCost, CancellationToken cancellationToken)
    {
        if (await TryEmptyAllAsync(timeout, cancellationToken).ConfigureAwait(false) is { } reason)
        {
            return reason;
        }

        foreach (var group in _messages.GroupBy(queue => queue.Key.VirtualHost))
        {
            var begin = Stopwatch.GetTimestamp();
            var connection = await OpenAsync(group.Key, cancellationToken).ConfigureAwait(false);
            await using var closesConnection = connection.ConfigureAwait(false);
            await connection.PublishAsync(group.SelectMany(queue => queue.Value), cancellationToken).ConfigureAwait(false);
            var largest = group.MaxBy(queue => queue.Value.Count).Key;
            noteCost($"the seeded messages, most of them in queue {largest}, were published again", Stopwatch.GetElapsedTime(begin));
        }

        return null;
    }

    /// <summary>
    /// Messages move meanwhile: they expire into other queues, and consumers reject them or publish more. So this purges until the queues
    /// are empty in two listings in a row, since one can miss a message on its way. Only a steady publisher makes it end earlier.
    /// </summary>
    private async Task<string?> TryEmptyAllAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        var deadline = Deadline.After(timeout, TimeProvider.System);
        var acknowledgementDeadline = deadline;
        for (var emptyListings = 0; emptyListings < 2;)
        {
            var queues = await QueueStatus.ListLengthsAsync(server, api, virtualHost: null, cancellationToken).ConfigureAwait(false);
            queues.RemoveAll(queue => exclusions.Contains(queue.Address.Name));
            var hasQuorumConsumers = queues.Exists(queue => queue is { IsQuorum: true, Consumers: > 0 });
            queues.RemoveAll(queue => queue is { IsStream: true } or { Ready: 0, Unacknowledged: 0 });
            emptyListings = queues.Count == 0 ? emptyListings + 1 : 0;
            var (isLate, isHeldTooLong) = (deadline.HasPassed, acknowledgementDeadline.HasPassed);
            var filled = queues.FindAll(queue => queue.Ready > 0);
            if (await TryPurgeAsync(filled, policyTimeout: 2 * timeout, cancellationToken).ConfigureAwait(false) is { } reason)
            {
                return reason;
            }

            if (queues.Find(queue => queue.Unacknowledged > 0) is { } busy)
            {
                if (isHeldTooLong)
                {
                    return $"a consumer of queue {busy.Address} holds messages that it has not acknowledged";
                }

                await Task.Delay(QueuePolling.Interval, TimeProvider.System, cancellationToken).ConfigureAwait(false);
            }
            else if (isLate && queues.Count > 0)
            {
                break;
            }
            else
            {
                // The second listing must have a report that was made after the first.
                var reportInterval = api.Scope is null ? QueueStatus.ReportInterval : QueueStatus.DefaultReportInterval;
                var pause = hasQuorumConsumers && emptyListings == 1 ? reportInterval * 1.5 : TimeSpan.Zero;
                await Task.Delay(pause, TimeProvider.System, cancellationToken).ConfigureAwait(false);
                acknowledgementDeadline = Deadline.After(timeout, TimeProvider.System);
            }
        }

        return null;
    }

    private async Task<string?> TryPurgeAsync(List<QueueStatus> queues, TimeSpan policyTimeout, CancellationToken cancellationToken)
    {
        foreach (var queue in queues.Where(queue => queue.IsExclusive))
        {
            if (!await TryEmptyExclusiveAsync(queue.Address, policyTimeout, cancellationToken).ConfigureAwait(false))
            {
                return $"exclusive queue {queue.Address} could not be emptied";
            }
        }

        foreach (var group in queues.Where(queue => !queue.IsExclusive).GroupBy(queue => queue.Address.VirtualHost))
        {
            var connection = await OpenAsync(group.Key, cancellationToken).ConfigureAwait(false);
            await using var closesConnection = connection.ConfigureAwait(false);
            foreach (var queue in group)
            {
                await connection.PurgeAsync(queue.Address.Name, cancellationToken).ConfigureAwait(false);
            }
        }

        return null;
    }

    private Task<AmqpConnection> OpenAsync(string virtualHost, CancellationToken cancellationToken) =>
        AmqpConnection.OpenAsync(server, api, virtualHost, cancellationToken);

    /// <summary>Only its own connection may purge an exclusive queue, but a policy that limits its length applies to it.</summary>
    private async Task<bool> TryEmptyExclusiveAsync(Address queue, TimeSpan timeout, CancellationToken cancellationToken)
    {
        string[] path = ["operator-policies", queue.VirtualHost, PolicyName];
        var policy = new JsonObject
        {
            ["pattern"] = $"^{Regex.Escape(queue.Name)}$",
            ["apply-to"] = "queues",
            ["priority"] = int.MaxValue,
            ["definition"] = new JsonObject { ["max-length"] = 0 },
        };
        await api.PutAsync(path, policy, cancellationToken).ConfigureAwait(false);
        var queues = await QueuePolling.WaitAsync(server, api, IsEmpty, timeout, cancellationToken).ConfigureAwait(false);
        await api.DeleteAsync(path, cancellationToken).ConfigureAwait(false);
        return IsEmpty(queues);

        bool IsEmpty(List<QueueStatus> current) => !current.Exists(other => other.Address == queue && other.Ready > 0);
    }
}
