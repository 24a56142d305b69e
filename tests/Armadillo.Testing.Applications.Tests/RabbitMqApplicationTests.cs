using Armadillo.Testing.RabbitMq;
using RabbitMQ.Client;

namespace Armadillo.Testing.Applications.Tests;

public sealed class RabbitMqApplicationTests
{
    /// <summary>One test, because the server takes seconds to start.</summary>
    [Fact]
    public async Task What_an_application_declares_is_emptied_and_what_is_excluded_is_left_alone()
    {
        await using var system = new TestSystem(new RabbitMqSpec { ExcludeFromReset = ["timers*"] });
        var server = system.GetServer<RabbitMqServer>();
        await using var connection = await new ConnectionFactory { Uri = new Uri(system.ConnectionString) }.CreateConnectionAsync();
        await using var channel = await connection.CreateChannelAsync(new CreateChannelOptions(true, true));
        var host = await system.StartApplicationAsync();
        await channel.ExchangeDeclareAsync("shipped", ExchangeType.Fanout, durable: true);
        foreach (var queue in new[] { "errors", "timers" })
        {
            await channel.QueueDeclareAsync(queue, durable: true, exclusive: false, autoDelete: false);
            await channel.QueueBindAsync(queue, "shipped", routingKey: "");
        }

        await channel.BasicPublishAsync("shipped", routingKey: "", "first"u8.ToArray());
        await system.ResetAsync();
        await channel.BasicPublishAsync("shipped", routingKey: "", "second"u8.ToArray());

        Assert.Equal([new("errors", 1), new("timers", 2)], await server.GetQueueLengthsAsync());

        var message = await channel.BasicGetAsync("errors", autoAck: false);
        var error = await Assert.ThrowsAsync<WaitTimeoutException>(() => system.WaitUntilIdleAsync(TimeSpan.FromSeconds(1)));
        Assert.Contains(
            "queue 'errors' in virtual host '/' has messages that are not acknowledged", error.Message, StringComparison.Ordinal);
        await channel.BasicAckAsync(message!.DeliveryTag, multiple: false);

        // Without an application, nobody remembers the queue.
        await host.StopAsync();
        host.Dispose();
        await system.ResetAsync();

        Assert.Equal([new("timers", 2)], await server.GetQueueLengthsAsync());
    }
}
