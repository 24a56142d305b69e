using System.Net;
using System.Net.Sockets;
using Armadillo.Testing.Containers.Launch;

namespace Armadillo.Testing.Containers.Tests;

/// <summary>PostgreSQL in a container accepts connections while it still starts.</summary>
public sealed class EarlyConnectionTests
{
    [Theory]
    [InlineData("E\0\0\0\x50SFATAL\0VFATAL\0C57P03\0Mthe database system is starting up\0\0", false)]
    [InlineData("", false)]
    [InlineData("R\0\0\0\x17\0\0\0\nSCRAM-SHA-256\0\0", true)]
    [InlineData("E\0\0\0\x50SFATAL\0VFATAL\0C28000\0Mrole \"postgres\" does not exist\0\0", true)]
    public async Task A_server_is_ready_when_it_takes_clients(string answer, bool isServed)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var client = new TcpClient();
        await client.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        using var connection = await listener.AcceptTcpClientAsync();
        await connection.GetStream().WriteAsync(System.Text.Encoding.Latin1.GetBytes(answer));
        connection.Client.Shutdown(SocketShutdown.Send);

        Assert.Equal(isServed, await EarlyConnection.IsServedAsync(client.Client, 5432, TimeProvider.System, CancellationToken.None));
        Assert.True(await EarlyConnection.IsServedAsync(client.Client, 80, TimeProvider.System, CancellationToken.None));
    }
}
