using NATS.Client.JetStream.Models;
using NATS.Net;

namespace ServerRecipes;

public sealed class Nats() : SystemFixture(
    new ServerSpec("nats-server", "--addr", "127.0.0.1", "--port", "{port}", "--jetstream", "--store_dir", "{data}")
    {
        Name = "nats",
        Readiness = Condition.LogLine("Server is ready"),
        Stop = new StopSpec { Signal = ProcessSignal.Interrupt },
    });

public sealed class NatsTests(Nats nats) : IClassFixture<Nats>
{
    [Theory]
    [InlineData("tea")]
    [InlineData("coffee")]
    public async Task Each_test_publishes_the_first_message_of_the_stream(string order)
    {
        await using var client = new NatsClient(nats["nats"].Address);
        var streams = client.CreateJetStreamContext();
        await streams.CreateStreamAsync(new StreamConfig("orders", ["orders.*"]));

        var acknowledgement = await streams.PublishAsync("orders.placed", order);

        Assert.Equal(1UL, acknowledgement.Seq);
    }
}
