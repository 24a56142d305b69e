using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

namespace Armadillo.Testing.RabbitMq.Tests;

/// <summary>Resets beside a worker. The test is a series on one server, because a start takes seconds.</summary>
[Slow]
public sealed class RabbitMqWorkerTests
{
    [Fact]
    public async Task A_worker_keeps_its_subscriptions_and_none_of_the_messages_of_a_test()
    {
        await using var tests = await Series.StartAsync(() => new Worker());
        var (fixture, server) = (tests.Fixture, tests.Fixture.GetServer<RabbitMqServer>());
        await using var application = fixture.Connection;
        await tests.RunAsync(static () => { });
        await using var shared = await server.ConnectAsync();
        var publisher = await shared.OpenChannelAsync();

        // The worker rejects each job, which then comes back through a retry queue.
        for (var test = 0; test < ResetRounds.Or(3); test++)
        {
            Assert.Equal("", await tests.RunAsync(() => publisher.SendAsync("jobs")));
            Assert.Equal(0, (await server.GetQueueLengthsAsync()).Values.Sum());
        }

        // The worker finishes this job when the reset has deleted the queue of the test.
        Assert.Equal("", await tests.RunAsync(() => server.UseAsync(async channel =>
        {
            await channel.DeclareAsync("of-the-test");
            await channel.SendAsync("payments");
            await fixture.PaymentStarted.Task.WaitAsync(TimeSpan.FromMinutes(1));
        })));
        Assert.True(fixture.HasPaid);
        Assert.Equal(0, (await server.GetQueueLengthsAsync())["receipts"]);
        await shared.CloseAsync();

        // A worker that subscribes again gets a new queue. The binding of an exclusive one is not among the exported definitions.
        Assert.Equal("", await tests.RunAsync(fixture.SubscribeToNewsAsync));
        Assert.Equal("", await tests.RunAsync(() => server.UseAsync(channel => channel.ExchangeDeleteAsync("news"))));
        await server.UseAsync(channel => channel.BasicPublishAsync("news", "", mandatory: true, new byte[1]).AsTask());

        Assert.Equal("", await tests.RunAsync(() => server.UseAsync(async channel =>
        {
            var arguments = new Dictionary<string, object?> { ["x-expires"] = 500 };
            await channel.QueueDeclareAsync("unused", durable: true, exclusive: false, autoDelete: false, arguments);
            using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
            while ((await server.GetQueueLengthsAsync(limit.Token)).ContainsKey("unused"))
            {
                await Task.Delay(25, limit.Token);
            }
        })));

        await AssertThatOnlyTheWorkerKeepsConsumersAndExclusiveQueuesAsync(tests);

        // Nothing but its start makes an application subscribe again.
        var output = await tests.RunAsync(() => server.UseAsync(channel => channel.QueueDeleteAsync(fixture.Subscription)));
        Assert.Matches("slow reset of rabbitmq: queue 'amq.gen-.* has lost its consumers\n.*fresh topology", output);
    }

    private static async Task AssertThatOnlyTheWorkerKeepsConsumersAndExclusiveQueuesAsync(TestSeries<Worker> tests)
    {
        var (channel, server) = (tests.Fixture.Channel, tests.Fixture.GetServer<RabbitMqServer>());
        Assert.Equal("", await tests.RunAsync(async () =>
        {
            await channel.SendAsync("replies");
            await channel.SendAsync("mails");
            await channel.ExchangeDeclareAsync("late", ExchangeType.Fanout);
            await channel.QueueDeclareAsync("late-replies");
            await channel.QueueBindAsync("late-replies", "late", "");
        }));

        Assert.Equal((0u, 1u), (await channel.MessageCountAsync("replies"), await channel.ConsumerCountAsync("mails")));
        await channel.BasicPublishAsync("late", "", mandatory: true, new byte[1]);
        await channel.SendAsync("replies");
        Assert.Equal(1u, await channel.MessageCountAsync("replies"));
        await channel.QueueDeleteAsync("late-replies");

        IConnection? forgotten = null;
        var output = await tests.RunAsync(async () =>
        {
            forgotten = await server.ConnectAsync();
            var ofTest = await forgotten.OpenChannelAsync();
            await ofTest.QueueDeclareAsync("forgotten");
            await ofTest.BasicConsumeAsync("mails", autoAck: false, new AsyncEventingBasicConsumer(ofTest));
        });

        var lengths = await server.GetQueueLengthsAsync();
        Assert.Equal("[system] cleaned up after the test: connections that the test left open were closed", output);
        Assert.Equal((false, 0, 0), (lengths.ContainsKey("forgotten"), lengths["mails"], lengths["replies"]));
        Assert.Equal((false, 1u), (forgotten!.IsOpen, await channel.ConsumerCountAsync("mails")));
    }

    private sealed class Worker() : SystemFixture(new RabbitMqSpec())
    {
        private string? _news;

        public IConnection Connection { get; private set; } = null!;

        public IChannel Channel { get; private set; } = null!;

        public string Subscription { get; private set; } = "";

        public TaskCompletionSource PaymentStarted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool HasPaid { get; private set; }

        public async Task SubscribeToNewsAsync()
        {
            await using var channel = await Connection.OpenChannelAsync();
            await (_news is null ? Task.CompletedTask : channel.QueueDeleteAsync(_news));
            await channel.ExchangeDeclareAsync("news", ExchangeType.Fanout);
            _news = await channel.QueueDeclareAsync();
            await channel.QueueBindAsync(_news, "news", "");
        }

        /// <summary>The reset takes the slow path if a consumer holds a message for a second, which happens on a busy machine.</summary>
        protected override void ConfigureServices(IServiceCollection services) =>
            services.Configure<ArmadilloOptions>(options => options.TimeoutMultiplier = 8);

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

            await channel.DeclareAsync("payments", "quorum");
            await channel.DeclareAsync("receipts");
            var paying = new AsyncEventingBasicConsumer(channel);
            paying.ReceivedAsync += async (_, message) =>
            {
                PaymentStarted.TrySetResult();
                while ((await server.GetQueueLengthsAsync(CancellationToken.None)).ContainsKey("of-the-test"))
                {
                    await Task.Delay(25, CancellationToken.None);
                }

                await channel.SendAsync("receipts");
                HasPaid = true;
                await channel.BasicAckAsync(message.DeliveryTag, multiple: false, CancellationToken.None);
            };
            await channel.BasicConsumeAsync("payments", autoAck: false, paying, cancellationToken);

            Channel = await Connection.OpenChannelAsync();
            await Channel.QueueDeclareAsync("replies", cancellationToken: cancellationToken);
            await Channel.DeclareAsync("mails");
            await Channel.BasicConsumeAsync("mails", autoAck: true, new AsyncEventingBasicConsumer(Channel), cancellationToken);

            await SubscribeToNewsAsync();
            Subscription = await channel.QueueDeclareAsync(
                "", durable: false, exclusive: false, autoDelete: true, cancellationToken: cancellationToken);
            await channel.BasicConsumeAsync(Subscription, autoAck: true, new AsyncEventingBasicConsumer(channel), cancellationToken);

            Task DeclareAsync(string queue, Dictionary<string, object?> arguments) => channel.QueueDeclareAsync(
                queue, durable: true, exclusive: false, autoDelete: false, arguments, cancellationToken: cancellationToken);
        }
    }
}
