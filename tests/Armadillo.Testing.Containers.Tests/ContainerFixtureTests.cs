namespace Armadillo.Testing.Containers.Tests;

public sealed class Redis() : ContainerFixture("armadillo-tests/redis:7", port: 6379);

public sealed class ContainerFixtureTests : ContainerTest
{
    [Fact]
    [Needs("container-engine")]
    public async Task A_one_line_fixture_runs_a_server_from_an_image()
    {
        await using var redis = new Redis();
        await redis.StartAsync();

        Assert.Equal("+PONG", await AskRedisAsync(redis.Address, "PING"));
        Assert.Equal("redis", redis.Server.Name);
    }

    [Fact]
    [Needs("container-engine")]
    public async Task A_server_with_a_port_placeholder_runs_on_the_host_network()
    {
        await using var redis = await Starter.StartAsync(new ServerSpec
        {
            Container = new(RedisImage),
            Arguments = ["--port", "{port}", "--bind", "127.0.0.1", "--dir", "{data}"],
        });

        Assert.Equal("+PONG", await AskRedisAsync(redis.Instances[0].Address, "PING"));
        var stop = await redis.StopAsync();
        Assert.True(stop.IsClean, string.Join("; ", stop.Instances));
    }
}
