using Armadillo.Testing.Conformance;
using Armadillo.Testing.Tests.Baselines;
using RabbitMQ.Client;
using Xunit.Abstractions;

namespace Armadillo.Testing.RabbitMq.Tests;

/// <summary>Compares the exported definitions and the queue depths after a change of each kind of object.</summary>
public sealed class RabbitMqConformanceTests(ITestOutputHelper output)
{
    [Fact]
    [Slow]
    public async Task Every_kind_of_change_is_undone()
    {
        var suite = new ResetConformance<RabbitMqServer>
        {
            Changes =
            [
                Amqp("declare a queue", static (channel, name) => channel.DeclareAsync($"a b/{name}?#ł")),
                Amqp("declare a quorum queue", static (channel, name) => channel.DeclareAsync(name, "quorum")),
                Amqp("declare a stream", static (channel, name) => channel.DeclareAsync(name, "stream")),
                Amqp("delete a queue", static (channel, _) => channel.QueueDeleteAsync("orders")),
                Amqp("delete a queue with messages", static (channel, _) => channel.QueueDeleteAsync("seeded")),
                Amqp("replace a queue", static async (channel, _) =>
                {
                    await channel.QueueDeleteAsync("orders");
                    await channel.QueueDeclareAsync("orders", durable: true, exclusive: false, autoDelete: true);
                }),
                Amqp("publish", static (channel, _) => channel.SendAsync("orders")),
                Amqp("publish to a quorum queue", static (channel, _) => channel.SendAsync("payments")),
                Amqp("consume", static (channel, _) => channel.BasicGetAsync("seeded", autoAck: true)),
                Amqp("declare an exchange", static (channel, name) => channel.ExchangeDeclareAsync(name, ExchangeType.Headers)),
                Amqp("delete an exchange", static (channel, _) => channel.ExchangeDeleteAsync("events")),
                Amqp("bind a queue", static (channel, name) => channel.QueueBindAsync("orders", "amq.topic", $"{name}.#")),
                Amqp("bind with arguments", static (channel, name) =>
                    channel.QueueBindAsync("orders", "amq.headers", "", new Dictionary<string, object?> { ["kind"] = name })),
                Amqp("bind an exchange", static (channel, name) => channel.ExchangeBindAsync("amq.fanout", "events", name)),
                Amqp("unbind", static (channel, _) => channel.QueueUnbindAsync("orders", "events", "order.*")),
                Http("PUT vhosts/v# {}"),
                Http("DELETE vhosts/second"),
                Http("PUT queues/second/q# {'durable':true}"),
                Http("PUT users/u# {'password':'secret','tags':'monitoring'}"),
                Http("PUT users/reader {'password':'p#','tags':'management'}"),
                Http("DELETE users/reader"),
                Http("PUT permissions/%2F/reader {'configure':'a#','write':'','read':''}"),
                Http("PUT permissions/second/reader {'configure':'','write':'','read':'.*'}"),
                Http("PUT topic-permissions/%2F/reader {'exchange':'events','write':'a#','read':''}"),
                Http("PUT policies/%2F/p# {'pattern':'^orders$','definition':{'max-length':#}}"),
                Http("PUT policies/%2F/lasting {'pattern':'.*','definition':{'message-ttl':#000}}"),
                Http("PUT operator-policies/%2F/o# {'pattern':'^orders$','definition':{'max-length':#}}"),
                Http("PUT vhost-limits/second/max-queues {'value':#}"),
                Http("PUT global-parameters/g# {'name':'g#','value':#}"),
                Http("PUT user-limits/reader/max-connections {'value':#}") with { IsFast = false },
            ],
            Rounds = ResetRounds.Or(1),

            // Each restart takes seconds.
            FaultShare = 0.05,
            CrashDuringReset = Matrix.Choose(usual: false, inMatrix: true),
            Log = output.WriteLine,
        };

        var result = await suite.RunAsync<Filled>();

        output.WriteLine(result.ToString());
        Assert.Equal(0, result.FreshTopologies);
    }

    private static StateChange<RabbitMqServer> Amqp(string name, Func<IChannel, string, Task> changeAsync) =>
        new(name, (server, random, _) => server.UseAsync(channel => changeAsync(channel, $"n{random.Next()}"))) { IsFast = true };

    /// <summary>In the request, <c>#</c> stands for a random number.</summary>
    private static StateChange<RabbitMqServer> Http(string request) =>
        new(request, (server, random, _) => server.RequestAsync(request.Replace("#", $"{random.Next(100, 100_000)}"))) { IsFast = true };

    private sealed class Filled() : SystemFixture(new RabbitMqSpec())
    {
        protected override async Task OnStartedAsync(CancellationToken cancellationToken)
        {
            var server = GetServer<RabbitMqServer>();
            await server.RequestAsync("PUT vhosts/second {}");
            await server.RequestAsync("PUT queues/second/other {'durable':true}");
            await server.RequestAsync("PUT users/reader {'password':'secret','tags':''}");
            await server.RequestAsync("PUT permissions/%2F/reader {'configure':'','write':'','read':'.*'}");
            await server.RequestAsync("PUT policies/%2F/lasting {'pattern':'^orders$','definition':{'max-length':1000}}");
            await server.UseAsync(async channel =>
            {
                await channel.ExchangeDeclareAsync("events", ExchangeType.Topic, cancellationToken: cancellationToken);
                await channel.DeclareAsync("orders");
                await channel.DeclareAsync("payments", "quorum");
                await channel.DeclareAsync("seeded");
                await channel.QueueBindAsync("orders", "events", "order.*", cancellationToken: cancellationToken);
                await channel.SendAsync("seeded");
                await channel.SendAsync("seeded");
            });
        }
    }
}
