using System.Text;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.RabbitMq;
using Armadillo.Testing.RabbitMq.Wire;
using RabbitMQ.Client;

namespace Armadillo.Testing.Sweeps.Tests.Readers;

[Collection(nameof(Messenger))]
public sealed class BrokerReaderTests(RabbitMqServer broker)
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
    public async Task Changes_of_lasting_queues_and_bindings_are_effects_without_rows()
    {
        using var transcript = new Transcript(broker.Instance);
        await using var connection = await new ConnectionFactory { Uri = new Uri(transcript.ConnectionString) }.CreateConnectionAsync();
        await using var channel = await connection.CreateChannelAsync();
        await channel.ExchangeDeclareAsync("events", ExchangeType.Fanout);
        await channel.QueueDeclareAsync("mails.17", durable: true, exclusive: false, autoDelete: false);
        foreach (var queue in new[] { "mails.17", await channel.QueueDeclareAsync(), await channel.QueueDeclareAsync("replies") })
        {
            await channel.QueueBindAsync(queue, "events", "");
            await channel.QueueUnbindAsync(queue, "events", "");
            await channel.QueuePurgeAsync(queue);
            await channel.QueueDeleteAsync(queue);
        }

        await channel.ExchangeBindAsync("events", "amq.topic", "");
        await channel.ExchangeUnbindAsync("events", "amq.topic", "");
        await channel.ExchangeDeleteAsync("events");

        Assert.Equal(
            [
                "bind mails.*", "unbind mails.*", "purge mails.*", "delete mails.*", "bind exchange events", "unbind exchange events",
                "delete exchange events",
            ],
            transcript.ListRowlessEffects());
        Assert.DoesNotContain(transcript.Read(), line => line.Contains("bind", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Each_property_of_a_message_is_a_header()
    {
        using var transcript = new Transcript(broker.Instance);
        await using var connection = await new ConnectionFactory { Uri = new Uri(transcript.ConnectionString) }.CreateConnectionAsync();
        await using var channel = await connection.CreateChannelAsync();
        var properties = new BasicProperties
        {
            ContentType = "text/plain",
            Persistent = true,
            CorrelationId = "order-7",
            MessageId = "größe",
            Timestamp = new AmqpTimestamp(1_700_000_000),
            AppId = "shop",
            Headers = new Dictionary<string, object?>
            {
                ["tenant"] = "acme",
                ["numbers"] = new object[] { (sbyte)-1, (byte)2, (short)-3, (ushort)4, -5, 6u, -7L, 0.5f, 1.5, -1.25m },
                ["nested"] = new Dictionary<string, object?> { ["b"] = null, ["a"] = true, ["at"] = new AmqpTimestamp(9) },
                ["bytes"] = new BinaryTableValue("raw"u8.ToArray()),
            },
        };

        await channel.BasicPublishAsync("", "nowhere", mandatory: false, properties, "body"u8.ToArray());
        await channel.BasicPublishAsync("", "nowhere", "plain"u8.ToArray());
        await channel.CloseAsync();

        var messages = transcript.ListRequests().FindAll(request => request.Content is not null);
        Assert.Equal(
            [
                "properties.content-type=text/plain", "properties.headers.bytes=raw", "properties.headers.nested={a: true, at: 9, b: null}",
                "properties.headers.numbers=[-1, 2, -3, 4, -5, 6, -7, 0.5, 1.5, -1.25]", "properties.headers.tenant=acme",
                "properties.delivery-mode=2", "properties.correlation-id=order-7", "properties.message-id=größe",
                "properties.timestamp=1700000000", "properties.app-id=shop",
            ],
            messages[0].Headers.Select(header => $"{header.Key}={header.Value}"));
        Assert.Empty(messages[1].Headers);
    }

    [Theory]
    [InlineData("00800561")]
    [InlineData("20000000000301613F")]
    [InlineData("2000FFFFFFFF")]
    [InlineData("000061")]
    public void Properties_that_cannot_be_decoded_stay_one_header(string encoded) =>
        Assert.Equal("properties", Assert.Single(MessageProperties.Read(Convert.FromHexString(encoded))).Key);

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
