using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Armadillo.Testing.RabbitMq.Protocol;

namespace Armadillo.Testing.RabbitMq.Baselines;

/// <summary>The messages that the queues hold at the baseline, in the memory of the test process.</summary>
internal sealed class StoredMessages(Instance server, ManagementApi api)
{
    private const string PolicyName = "armadillo-reset";

    private static readonly TimeSpan _policyTimeout = TimeSpan.FromSeconds(2);

    private readonly Dictionary<Address, List<AmqpMessage>> _messages = [];

    /// <summary>
    /// Takes the messages out and publishes them again. The first test then finds them as all others do, and not marked as redelivered.
    /// </summary>
    public async Task CaptureAsync(IEnumerable<QueueStatus> queues, StoredDefinitions definitions, CancellationToken cancellationToken)
    {
        // What waits in front of a consumer is work in progress.
        foreach (var queue in queues.Where(queue => queue is { Ready: > 0, Consumers: 0, IsExclusive: false, IsStream: false }))
        {
            var connection = await AmqpConnection.OpenAsync(server, queue.Address.VirtualHost, cancellationToken).ConfigureAwait(false);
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
    /// <returns>Why the slow path is needed; null when it is not.</returns>
    public async Task<string?> RestoreAsync(CancellationToken cancellationToken)
    {
        var queues = await QueueStatus.ListAsync(server, api, virtualHost: null, cancellationToken).ConfigureAwait(false);

        // First, because what they drop may be dead-lettered into the others.
        var exclusive = queues.FindAll(queue => queue is { IsExclusive: true, Ready: > 0 });
        foreach (var queue in exclusive)
        {
            if (!await TryEmptyExclusiveAsync(queue.Address, cancellationToken).ConfigureAwait(false))
            {
                return $"exclusive queue {queue.Address} could not be emptied";
            }
        }

        var purged = queues.Where(queue => queue is { IsExclusive: false, IsStream: false }
            && (queue.Ready > 0 || exclusive.Count > 0 || _messages.ContainsKey(queue.Address)));
        foreach (var group in purged.Select(queue => queue.Address).GroupBy(queue => queue.VirtualHost))
        {
            var connection = await AmqpConnection.OpenAsync(server, group.Key, cancellationToken).ConfigureAwait(false);
            await using var closesConnection = connection.ConfigureAwait(false);
            foreach (var queue in group)
            {
                await connection.PurgeAsync(queue.Name, cancellationToken).ConfigureAwait(false);
            }

            await connection.PublishAsync(group.SelectMany(queue => _messages.GetValueOrDefault(queue, [])), cancellationToken)
                .ConfigureAwait(false);
        }

        return null;
    }

    /// <summary>Only its own connection may purge an exclusive queue, but a policy that limits its length applies to it.</summary>
    private async Task<bool> TryEmptyExclusiveAsync(Address queue, CancellationToken cancellationToken)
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
        var queues = await QueuePolling.WaitAsync(server, api, IsEmpty, _policyTimeout, cancellationToken).ConfigureAwait(false);
        await api.DeleteAsync(path, cancellationToken).ConfigureAwait(false);
        return IsEmpty(queues);

        bool IsEmpty(List<QueueStatus> current) => !current.Exists(other => other.Address == queue && other.Ready > 0);
    }
}
