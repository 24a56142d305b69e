using Armadillo.Testing;
using Armadillo.Testing.RabbitMq;
using Microsoft.Extensions.DependencyInjection;
using RabbitMQ.Client;

namespace Examples.RabbitMq.WithoutFramework;

public sealed class StartTests
{
    [Fact]
    public async Task The_connection_string_reaches_the_server()
    {
        await using var services = new ServiceCollection().AddArmadillo().BuildServiceProvider();
        await using var topology = await services.GetRequiredService<ITopologyStarter>().StartAsync(new RabbitMqSpec());

        var factory = new ConnectionFactory { Uri = new(topology["rabbitmq"].Access["connectionString"]) };
        await using var connection = await factory.CreateConnectionAsync();
        Assert.True(connection.IsOpen);
    }
}
