using System.Text.Json;
using RabbitMQ.Client;

namespace Outbox.Service;

/// <summary>Tells other services of new orders.</summary>
public sealed class Publisher(IConnection connection) : IAsyncDisposable
{
    public const string Queue = "orders";

    public IConnection Connection => connection;

    public static async Task<Publisher> ConnectAsync(string url)
    {
        var connection = await new ConnectionFactory { Uri = new Uri(url) }.CreateConnectionAsync();
        await using var channel = await connection.CreateChannelAsync();
        await channel.QueueDeclareAsync(Queue, durable: true, exclusive: false, autoDelete: false);
        return new Publisher(connection);
    }

    /// <summary>Returns when the broker has the message.</summary>
    public async Task PublishAsync(int order)
    {
        await using var channel = await connection.CreateChannelAsync(new(true, publisherConfirmationTrackingEnabled: true));
        await channel.BasicPublishAsync(exchange: "", Queue, JsonSerializer.SerializeToUtf8Bytes(order));
    }

    public ValueTask DisposeAsync() => connection.DisposeAsync();
}
