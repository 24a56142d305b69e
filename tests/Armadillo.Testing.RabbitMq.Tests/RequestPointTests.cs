using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.RequestFailures;
using RabbitMQ.Client;

namespace Armadillo.Testing.RabbitMq.Tests;

[ObserveConnections]
public sealed class ObservedRabbitMq : RabbitMqFixture;

[Slow]
public sealed class RequestPointTests(TestVirtualHost host) : IClassFixture<ObservedRabbitMq>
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

    private Task<IConnection> ConnectAsync() =>
        new ConnectionFactory { Uri = new Uri(host.ConnectionString), AutomaticRecoveryEnabled = false }.CreateConnectionAsync();
}
