using System.Net;
using System.Net.Sockets;
using System.Text;
using Armadillo.Testing.RabbitMq.FailurePoints;
using Armadillo.Testing.RabbitMq.Wire;

namespace Armadillo.Testing.RabbitMq.Tests;

[NeedsNoServer]
public sealed class BrokerVersionTests
{
    [Theory]
    [InlineData("4.2.5", false)]
    [InlineData("4.3.0-rc.1", true)]
    [InlineData("4.10.1+7.gabc", true)]
    public async Task A_consumer_timeout_skips_the_test_on_a_broker_that_would_cancel_the_consumer(string version, bool skips)
    {
        using var broker = new TcpListener(IPAddress.Loopback, 0);
        broker.Start();
        var timeout = new ClosingError("consumer timeout", 406, static (_, _) => "") { IsConsumerTimeout = true };
        var endpoint = new Uri($"amqp://{broker.LocalEndpoint}");

        var preparation = timeout.PrepareAsync(new AmqpProtocol(), endpoint, new Dictionary<string, string>(), CancellationToken.None);
        using var client = await broker.AcceptSocketAsync();
        byte[] field = [7, .. "versionS"u8, 0, 0, 0, (byte)version.Length, .. Encoding.ASCII.GetBytes(version)];
        await client.SendAsync(AmqpFrames.Compose(0, AmqpMethod.ConnectionStart, [0, 9, 0, 0, 0, (byte)field.Length, .. field]));

        var skip = await Record.ExceptionAsync(() => preparation);
        Assert.Equal(skips ? typeof(TestSkippedException) : null, skip?.GetType());
        Assert.Equal(skips, $"{skip?.Message}".Contains("RabbitMqErrors.ConsumerCancelled", StringComparison.Ordinal));
    }
}
