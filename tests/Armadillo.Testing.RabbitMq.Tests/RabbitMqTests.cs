using System.Net;
using System.Net.NetworkInformation;
using System.Text;
using System.Text.Json.Nodes;
using Armadillo.Testing.RabbitMq.Protocol;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Armadillo.Testing.RabbitMq.Tests;

[ObserveConnections]
public sealed class Queues : TopologyFixture<RabbitMqSpec>
{
    /// <summary>Applications often expect a user of their own. The start does not depend on the log.</summary>
    protected override RabbitMqSpec Configure(RabbitMqSpec spec) => spec with
    {
        Settings = ["default_user = shop", "default_pass=top/secret", "default_vhost = orders", "log.console.level = error"],
    };

    protected override async Task OnStartedAsync(CancellationToken cancellationToken)
    {
        await using var connection = await GetServer<RabbitMqServer>().ConnectAsync();
        await using var channel = await connection.OpenChannelAsync();
        await channel.DeclareAsync("orders");
        await GetServer<RabbitMqServer>()
            .RequestAsync("PUT permissions/orders/shop {'configure':'^(?!forbidden)','write':'.*','read':'.*'}");
    }
}

/// <summary>Two brokers for several classes, because a start takes seconds.</summary>
[CollectionDefinition(nameof(Queues))]
public sealed class SharedQueues : ICollectionFixture<Queues>, ICollectionFixture<ExistingRabbitMqTests.ForeignServer>;

/// <summary>Tests that ask only for a virtual host of their own run in parallel.</summary>
[Collection(nameof(Queues))]
public sealed class RabbitMqTests(TestVirtualHost virtualHost)
{
    [Theory]
    [InlineData("one")]
    [InlineData("two")]
    public async Task Each_test_has_its_own_copy_of_the_queues_of_the_fixture(string text)
    {
        await using var connection = await new ConnectionFactory { Uri = new Uri(virtualHost.ConnectionString) }.CreateConnectionAsync();
        await using var channel = await connection.CreateChannelAsync(new CreateChannelOptions(publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: true));

        await channel.BasicPublishAsync("", "orders", Encoding.UTF8.GetBytes(text));

        Assert.Equal(1, (await virtualHost.GetQueueLengthsAsync())["orders"]);
        Assert.Equal(text, Encoding.UTF8.GetString((await channel.BasicGetAsync("orders", autoAck: true))!.Body.Span));
    }

    [Fact]
    public async Task The_user_has_the_same_permissions_as_in_the_virtual_host_of_the_fixture()
    {
        await using var connection = await new ConnectionFactory { Uri = new Uri(virtualHost.ConnectionString) }.CreateConnectionAsync();
        await using var channel = await connection.OpenChannelAsync();

        var refusal = await Assert.ThrowsAsync<OperationInterruptedException>(() => channel.DeclareAsync("forbidden"));

        Assert.Equal(Constants.AccessRefused, refusal.ShutdownReason!.ReplyCode);
    }
}

/// <summary>The user, password and virtual host of the settings are those of the server.</summary>
[Collection(nameof(Queues))]
public sealed class RabbitMqUserTests(RabbitMqServer server)
{
    [Fact]
    public async Task Its_default_user_and_virtual_host_can_be_set()
    {
        await using var connection = await new ConnectionFactory { Uri = new Uri(server.ConnectionString) }.CreateConnectionAsync();

        Assert.Equal(("shop", "top/secret"), (server.Instance.Access["user"], server.Instance.Access["password"]));
        Assert.EndsWith("/orders", server.ConnectionString, StringComparison.Ordinal);
        Assert.Equal([new("orders", 0)], await server.GetQueueLengthsAsync());
    }

    [Theory]
    [InlineData("parameters", "'component': 'shovel', 'name': 'mover', 'value': {}", "'mover' among the parameters.*shovel")]
    [InlineData("exchanges", "'name': 'events', 'type': 'TOPIC', 'durable': true", "'events' among the exchanges.*unknown exchange type")]
    [InlineData("bindings", "'source': 'amq.topic', 'destination': 'typo', 'destination_type': 'queue', 'routing_key': ''", "'typo'")]
    [InlineData("queues", "'name': 'amq.retry', 'durable': true", "'amq.retry'.*reserved")]
    public async Task An_item_of_the_definitions_that_the_server_does_not_import_is_named(string section, string item, string message)
    {
        var definitions = JsonNode.Parse($"{{ '{section}': [{{ 'vhost': 'orders', {item} }}] }}".Replace('\'', '"'))!.AsObject();

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(
            () => DefinitionImport.RunAsync(server.Api, definitions, CancellationToken.None));

        Assert.Matches(message, failure.Message);
    }

    [Fact]
    public async Task A_client_needs_the_password()
    {
        var address = new UriBuilder(server.ConnectionString) { Password = "guest" }.Uri;
        var factory = new ConnectionFactory { Uri = address };

        var refusal = await Assert.ThrowsAsync<BrokerUnreachableException>(() => factory.CreateConnectionAsync());

        Assert.IsType<AuthenticationFailureException>(refusal.InnerException);
    }
}

[Collection(nameof(Queues))]
public sealed class RabbitMqPluginTests(ExistingRabbitMqTests.ForeignServer withPlugins)
{
    [Fact]
    public void Each_plugin_listens_on_a_port_of_its_own()
    {
        var listeners = IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners();

        Assert.All(["mqtt", "web-mqtt", "stomp", "web-stomp", "stream", "prometheus"], name =>
            Assert.Contains(new IPEndPoint(IPAddress.Loopback, withPlugins.Server.Instance.Plan.Allocation.GetPort(name)), listeners));
    }
}
