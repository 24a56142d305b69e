using System.Text.Json.Nodes;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;
using RabbitMQ.Client;

namespace Armadillo.Testing.RabbitMq.Tests;

/// <summary>All tests use one server, which has a queue, a message and a connection of others. Each must leave it as it was.</summary>
[Slow]
[Collection(nameof(Queues))]
public sealed partial class ExistingRabbitMqTests(ExistingRabbitMqTests.ForeignServer foreign) : IAsyncLifetime
{
    private const string ForeignUser = "ädmin #1";
    private const string ForeignHost = "$(others)/'€'";

    private string _before = "";

    private RabbitMqSpec Spec => new() { ExistingServer = foreign.Address, Image = "not-used" };

    public async Task InitializeAsync() => _before = await foreign.DumpAsync();

    public async Task DisposeAsync() => Assert.Equal(_before, await foreign.DumpAsync());

    [Fact]
    public async Task The_reset_restores_only_the_virtual_host_of_the_fixture_and_faults_skip_the_test()
    {
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, """{ "queues": [{ "name": "orders", "vhost": "/", "durable": true, "auto_delete": false }] }""");
        var spec = Spec with { DefinitionsFile = file, User = "shop", Password = "p#ss: ü", VirtualHost = "shop/eu" };
        await using var tests = await Series.StartAsync<RabbitMqFixture>(
            () => new Seeded(spec with { Plugins = ["rabbitmq_management_agent"] }));
        var server = tests.Fixture.Server;
        File.Delete(file);
        IConnection? forgotten = null;

        var output = await tests.RunAsync(async () =>
        {
            forgotten = await server.ConnectAsync();
            var channel = await forgotten.OpenChannelAsync();
            await channel.QueueDeleteAsync("orders");
            await channel.QueueDeclareAsync("exclusive");
            await channel.DeclareAsync("new");
            await channel.QueueBindAsync("new", "amq.topic", "#");
            await server.RequestAsync("PUT policies/shop%2Feu/short {'pattern':'.*','definition':{'max-length':5}}");
            await foreign.Server.UseAsync(other => other.DeclareAsync("during-the-test"));
            await Assert.ThrowsAsync<TestSkippedException>(() => server.Instance.KillAsync());
        });

        Assert.Equal("[rabbitmq] cleaned up after the test: connections that the test left open were closed", output);
        Assert.Equal([new("orders", 1)], await server.GetQueueLengthsAsync());
        Assert.False(forgotten!.IsOpen);
        await foreign.Server.RequestAsync($"DELETE queues/{Uri.EscapeDataString(ForeignHost)}/during-the-test");
    }

    [Fact]
    public async Task Runs_at_the_same_time_see_only_their_own_virtual_hosts()
    {
        await using var one = await KitTopology.StartAsync(Spec with { User = ForeignUser, VirtualHost = ForeignHost });
        Assert.Equal(2, one.Instance.Plan.Lease!.Notes.Count);
        await using var other = await KitTopology.StartAsync(Spec);
        var (mine, returned) = (await one.TakeAsync<TestVirtualHost>(), await other.TakeAsync<TestVirtualHost>());
        await using (var connection = await new ConnectionFactory { Uri = new Uri(mine.ConnectionString) }.CreateConnectionAsync())
        {
            await (await connection.OpenChannelAsync()).DeclareAsync("mine");
        }

        await other.ReturnAsync(returned);

        Assert.Equal($"rabbitmq: virtual host {mine.Name}, 0 messages in mine", await one.DescribeAsync("RabbitMQ queues"));
        Assert.Equal("", await other.DescribeAsync("RabbitMQ queues"));
    }

    [Fact]
    public async Task A_start_that_cannot_work_names_the_cause_and_leaves_nothing()
    {
        await AssertFailsAsync(Spec with { Plugins = ["rabbitmq_shovel"] }, "as enabled: rabbitmq_shovel");
        var wrongPassword = foreign.Address.Replace("secret", "secret2", StringComparison.Ordinal);
        await AssertFailsAsync(Spec with { ExistingServer = wrongPassword }, "status 401");

        static async Task AssertFailsAsync(RabbitMqSpec spec, string cause)
        {
            var failure = await Assert.ThrowsAnyAsync<Exception>(() => KitTopology.StartAsync(spec));
            Assert.Contains(cause, failure.Message, StringComparison.Ordinal);
            Assert.DoesNotContain("secret", failure.ToString(), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task The_next_run_removes_what_a_killed_one_has_left_but_nothing_that_only_has_such_a_name()
    {
        const string Similar = "vhosts/armadillo-0123456789abcdef-lock";
        await foreign.Server.RequestAsync($"PUT {Similar} {{}}");
        await using var killed = await KitTopology.StartAsync(Spec with { VirtualHost = "shop" });
        await KillAsync(killed.Instance.Access["user"]);

        await using var next = await KitTopology.StartAsync(Spec with { VirtualHost = "shop" });

        Assert.DoesNotContain(killed.Instance.Access["user"], await foreign.DumpAsync(), StringComparison.Ordinal);
        await foreign.Server.RequestAsync($"DELETE {Similar}");
    }

    /// <summary>All that the server notices of a killed process is the end of its connection.</summary>
    private async Task KillAsync(string lease)
    {
        var lockHost = $"{lease}-lock";
        var connection = (await foreign.GetAsync("connections")).AsArray().Single(item => (string?)item!["vhost"] == lockHost)!;
        await foreign.Server.RequestAsync($"DELETE connections/{Uri.EscapeDataString((string)connection["name"]!)}?disable_stats=true");
        var isFree = Condition.When(
            "the lock is free", async (_, _) => ((await foreign.GetAsync($"queues/{lockHost}")).AsArray().Count == 1, ""));
        await foreign.Topology.WaitAsync(isFree, TimeSpan.FromSeconds(30));
    }

    /// <summary>It times out each consumer that holds a message, which shows <see cref="BrokerErrorTests"/> the real error.</summary>
    public sealed class ForeignServer : IAsyncLifetime
    {
        private KitTopology _topology = null!;
        private IConnection _connection = null!;

        public RabbitMqServer Server => _topology.Get<RabbitMqServer>();

        public Topology Topology => _topology.Topology;

        public string Address => $"{Server.ConnectionString[..Server.ConnectionString.LastIndexOf('/')]}"
            + $"?management={new Uri(Server.Instance.Access["managementUrl"]).Port}";

        public async Task InitializeAsync()
        {
            _topology = await KitTopology.StartAsync(new RabbitMqSpec
            {
                User = ForeignUser,
                Password = " top#secret: '€' ",
                VirtualHost = ForeignHost,
                Settings = ["consumer_timeout = 1"],
                Plugins = ["rabbitmq_web_mqtt", "rabbitmq_web_stomp", "rabbitmq_stream", "rabbitmq_prometheus"],
                Adjust = topology => topology with { Instances = [.. topology.Instances.Select(CheckOften)] },
            });
            _connection = await Server.ConnectAsync();
            var channel = await _connection.OpenChannelAsync();
            await channel.DeclareAsync("foreign");
            await channel.SendAsync("foreign");
        }

        public async Task DisposeAsync()
        {
            // xUnit also disposes a fixture that could not start because the server is not installed.
            if (_connection is not null)
            {
                await _connection.DisposeAsync();
            }

            if (_topology is not null)
            {
                await _topology.DisposeAsync();
            }
        }

        public async Task<JsonNode> GetAsync(string path) => JsonNode.Parse(await Server.RequestAsync($"GET {path}?disable_stats=true"))!;

        public async Task<string> DumpAsync() =>
            $"{await Server.RequestAsync("GET definitions")} {string.Join(' ', await Server.GetQueueLengthsAsync())} {_connection.IsOpen}";

        /// <summary>By default, the broker looks for late acknowledgements once a minute.</summary>
        private static InstanceSpec CheckOften(InstanceSpec instance) => instance with
        {
            Environment = plan => [.. instance.Environment(plan), new("ERL_FLAGS", "-rabbit channel_tick_interval 1000")],
        };
    }

    private sealed class Seeded(RabbitMqSpec wanted) : RabbitMqFixture
    {
        protected override RabbitMqSpec Configure(RabbitMqSpec spec) => wanted;

        protected override void ConfigureServices(IServiceCollection services) =>
            services.Configure<TestOptions>(static options => options.VerifyReset = true);

        protected override Task OnStartedAsync(CancellationToken cancellationToken) =>
            Server.UseAsync(channel => channel.SendAsync("orders"));
    }
}
