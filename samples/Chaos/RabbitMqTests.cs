using System.Text;
using Armadillo.Testing.Chaos;
using RabbitMQ.Client;

namespace ChaosRuns;

/// <summary>A broker with two consumers, each with a queue of its own name.</summary>
public sealed class Consumers() : SystemFixture(new RabbitMqSpec(), Consumer("naive", false), Consumer("idempotent", true))
{
    private static ApplicationSpec<OrderConsumer> Consumer(string name, bool isIdempotent) => new(name)
    {
        Environment =
        {
            ["RABBITMQ"] = "{rabbitmq:connectionString}",
            ["QUEUE"] = name,
            ["PROCESSED_FILE"] = "{data}/processed.txt",
            ["IDEMPOTENT"] = $"{isIdempotent}",
        },
        Readiness = Condition.LogLine("consuming"),
    };
}

public sealed class RabbitMqTests(Consumers system, ITestOutputHelper output) : IClassFixture<Consumers>
{
    private static readonly ChaosOptions _options = ShortRun.Options with
    {
        FaultDuration = TimeSpan.FromMilliseconds(200),
        QuietDuration = TimeSpan.FromMilliseconds(500),
        OperationInterval = TimeSpan.FromMilliseconds(20),
        SettleTimeout = TimeSpan.FromSeconds(1),
        OperationTimeout = TimeSpan.FromSeconds(10),
    };

    [Fact]
    public async Task A_consumer_that_is_killed_processes_messages_twice()
    {
        var report = await ShortRun.FindViolationAsync(() => KillConsumerAsync("naive"), output);

        Assert.Matches(@"^The queue has delivered \d+ messages? more than once", report.Summary);
    }

    [Fact]
    public async Task An_idempotent_consumer_processes_each_message_once()
    {
        var report = await KillConsumerAsync("idempotent");

        output.WriteLine(report.ToString());
        Assert.Contains("0 lost, 0 delivered again, 0 out of order", report.Summary, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Clients_that_consume_get_every_message_although_the_broker_is_suspended()
    {
        await using var connection = await ConnectAsync();
        await using var channel = await OpenChannelAsync(connection);
        await channel.QueueDeclareAsync("jobs", durable: true, exclusive: false, autoDelete: false);
        var workload = Workload.Queue(
            QueueGuarantees.AtLeastOnce,
            publish: (_, message, token) => PublishAsync(channel, "jobs", message, token),
            receive: async (_, deliver, token) =>
            {
                if (await channel.BasicGetAsync("jobs", autoAck: false, token) is { } message)
                {
                    deliver(Encoding.UTF8.GetString(message.Body.Span));
                    await channel.BasicAckAsync(message.DeliveryTag, multiple: false, token);
                }
            });

        var report = await Chaos.On(system.Topology).With(Nemesis.Suspend(Target.Servers("rabbitmq"))).Run(workload)
            .CheckAsync(ShortRun.Duration, _options);

        output.WriteLine(report.ToString());
        Assert.Contains(": 0 lost", report.Summary, StringComparison.Ordinal);
    }

    private static Task<IChannel> OpenChannelAsync(IConnection connection) =>
        connection.CreateChannelAsync(new(publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: true));

    private static async Task PublishAsync(IChannel channel, string queue, ChaosMessage message, CancellationToken token) =>
        await channel.BasicPublishAsync(exchange: "", queue, mandatory: true, Encoding.UTF8.GetBytes(message.Id), token);

    private Task<IConnection> ConnectAsync() =>
        new ConnectionFactory { Uri = new(system.GetServer<RabbitMqServer>().ConnectionString) }.CreateConnectionAsync();

    private async Task<ChaosReport> KillConsumerAsync(string name)
    {
        await using var connection = await ConnectAsync();
        await using var channel = await OpenChannelAsync(connection);
        var workload = Workload.QueueConsumer(
            QueueGuarantees.ExactlyOnce | QueueGuarantees.OrderedByKey,
            publish: (_, message, token) => PublishAsync(channel, name, message, token),
            read: async (_, token) =>
            {
                // The consumer may be in the middle of a line.
                var text = await File.ReadAllTextAsync(Path.Combine(system[name].Directories.Data, "processed.txt"), token);
                return text.Split('\n').SkipLast(1);
            });
        return await Chaos.On(system.Topology).With(Nemesis.Kill(Target.Servers(name))).Run(workload, clients: 3)
            .CheckAsync(ShortRun.Duration, _options);
    }
}
