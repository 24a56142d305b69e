using Armadillo.Testing.RabbitMq;
using RabbitMQ.Client;

namespace Examples.RabbitMq.FirstTest;

#region docs/servers/rabbitmq.md
public sealed class OrderTests(TestVirtualHost virtualHost) : IClassFixture<RabbitMqFixture>
{
    [Fact]
    public async Task An_order_is_queued()
    {
        await using var connection = await new ConnectionFactory { Uri = new(virtualHost.ConnectionString) }.CreateConnectionAsync();
        await using var channel = await connection.CreateChannelAsync(
            new(publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: true));
        await channel.QueueDeclareAsync("orders", durable: true, exclusive: false, autoDelete: false);
        await channel.BasicPublishAsync(exchange: "", routingKey: "orders", "tea"u8.ToArray());

        Assert.Equal(1, (await virtualHost.GetQueueLengthsAsync())["orders"]);
    }
}
#endregion
