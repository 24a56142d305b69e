using System.Text.Json.Nodes;
using Armadillo.Testing.Tests.Baselines;
using RabbitMQ.Client;

namespace Armadillo.Testing.RabbitMq.Tests;

/// <summary>The kit changes only what it can prove it created.</summary>
public sealed partial class ExistingRabbitMqTests
{
    private const string WithOrders = """{ "queues": [{ "name": "orders", "durable": true, "auto_delete": false }] }""";

    [Fact]
    public async Task Foreign_data_survives_overlapping_and_killed_runs()
    {
        var random = new Random(7);
        var named = Spec with { VirtualHost = "shop" };

        // At the same moment, so that they compete for the name.
        var runs = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => KitTopology.StartAsync(named)));
        Assert.Distinct(runs.Select(GetVirtualHost));
        random.Shuffle(runs);
        var copies = new Dictionary<string, string>();
        foreach (var run in runs)
        {
            // A virtual host and a user with all the properties of the run's.
            var lease = run.Instance.Access["user"];
            var name = $"{lease}-test_{random.Next(2, 9)}";
            await AddVirtualHostAsync(name, (string)(await foreign.GetAsync($"vhosts/{GetVirtualHost(run)}"))["description"]!);
            var tags = (await foreign.GetAsync($"users/{lease}"))["tags"]!.ToJsonString();
            await foreign.Server.RequestAsync($"PUT users/{name} {{'password':'theirs','tags':{tags}}}");
            copies[name] = await DumpCopyAsync(name);
            await run.TakeAsync<TestVirtualHost>();
        }

        await runs[0].Topology.StopAsync();
        await KillAsync(runs[1].Instance.Access["user"]);
        await (await KitTopology.StartAsync(named)).DisposeAsync();
        await runs[2].Get<RabbitMqServer>().UseAsync(channel => channel.DeclareAsync("alive"));
        await runs[2].Topology.StopAsync();

        foreach (var (name, dump) in copies)
        {
            Assert.Equal(dump, await DumpCopyAsync(name));
            await foreign.Server.RequestAsync($"DELETE vhosts/{name}");
            await foreign.Server.RequestAsync($"DELETE users/{name}");
        }

        Assert.Equal(_before, await foreign.DumpAsync());
        await Task.WhenAll(runs.Select(run => run.DisposeAsync().AsTask()));

        static string GetVirtualHost(KitTopology run) => new Uri(run.Instance.Access["url"]).AbsolutePath[1..];

        async Task<string> DumpCopyAsync(string name) =>
            $"{await foreign.GetAsync($"definitions/{name}")} {await foreign.GetAsync($"users/{name}")} {await CountAsync(name)}";
    }

    [Fact]
    public async Task A_virtual_host_that_others_have_created_again_is_neither_reset_nor_deleted()
    {
        await using (var tests = new TestSeries<RabbitMqFixture>(() => new Seeded(Spec with { VirtualHost = "shop" })))
        {
            var output = await tests.RunAsync(async () =>
            {
                await foreign.Server.RequestAsync("DELETE vhosts/shop");
                await AddVirtualHostAsync("shop", "theirs");
            });

            Assert.Equal(1u, await CountAsync("shop"));
            Assert.Contains("cannot prove", output, StringComparison.Ordinal);
        }

        Assert.Equal(1u, await CountAsync("shop"));
        await foreign.Server.RequestAsync("DELETE vhosts/shop");
    }

    [Fact]
    public async Task The_reset_keeps_the_connections_of_other_users()
    {
        await using var tests = new TestSeries<RabbitMqFixture>(() => new Seeded(Spec with { VirtualHost = "shop" }));
        IConnection? theirs = null;

        await tests.RunAsync(async () =>
        {
            theirs = await ConnectAsync("shop");
            await (await (await tests.Fixture.Server.ConnectAsync()).OpenChannelAsync()).QueueDeclareAsync("exclusive");
        });

        await using (theirs)
        {
            await (await theirs!.OpenChannelAsync()).ExchangeDeclarePassiveAsync("amq.topic");
        }
    }

    /// <summary>The first has the marks of released versions; the second is what importing an export of the server brings back.</summary>
    [Theory]
    [InlineData("taken")]
    [InlineData("created")]
    public async Task A_lock_without_proof_is_reported_and_nothing_is_deleted(string queue)
    {
        const string Lease = "armadillo-0123456789abcdef";
        await AddVirtualHostAsync("shop", Lease);
        await foreign.Server.RequestAsync($"PUT vhosts/{Lease}-lock {{'description':'{Lease}'}}");
        await foreign.Server.RequestAsync($"PUT queues/{Lease}-lock/{queue} {{'durable':true}}");

        await using var run = await KitTopology.StartAsync(Spec);

        Assert.Equal(1u, await CountAsync("shop"));
        Assert.Contains(Lease, Assert.Single(run.Instance.Plan.Lease!.Notes), StringComparison.Ordinal);
        await foreign.Server.RequestAsync("DELETE vhosts/shop");
        await foreign.Server.RequestAsync($"DELETE vhosts/{Lease}-lock");
    }

    [Theory]
    [InlineData("shovel", """{ "src-uri": "amqp://", "src-queue": "foreign", "dest-uri": "amqp:///shop", "dest-queue": "orders" }""")]
    [InlineData("federation-upstream", """{ "uri": ["amqp:///shop", "amqp://user:secret@127.0.0.1/other"] }""")]
    public async Task Definitions_that_connect_to_another_virtual_host_are_refused(string component, string value)
    {
        var definitions = JsonNode.Parse(WithOrders)!;
        definitions["parameters"] = JsonNode.Parse($$"""[{ "component": "{{component}}", "name": "mover", "value": {{value}} }]""");
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, definitions.ToJsonString());

        var failure = await Assert.ThrowsAnyAsync<Exception>(
            () => KitTopology.StartAsync(Spec with { VirtualHost = "shop", DefinitionsFile = file }));

        File.Delete(file);
        Assert.Contains($"{component} 'mover' of the definitions reaches outside", failure.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", failure.ToString(), StringComparison.Ordinal);
    }

    private Task<IConnection> ConnectAsync(string virtualHost) => new ConnectionFactory
    {
        Uri = new Uri(foreign.Server.ConnectionString),
        VirtualHost = virtualHost,
        AutomaticRecoveryEnabled = false,
    }.CreateConnectionAsync();

    /// <summary>Creates a virtual host with one message.</summary>
    private async Task AddVirtualHostAsync(string name, string description)
    {
        await foreign.Server.RequestAsync($"PUT vhosts/{name} {{'description':'{description}'}}");
        await using var connection = await ConnectAsync(name);
        var channel = await connection.OpenChannelAsync();
        await channel.DeclareAsync("jobs");
        await channel.SendAsync("jobs");
    }

    private async Task<uint> CountAsync(string virtualHost)
    {
        await using var connection = await ConnectAsync(virtualHost);
        return await (await connection.OpenChannelAsync()).MessageCountAsync("jobs");
    }
}
