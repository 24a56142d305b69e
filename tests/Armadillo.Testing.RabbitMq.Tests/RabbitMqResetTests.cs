using System.Text;
using Armadillo.Testing.Tests.Baselines;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

namespace Armadillo.Testing.RabbitMq.Tests;

/// <summary>What clients notice of a reset. Each test is a series on one server, because a start takes seconds.</summary>
[Slow]
public sealed class RabbitMqResetTests
{
    private static readonly byte[] _large = [.. Enumerable.Range(0, 300_000).Select(number => (byte)number)];

    [Fact]
    public async Task An_application_keeps_its_consumers_and_exclusive_queues_but_a_test_does_not()
    {
        await using var tests = await Series.StartAsync(() => new Connected());
        var (fixture, server) = (tests.Fixture, tests.Fixture.GetServer<RabbitMqServer>());
        await using var application = fixture.Application.Connection;
        var channel = fixture.Application.Channel;

        Assert.Equal("", await tests.RunAsync(async () =>
        {
            await channel.SendAsync("replies");
            await channel.SendAsync("jobs");
            await channel.ExchangeDeclareAsync("late", ExchangeType.Fanout);
            await channel.QueueDeclareAsync("late-replies");
            await channel.QueueBindAsync("late-replies", "late", "");
        }));
        Assert.Equal((0u, 1u), (await channel.MessageCountAsync("replies"), await channel.ConsumerCountAsync("jobs")));
        await channel.BasicPublishAsync("late", "", mandatory: true, new byte[1]);
        await channel.SendAsync("replies");
        Assert.Equal(1u, await channel.MessageCountAsync("replies"));
        await channel.QueueDeleteAsync("late-replies");

        IConnection? forgotten = null;
        var output = await tests.RunAsync(async () =>
        {
            forgotten = await server.ConnectAsync();
            var ofTest = await forgotten.OpenChannelAsync();
            await ofTest.QueueDeclareAsync("of-the-test");
            await ofTest.BasicConsumeAsync("jobs", autoAck: false, new AsyncEventingBasicConsumer(ofTest));
        });
        Assert.Equal("[system] cleaned up after the test: connections that the test left open were closed", output);
        Assert.Equal([new("jobs", 0), new("replies", 0)], await server.GetQueueLengthsAsync());
        Assert.Equal((false, 1u), (forgotten!.IsOpen, await channel.ConsumerCountAsync("jobs")));

        // Nothing but its start makes an application subscribe again.
        output = await tests.RunAsync(() => channel.QueueDeleteAsync("jobs"));
        Assert.Matches("slow reset of rabbitmq: queue 'jobs' .* has lost its consumers\n.*fresh topology", output);
    }

    [Fact]
    public async Task Each_test_finds_the_messages_of_the_fixture()
    {
        await using var tests = await Series.StartAsync(() => new Seeded());
        var server = tests.Fixture.GetServer<RabbitMqServer>();

        for (var test = 0; test < 2; test++)
        {
            Assert.Equal("", await tests.RunAsync(() => server.UseAsync(async channel =>
            {
                var message = (await channel.BasicGetAsync("orders", autoAck: true))!;
                Assert.Equal(("shop", "order", false), (message.Exchange, message.RoutingKey, message.Redelivered));
                Assert.Equal((short)7, message.BasicProperties.Headers!["number"]);
                Assert.Equal(_large, message.Body.ToArray());
                await channel.SendAsync("orders", "of the test");
                await channel.SendAsync("payments");
                Assert.Equal(1, (await server.GetQueueLengthsAsync())["payments"]);
            })));
        }

        var output = await tests.RunAsync(() => server.UseAsync(channel => channel.SendAsync("history", "of the test")));

        Assert.Matches("slow reset of rabbitmq: a stream may have changed, and streams cannot be purged$", output);
        await server.UseAsync(async channel =>
        {
            await channel.SendAsync("history", "next");
            Assert.Equal("next", await ReadFirstAsync(channel, "history"));
            Assert.Equal(1u, await channel.MessageCountAsync("orders"));
        });

        output = await tests.RunAsync(() => server.Instance.KillAsync());

        Assert.Matches("slow reset of rabbitmq: quorum queues and streams may have no leader after a restart$", output);
        await server.UseAsync(async channel =>
        {
            await channel.SendAsync("payments");
            Assert.Equal((1u, 1u), (await channel.MessageCountAsync("orders"), await channel.MessageCountAsync("payments")));
        });
    }

    private static async Task<string> ReadFirstAsync(IChannel channel, string stream)
    {
        var first = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        var consumer = new AsyncEventingBasicConsumer(channel);
        consumer.ReceivedAsync += (_, message) => Task.FromResult(first.TrySetResult(Encoding.UTF8.GetString(message.Body.Span)));
        await channel.BasicQosAsync(0, 10, global: false);
        var arguments = new Dictionary<string, object?> { ["x-stream-offset"] = "first" };
        await channel.BasicConsumeAsync(stream, autoAck: false, consumerTag: "", arguments, consumer);
        return await first.Task.WaitAsync(TimeSpan.FromMinutes(1));
    }

    /// <summary>Its connection stands for an application that keeps running.</summary>
    private sealed class Connected() : SystemFixture(new RabbitMqSpec())
    {
        public (IConnection Connection, IChannel Channel) Application { get; private set; }

        protected override async Task OnStartedAsync(CancellationToken cancellationToken)
        {
            var connection = await GetServer<RabbitMqServer>().ConnectAsync();
            var channel = await connection.OpenChannelAsync();
            await channel.QueueDeclareAsync("replies", cancellationToken: cancellationToken);
            await channel.DeclareAsync("jobs");
            await channel.BasicConsumeAsync("jobs", autoAck: true, new AsyncEventingBasicConsumer(channel), cancellationToken);
            Application = (connection, channel);
        }
    }

    private sealed class Seeded() : SystemFixture(new RabbitMqSpec())
    {
        protected override Task OnStartedAsync(CancellationToken cancellationToken) => GetServer<RabbitMqServer>().UseAsync(async channel =>
        {
            await channel.DeclareAsync("orders");
            await channel.DeclareAsync("payments", "quorum");
            await channel.DeclareAsync("history", "stream");
            await channel.ExchangeDeclareAsync("shop", ExchangeType.Direct, cancellationToken: cancellationToken);
            await channel.QueueBindAsync("orders", "shop", "order", cancellationToken: cancellationToken);
            var properties = new BasicProperties { Headers = new Dictionary<string, object?> { ["number"] = (short)7 } };
            await channel.BasicPublishAsync("shop", "order", mandatory: true, properties, _large, cancellationToken);
        });
    }
}
