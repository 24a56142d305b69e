using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Recordings;
using Armadillo.Testing.RequestFailures;
using RabbitMQ.Client;

namespace Armadillo.Testing.RabbitMq.Tests;

[Slow]
[Collection(nameof(Queues))]
public sealed class RequestPointTests(TestVirtualHost host)
{
    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 1)]
    public async Task A_message_arrives_only_if_the_connection_breaks_after_its_publish(bool isAfterwards, uint count)
    {
        await host.FailurePoints.SetAsync(Requests.Writing("orders"), (isAfterwards ? Fail.LoseResponse : Fail.Disconnect).Once());
        await using (var broken = await ConnectAsync())
        {
            var channel = await broken.OpenChannelAsync();
            await channel.DeclareAsync("orders");
            await channel.DeclareAsync("mails");
            await channel.SendAsync("mails");

            await Assert.ThrowsAnyAsync<Exception>(() => channel.SendAsync("orders"));
        }

        await using var connection = await ConnectAsync();
        await using var other = await connection.OpenChannelAsync();
        await other.SendAsync("orders");
        Assert.Equal(count + 1, await other.MessageCountAsync("orders"));
    }

    [Fact]
    public async Task A_paused_publish_is_confirmed_after_its_release()
    {
        await using var connection = await ConnectAsync();
        await using var channel = await connection.OpenChannelAsync();
        await channel.DeclareAsync("orders");
        var point = await host.FailurePoints.SetAsync(Requests.Containing("tea"), Fail.Pause);
        await channel.SendAsync("orders", "coffee");

        var publish = channel.SendAsync("orders", "tea");
        await point.WaitForHitAsync();

        Assert.Equal(1, (await host.GetQueueLengthsAsync())["orders"]);
        point.Release();
        await publish;
    }

    [Fact]
    public async Task A_recording_has_publishes_reads_and_acknowledgements_with_their_transactions()
    {
        await using var connection = await ConnectAsync();
        await using var channel = await connection.CreateChannelAsync();
        await channel.DeclareAsync("orders");

        var sent = await host.RecordRequestsAsync(async () =>
        {
            await channel.SendAsync("orders", "tea");
            await channel.TxSelectAsync();
            await channel.SendAsync("orders", "coffee");
            await channel.TxCommitAsync();
            var message = await channel.BasicGetAsync("orders", autoAck: false);
            await channel.BasicAckAsync(message!.DeliveryTag, multiple: false);
            await channel.TxRollbackAsync();
        });

        Assert.Equal(["publish orders", "publish orders", "commit", "get orders", "ack", "rollback"], sent.Select(entry => entry.Text));
        Assert.Equal([null, 1, 1, 2, 2, 2], sent.Select(entry => entry.Transaction));
        Assert.Same(sent[1], Assert.Single(sent.Where(Requests.Writing("orders").And(Requests.Containing("coffee")))));
    }

    [Fact]
    public async Task Bindings_and_acknowledgements_are_no_repeats()
    {
        await using var connection = await ConnectAsync();
        await using var channel = await connection.OpenChannelAsync();
        await channel.DeclareAsync("orders");
        await channel.SendAsync("orders");
        await channel.SendAsync("orders");
        BasicGetResult?[] messages = [await channel.BasicGetAsync("orders", false), await channel.BasicGetAsync("orders", false)];

        var sent = await host.RecordRequestsAsync(async () =>
        {
            foreach (var message in messages)
            {
                await channel.BasicAckAsync(message!.DeliveryTag, multiple: false);
                await channel.QueueBindAsync("orders", "amq.topic", $"key.{message.DeliveryTag}");
                await channel.ExchangeBindAsync("amq.fanout", "amq.topic", $"key.{message.DeliveryTag}");
            }
        });

        Assert.Equal(6, sent.Count);
        sent.AssertNoRepeats();
        Assert.Throws<RequestAssertionException>(() => sent.AssertNoRepeats(Requests.Acknowledging()));
    }

    private Task<IConnection> ConnectAsync() =>
        new ConnectionFactory { Uri = new Uri(host.ConnectionString), AutomaticRecoveryEnabled = false }.CreateConnectionAsync();
}
