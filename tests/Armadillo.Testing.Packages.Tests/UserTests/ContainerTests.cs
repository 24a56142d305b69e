using System.Net;
using System.Net.Sockets;
using Armadillo.Testing;
using Armadillo.Testing.Containers;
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
