using Armadillo.Testing.RabbitMq;
using RabbitMQ.Client;

namespace Armadillo.Testing.Sweeps.Tests.Readers;

public sealed class BrokerReaderTests(RabbitMqServer broker) : IClassFixture<RabbitMqFixture>
{
    [Fact]
    public async Task The_RabbitMQ_reader_finds_the_effects_in_any_slicing()
    {
        using var transcript = new Transcript(broker.Instance);
        await using var connection = await new ConnectionFactory { Uri = new Uri(transcript.ConnectionString) }.CreateConnectionAsync();
        await using var confirmed = await connection.CreateChannelAsync(new(true, publisherConfirmationTrackingEnabled: true));
        await confirmed.QueueDeclareAsync("orders", durable: true, exclusive: false, autoDelete: false);
        await confirmed.BasicPublishAsync("", "orders", new byte[300_000]);
        await confirmed.BasicPublishAsync("amq.topic", "order.17.placed", ReadOnlyMemory<byte>.Empty);
        await confirmed.BasicNackAsync((await confirmed.BasicGetAsync("orders", autoAck: false))!.DeliveryTag, false, requeue: true);
        await confirmed.BasicGetAsync("orders", autoAck: true);
        await confirmed.BasicPublishAsync("", "orders", "second"u8.ToArray());

        await using var transactional = await connection.CreateChannelAsync();
        await transactional.TxSelectAsync();
        await transactional.BasicAckAsync((await transactional.BasicGetAsync("orders", autoAck: false))!.DeliveryTag, multiple: false);
        await transactional.BasicPublishAsync("", "orders", "third"u8.ToArray());
        await transactional.TxCommitAsync();

        Assert.Equal(
            [
                "! publish orders", "! publish amq.topic/order.*.placed", "! reject", "! get orders", "! publish orders",
                "! commit (ack, publish orders)",
            ],
            transcript.Read());
    }
}
