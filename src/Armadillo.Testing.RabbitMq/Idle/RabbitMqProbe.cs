using System.Globalization;
using Armadillo.Testing.Idle;
using Armadillo.Testing.RabbitMq.Protocol;

namespace Armadillo.Testing.RabbitMq.Idle;

/// <summary>Watches messages, consumers, connections and bindings.</summary>
internal sealed class RabbitMqProbe(RabbitMqServer server) : ActivityProbe
{
    private List<string>? _connections;

    private ManagementApi Api => server.Api;

    public override async Task ReadAsync(ActivitySample sample, CancellationToken cancellationToken)
    {
        await ReadConnectionsAsync(sample, cancellationToken).ConfigureAwait(false);
        var bindings = await Api.ListAsync(Api.GetScopedPath("bindings"), cancellationToken).ConfigureAwait(false);
        sample.AddProgress("the queues and bindings", bindings.Count.ToString(CultureInfo.InvariantCulture));

        // Counting consumers needs a connection, and keeps queues from expiring. Only waiting messages make it necessary.
        var queues = await QueueStatus.ListLengthsAsync(server.Instance, Api, virtualHost: null, cancellationToken).ConfigureAwait(false);
        if (queues.Exists(queue => queue.Ready > 0 && IsWatched(queue)))
        {
            queues = await QueueStatus.ListAsync(server.Instance, Api, cancellationToken).ConfigureAwait(false);
        }

        foreach (var queue in queues.Where(IsWatched))
        {
            sample.AddProgress($"the length of queue {queue.Address}", queue.Ready.ToString(CultureInfo.InvariantCulture));
            sample.AddSize($"queue {queue.Address}", queue.Ready, queue.Address.Name);
            if (queue.Unacknowledged > 0)
            {
                sample.AddPending($"queue {queue.Address} has messages that are not acknowledged");
            }
            else if (queue is { Ready: > 0, Consumers: > 0 })
            {
                sample.AddPending($"queue {queue.Address} has messages for its consumers");
            }
        }
    }

    /// <summary>Consumers do not take messages out of a stream.</summary>
    private bool IsWatched(QueueStatus queue) => !queue.IsStream && !server.Exclusions.Contains(queue.Address.Name);

    private async Task ReadConnectionsAsync(ActivitySample sample, CancellationToken cancellationToken)
    {
        var listed = await Api.ListAsync(["connections"], cancellationToken).ConfigureAwait(false);
        var names = listed.Where(connection => Api.Scope is null || (string?)connection["vhost"] == Api.Scope)
            .Select(connection => (string)connection["name"]!).ToList();
        sample.HasClients = names.Count > 0;

        // The probe's own connections are in one list at most.
        sample.AddConnections(string.Join(' ', names.Intersect(_connections ?? names).Order(StringComparer.Ordinal)));
        _connections = names;
    }
}
