using Armadillo.Testing.RabbitMq;
using Armadillo.Testing.Redis;
using Armadillo.Testing.Tests.Baselines;
using RabbitMQ.Client;

namespace Armadillo.Testing.Applications.Tests;

/// <summary>
/// One series for several classes, because a broker takes seconds to start. A test must stop its hosts: one that has the broker's address
/// counts as its application, for which the reset keeps new queues.
/// </summary>
public sealed class SharedBroker : IAsyncLifetime
{
    /// <summary>The value for <c>ExistingServer</c>.</summary>
    public string Address
    {
        get
        {
            var access = Tests.Fixture["broker"].Access;
            return $"{access["connectionString"]}?management={new Uri(access["managementUrl"]).Port}";
        }
    }

    internal TestSeries<TestSystem> Tests { get; private set; } = null!;

    public async Task InitializeAsync() => Tests = await Series.StartAsync(
        () => new TestSystem(new RabbitMqSpec { Name = "broker", ExcludeFromReset = ["timers*"] }, new RedisSpec { Name = "cache" })
        {
            VerifyReset = true,
        });

    public async Task DisposeAsync() => await Tests.DisposeAsync();
}

[CollectionDefinition(nameof(SharedBroker))]
public sealed class BrokerUsers : ICollectionFixture<SharedBroker>;

[Collection(nameof(SharedBroker))]
public sealed class RabbitMqApplicationTests(SharedBroker shared)
{
    private readonly TestSeries<TestSystem> _tests = shared.Tests;

    private RabbitMqServer Broker => _tests.Fixture.GetServer<RabbitMqServer>();

    [Fact]
    public Task What_an_application_declares_is_emptied_and_what_is_excluded_is_left_alone() => _tests.RunAsync(async () =>
    {
        var system = _tests.Fixture;
        await using var connection = await new ConnectionFactory { Uri = new Uri(Broker.ConnectionString) }.CreateConnectionAsync();
        await using var channel = await connection.CreateChannelAsync(new CreateChannelOptions(true, true));
        var host = await system.StartApplicationAsync();
        await channel.ExchangeDeclareAsync("shipped", ExchangeType.Fanout, durable: true);
        foreach (var queue in (string[])["errors", "timers"])
        {
            await channel.QueueDeclareAsync(queue, durable: true, exclusive: false, autoDelete: false);
            await channel.QueueBindAsync(queue, "shipped", routingKey: "");
        }

        await channel.BasicPublishAsync("shipped", routingKey: "", "first"u8.ToArray());
        await system.ResetAsync();
        await channel.BasicPublishAsync("shipped", routingKey: "", "second"u8.ToArray());

        Assert.Equal([new("errors", 1), new("timers", 2)], await Broker.GetQueueLengthsAsync());

        var message = await channel.BasicGetAsync("errors", autoAck: false);
        var error = await Assert.ThrowsAsync<WaitTimeoutException>(() => system.WaitUntilIdleAsync(TimeSpan.FromSeconds(1)));
        Assert.Contains(
            "queue 'errors' in virtual host '/' has messages that are not acknowledged", error.Message, StringComparison.Ordinal);
        await channel.BasicAckAsync(message!.DeliveryTag, multiple: false);

        // Without an application, nobody remembers the queue.
        await host.StopAsync();
        host.Dispose();
        await system.ResetAsync();

        Assert.Equal([new("timers", 2)], await Broker.GetQueueLengthsAsync());
        await channel.QueueDeleteAsync("timers");
    });

    [Fact]
    public async Task Keys_and_messages_of_a_set_up_are_only_for_its_class()
    {
        var first = new ClassSeries<TestSystem>(_tests, "First");
        await first.SetUpAsync(() => UseAsync(Broker.ConnectionString, async channel =>
        {
            await RunOnCacheAsync("SET", "visits", "7");
            await channel.QueueDeclareAsync("orders", durable: true, exclusive: false, autoDelete: false);
            await channel.BasicPublishAsync("", "orders", "tea"u8.ToArray());
        }));

        for (var round = 0; round < 2; round++)
        {
            await first.RunAsync(() => UseAsync(Broker.ConnectionString, async channel =>
            {
                Assert.Equal("8", await RunOnCacheAsync("INCR", "visits"));
                Assert.NotNull(await channel.BasicGetAsync("orders", autoAck: true));
            }));
            await _tests.RunAsync(() => UseAsync(Broker.ConnectionString, async channel =>
            {
                Assert.Equal("1", await RunOnCacheAsync("INCR", "visits"));
                await Assert.ThrowsAnyAsync<Exception>(() => channel.QueueDeclarePassiveAsync("orders"));
            }));
        }

        await first.EndAsync();

        Task<string?> RunOnCacheAsync(params string[] command) => _tests.Fixture.GetServer<RedisServer>().ExecuteAsync(command);
    }

    [Fact]
    public Task The_connections_to_an_existing_broker_are_disturbed_and_its_reset_is_not() =>
        ExistingServerFaultTests.CheckAsync("rabbitmq", shared.Address);

    internal static async Task UseAsync(string url, Func<IChannel, Task> useAsync)
    {
        await using var connection = await new ConnectionFactory { Uri = new Uri(url) }.CreateConnectionAsync();
        await using var channel = await connection.CreateChannelAsync(new CreateChannelOptions(true, true));
        await useAsync(channel);
    }
}
