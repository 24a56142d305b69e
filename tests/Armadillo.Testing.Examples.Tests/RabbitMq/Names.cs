using Armadillo.Testing.RabbitMq;
using RabbitMQ.Client;

namespace Examples.RabbitMq.Names;

#region docs/servers/rabbitmq.md
public sealed class Queues : RabbitMqFixture
{
    protected override RabbitMqSpec Configure(RabbitMqSpec spec) => spec with
    {
        User = "shop",
        Password = "secret",
        Plugins = ["rabbitmq_consistent_hash_exchange"],
        DefinitionsFile = "definitions.json",
        Settings = ["consumer_timeout = 60000"],
    };
}
#endregion

public sealed class SettingTests(Queues queues, TestVirtualHost virtualHost) : IClassFixture<Queues>
{
    [Fact]
    public async Task The_server_has_the_user_the_plugin_and_the_definitions()
    {
        var factory = new ConnectionFactory { Uri = new(virtualHost.ConnectionString), UserName = "shop", Password = "secret" };
        await using var connection = await factory.CreateConnectionAsync();
        await using var channel = await connection.CreateChannelAsync();

        // Without the plugin, the server refuses this type.
        await channel.ExchangeDeclareAsync("shards", "x-consistent-hash");
        Assert.Equal(["invoices"], (await queues.Server.GetQueueLengthsAsync()).Keys);
        Assert.Equal(["invoices"], (await virtualHost.GetQueueLengthsAsync()).Keys);
    }
}
