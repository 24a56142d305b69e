using Armadillo.Testing.Redis;
using StackExchange.Redis;

namespace Examples.Redis.FirstStep;

public sealed class RedisContainer : RedisFixture
{
    public override bool TestsShareData => true;
}

public sealed class ContainerTests
{
    [Fact]
    public async Task Flushing_one_instance_leaves_the_keys_of_another()
    {
        await using var kept = new RedisContainer();
        await using var flushed = new RedisContainer();
        await Task.WhenAll(kept.StartAsync(), flushed.StartAsync());
        await using var keptClient = await ConnectionMultiplexer.ConnectAsync(kept.ConnectionString);
        await using var flushedClient = await ConnectionMultiplexer.ConnectAsync($"{flushed.ConnectionString},allowAdmin=true");
        await keptClient.GetDatabase().StringIncrementAsync("visits");

        await flushedClient.GetDatabase().ExecuteAsync("FLUSHALL");

        Assert.Equal(2, await keptClient.GetDatabase().StringIncrementAsync("visits"));
    }
}
