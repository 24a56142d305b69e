using System.Text;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;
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
    public void A_consumer_timeout_warns_on_a_broker_that_would_cancel_the_consumer(string version, bool warns)
    {
        var reader = new AmqpReader();
        byte[] field = [7, .. "versionS"u8, 0, 0, 0, (byte)version.Length, .. Encoding.ASCII.GetBytes(version)];
        ReadOnlySpan<byte> greeting = AmqpFrames.Compose(0, AmqpMethod.ConnectionStart, [0, 9, 0, 0, 0, (byte)field.Length, .. field]);
        reader.ReadResponse(ref greeting, request: null);
        var timeout = new ClosingError("consumer timeout", 406, static (_, _) => "") { IsConsumerTimeout = true };

        var warning = timeout.FindWarning(new ErrorSite(reader, ProtocolRequest.Passing, default, [0]));

        Assert.Equal(warns, warning?.Contains("RabbitMqErrors.ConsumerCancelled", StringComparison.Ordinal) ?? false);
    }
}
