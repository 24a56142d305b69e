using System.Text.Json.Nodes;

namespace Armadillo.Testing.RabbitMq.Protocol;

/// <summary>Names a queue or an exchange.</summary>
internal sealed record Address(string VirtualHost, string Name)
{
    public override string ToString() => $"'{Name}' in virtual host '{VirtualHost}'";
}

/// <summary>A queue as it is at this moment.</summary>
/// <param name="Address">Where it is.</param>
/// <param name="Type"><c>classic</c>, <c>quorum</c> or <c>stream</c>.</param>
/// <param name="IsExclusive">Whether only the connection that declared it can use it.</param>
/// <param name="Ready">Messages that wait for a consumer. For a stream, the number is some seconds old.</param>
/// <param name="Unacknowledged">Messages that consumers hold. For a quorum queue, see <see cref="ReportInterval"/>.</param>
/// <param name="Consumers">Its consumers; known neither for exclusive queues nor for streams.</param>
internal sealed record QueueStatus(Address Address, string Type, bool IsExclusive, int Ready, int Unacknowledged, int Consumers)
{
    /// <summary>
    /// How often a quorum queue reports its unacknowledged messages; nothing asks it directly. The server's default is five seconds.
    /// </summary>
    public static TimeSpan ReportInterval { get; } = TimeSpan.FromMilliseconds(200);

    /// <summary>The same for a server that this library has not configured.</summary>
    public static TimeSpan DefaultReportInterval { get; } = TimeSpan.FromSeconds(5);

    /// <summary>Whether the server deletes it when its last consumer has gone.</summary>
    public bool IsAutoDelete { get; init; }

    public bool IsStream => Type == "stream";

    public bool IsQuorum => Type == "quorum";

    public int Length => IsQuorum ? Ready : Ready + Unacknowledged;

    /// <summary>Lists the queues of all virtual hosts within the scope of the API.</summary>
    public static Task<List<QueueStatus>> ListAsync(Instance server, ManagementApi api, CancellationToken cancellationToken) =>
        ListAsync(server, api, api.GetScopedPath("queues"), withConsumers: true, cancellationToken);

    /// <summary>
    /// Lists the queues of one virtual host, or of all, without counting consumers. That count is a use of a classic queue, so one with
    /// <c>x-expires</c> would never expire while a test waits for it.
    /// </summary>
    public static Task<List<QueueStatus>> ListLengthsAsync(
        Instance server, ManagementApi api, string? virtualHost, CancellationToken cancellationToken) => ListAsync(
        server, api, virtualHost is null ? api.GetScopedPath("queues") : ["queues", virtualHost], withConsumers: false, cancellationToken);

    private static async Task<List<QueueStatus>> ListAsync(
        Instance server, ManagementApi api, string[] path, bool withConsumers, CancellationToken cancellationToken)
    {
        var listed = await api.ListAsync(path, cancellationToken).ConfigureAwait(false);
        var byNeed = listed.Select(FromJson)
            .ToLookup(queue => !queue.IsExclusive && !queue.IsStream && (withConsumers || queue.Type != "classic"));
        List<QueueStatus> queues = [.. byNeed[false]];
        foreach (var group in byNeed[true].GroupBy(queue => queue.Address.VirtualHost))
        {
            var connection = await AmqpConnection.OpenAsync(server, api, group.Key, cancellationToken).ConfigureAwait(false);
            await using var closesConnection = connection.ConfigureAwait(false);
            foreach (var queue in group)
            {
                var (messages, consumers) = await connection.CountAsync(queue.Address.Name, cancellationToken).ConfigureAwait(false);
                queues.Add(queue.Type == "classic"
                    ? queue with { Consumers = consumers }
                    : queue with { Ready = messages, Consumers = consumers });
            }
        }

        return queues;
    }

    private static QueueStatus FromJson(JsonNode queue) => new(
        new Address((string)queue["vhost"]!, (string)queue["name"]!),
        (string?)queue["type"] ?? "classic",
        (bool?)queue["exclusive"] ?? false,
        GetCount(queue["messages_ready"]),
        GetCount(queue["messages_unacknowledged"]),
        Consumers: 0)
    {
        IsAutoDelete = (bool?)queue["auto_delete"] ?? false,
    };

    private static int GetCount(JsonNode? node) => node is JsonValue value && value.TryGetValue(out int count) ? count : 0;
}
