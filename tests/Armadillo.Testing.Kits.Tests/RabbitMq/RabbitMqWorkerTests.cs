using Armadillo.Testing.RabbitMq;
using Armadillo.Testing.Tests.Baselines;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

namespace Armadillo.Testing.Kits.Tests;

/// <summary>Resets beside a worker. The test is a series on one server, because a start takes seconds.</summary>
public sealed class RabbitMqWorkerTests
{
    [Fact]
    public async Task A_worker_keeps_its_subscriptions_and_none_of_the_messages_of_a_test()
    {
        await using var tests = new TestSeries<Worker>(() => new Worker());
        var (fixture, server) = (tests.Fixture, tests.Fixture.GetServer<RabbitMqServer>());
        await using var application = fixture.Connection;

        // The worker rejects each job, which then comes back through a retry queue.
        for (var test = 0; test < ResetRounds.Or(5); test++)
        {
            Assert.Equal("", await tests.RunAsync(() => server.UseAsync(channel => channel.SendAsync("jobs"))));
            Assert.Equal(0, (await server.GetQueueLengthsAsync()).Values.Sum());
        }

        // The binding of an exclusive queue is not among the exported definitions.
        Assert.Equal("", await tests.RunAsync(() => server.UseAsync(channel => channel.ExchangeDeleteAsync("news"))));
        await server.UseAsync(channel => channel.BasicPublishAsync("news", "", mandatory: true, new byte[1]).AsTask());

        Assert.Equal("", await tests.RunAsync(() => server.UseAsync(async channel =>
        {
            var arguments = new Dictionary<string, object?> { ["x-expires"] = 500 };
            await channel.QueueDeclareAsync("unused", durable: true, exclusive: false, autoDelete: false, arguments);
            using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
            while ((await server.GetQueueLengthsAsync(limit.Token)).ContainsKey("unused"))
            {
                await Task.Yield();
            }
        })));

        var output = await tests.RunAsync(() => server.UseAsync(channel => channel.QueueDeleteAsync(fixture.Subscription)));
        Assert.Matches("slow reset of rabbitmq: queue 'amq.gen-.* has lost its consumers\n.*fresh topology", output);
    }

    private sealed class Worker() : SystemFixture(new RabbitMqSpec())
    {
        public IConnection Connection { get; private set; } = null!;

        public string Subscription { get; private set; } = "";

        protected override async Task OnStartedAsync(CancellationToken cancellationToken)
        {
            var server = GetServer<RabbitMqServer>();

            // A virtual host of another user, as imported definitions have them.
            await server.RequestAsync("PUT vhosts/foreign {}");
            await server.RequestAsync("PUT queues/foreign/orders {'durable':true}");
            await server.RequestAsync("DELETE permissions/foreign/guest");

            Connection = await server.ConnectAsync();
            var channel = await Connection.OpenChannelAsync();
            await DeclareAsync("jobs", new() { ["x-dead-letter-exchange"] = "", ["x-dead-letter-routing-key"] = "retry" });
            await DeclareAsync(
                "retry", new() { ["x-dead-letter-exchange"] = "", ["x-dead-letter-routing-key"] = "jobs", ["x-message-ttl"] = 30 });
            var failing = new AsyncEventingBasicConsumer(channel);
            failing.ReceivedAsync += (_, message) =>
                channel.BasicRejectAsync(message.DeliveryTag, requeue: false, CancellationToken.None).AsTask();
            await channel.BasicConsumeAsync("jobs", autoAck: false, failing, cancellationToken);

            await channel.ExchangeDeclareAsync("news", ExchangeType.Fanout, cancellationToken: cancellationToken);
            var exclusive = await channel.QueueDeclareAsync(cancellationToken: cancellationToken);
            await channel.QueueBindAsync(exclusive, "news", "", cancellationToken: cancellationToken);
            Subscription = await channel.QueueDeclareAsync(
                "", durable: false, exclusive: false, autoDelete: true, cancellationToken: cancellationToken);
            await channel.BasicConsumeAsync(Subscription, autoAck: true, new AsyncEventingBasicConsumer(channel), cancellationToken);

            Task DeclareAsync(string queue, Dictionary<string, object?> arguments) => channel.QueueDeclareAsync(
                queue, durable: true, exclusive: false, autoDelete: false, arguments, cancellationToken: cancellationToken);
        }
    }
}
