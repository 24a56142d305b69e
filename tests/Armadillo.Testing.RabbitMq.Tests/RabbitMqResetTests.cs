using System.Text;
using Armadillo.Testing.Tests.Baselines;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

namespace Armadillo.Testing.RabbitMq.Tests;

/// <summary>What clients notice of a reset. The test is a series on one server, because a start takes seconds.</summary>
[Slow]
public sealed class RabbitMqResetTests : IDisposable
{
    private static readonly byte[] _large = [.. Enumerable.Range(0, 300_000).Select(number => (byte)number)];

    private readonly string _file = Path.Combine(AppContext.BaseDirectory, $"definitions-{Guid.NewGuid():N}.json");

    public RabbitMqResetTests() => File.WriteAllText(_file, RabbitMqSpecTests.Definitions.ReplaceLineEndings("\r\n"), Encoding.Unicode);

    public void Dispose() => File.Delete(_file);

    [Fact]
    public async Task Each_test_finds_the_plugin_the_definitions_and_the_messages_of_the_fixture()
    {
        await using var tests = await Series.StartAsync(() => new Seeded(Path.GetFileName(_file)));
        var server = tests.Fixture.Server;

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
                await PublishAsTheUserOfTheDefinitionsAsync(server);
                await channel.QueueDeleteAsync("shards");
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

        output = await tests.RunAsync(async () =>
        {
            await PublishAsTheUserOfTheDefinitionsAsync(server);
            await server.RequestAsync("DELETE users/armadillo-admin");
        });

        Assert.Contains("slow reset of rabbitmq", output, StringComparison.Ordinal);
        Assert.DoesNotContain("fresh topology", output, StringComparison.Ordinal);
        await PublishAsTheUserOfTheDefinitionsAsync(server);
    }

    private static async Task PublishAsTheUserOfTheDefinitionsAsync(RabbitMqServer server)
    {
        var factory = new ConnectionFactory { Uri = new Uri(server.ConnectionString), UserName = "guest", Password = "test12" };
        await using var connection = await factory.CreateConnectionAsync();
        await using var channel = await connection.OpenChannelAsync();
        await channel.BasicPublishAsync("spread", "any", new byte[1]);
        Assert.Equal(1, (await server.GetQueueLengthsAsync())["shards"]);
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

    private sealed class Seeded(string definitions) : RabbitMqFixture
    {
        protected override RabbitMqSpec Configure(RabbitMqSpec spec) =>
            spec with { Settings = [$"load_definitions = {definitions}"], Plugins = ["rabbitmq_consistent_hash_exchange"] };

        protected override Task OnStartedAsync(CancellationToken cancellationToken) => Server.UseAsync(async channel =>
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
