using System.Text;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.RabbitMq;
using Armadillo.Testing.RabbitMq.Wire;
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

    [Fact]
    public void The_RabbitMQ_reader_keeps_the_whole_content_of_a_message_with_long_frames()
    {
        var body = string.Concat(Enumerable.Range(0, 30_000).Select(number => $"{number},"));
        byte[] length = [.. BitConverter.GetBytes((long)body.Length).Reverse()];
        byte[] stream =
        [
            .. "AMQP"u8, 0, 0, 9, 1,
            .. Frame(1, [0, 60, 0, 40, 0, 0, 0, 8, .. "order.17"u8, 0]),
            .. Frame(2, [0, 60, 0, 0, .. length, 0, 0]),
            .. Encoding.ASCII.GetBytes(body).Chunk(100_000).SelectMany(part => Frame(3, part)),
        ];
        var (reader, requests) = (new AmqpProtocol().CreateReader(), new List<ProtocolRequest?>());

        foreach (var slice in stream.Chunk(4093))
        {
            for (ReadOnlySpan<byte> data = slice; !data.IsEmpty;)
            {
                requests.Add(reader.ReadRequest(ref data));
            }
        }

        Assert.Equal(("publish order.*", "publish order.17", body), (requests[^1]!.Name, requests[^1]!.Destination, requests[^1]!.Content));

        static byte[] Frame(byte type, byte[] payload) =>
            [type, 0, 1, .. BitConverter.GetBytes(payload.Length).Reverse(), .. payload, 0xCE];
    }
}
