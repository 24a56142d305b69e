using System.Net;
using System.Net.Sockets;
using Armadillo.Testing;
using Armadillo.Testing.Containers;
using Armadillo.Testing.Testcontainers;
using DotNet.Testcontainers.Builders;
using Xunit;

public sealed class Cache() : ContainerFixture("armadillo-tests/redis:7", port: 6379);

public sealed class CacheTests(Cache cache) : IClassFixture<Cache>
{
    [Fact]
    public async Task The_server_in_the_container_responds()
    {
        using var client = new TcpClient();
        await client.ConnectAsync(IPEndPoint.Parse(cache.Address));
        await client.GetStream().WriteAsync("PING\r\n"u8.ToArray());

        Assert.Equal("+PONG", await new StreamReader(client.GetStream()).ReadLineAsync());
    }
}

public sealed class Modules() : SystemFixture(
    new ContainerBuilder("redis:7").WithNetwork(new NetworkBuilder().Build()).WithPortBinding(6379, true).Build().AsServer("cache"));

public sealed class ModuleTests(Modules modules) : IClassFixture<Modules>
{
    [Fact]
    public Task The_log_of_a_container_of_Testcontainers_is_read() =>
        modules.Topology.WaitAsync(Condition.LogLine("Ready to accept"), modules["cache"], TimeSpan.FromMinutes(1));
}
