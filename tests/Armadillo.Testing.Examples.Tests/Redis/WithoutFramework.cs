using Armadillo.Testing;
using Armadillo.Testing.Redis;
using Microsoft.Extensions.DependencyInjection;
using StackExchange.Redis;

namespace Examples.Redis.WithoutFramework;

public sealed class StartTests
{
    [Fact]
    public async Task The_connection_string_reaches_the_server()
    {
        #region docs/start/concepts.md
        await using var services = new ServiceCollection().AddArmadillo().BuildServiceProvider();
        await using var topology = await services.GetRequiredService<ITopologyStarter>().StartAsync(new RedisSpec());
        Console.WriteLine(topology["redis"].Access["connectionString"]);
        #endregion

        await using var client = await ConnectionMultiplexer.ConnectAsync(topology["redis"].Access["connectionString"]);
        Assert.Equal(1, await client.GetDatabase().StringIncrementAsync("visits"));
    }
}
