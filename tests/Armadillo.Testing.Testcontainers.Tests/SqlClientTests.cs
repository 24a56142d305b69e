using System.Net;
using System.Net.Sockets;
using Microsoft.Data.SqlClient;

namespace Armadillo.Testing.Testcontainers.Tests;

/// <summary>
/// Checks without a server that SqlClient works in this project. The workflow requires a passed test of <see cref="SqlServerRecipeTests"/>,
/// so this one must not be in that class.
/// </summary>
public sealed class SqlClientTests
{
    private const byte PreLoginPacket = 0x12;

    [Fact]
    public async Task The_client_of_the_recipe_reaches_a_listener()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;
        await using var connection = new SqlConnection(
            $"Server=127.0.0.1,{port};Database=shop;User Id=sa;Password=unused;TrustServerCertificate=True;{SqlServer.ClientOptions}");

        var accepting = listener.AcceptTcpClientAsync();
        var opening = connection.OpenAsync();

        // Throws the client's own error if it gives up before it connects.
        await await Task.WhenAny(accepting, opening);
        var packetType = new byte[1];
        using (var client = await accepting)
        {
            await client.GetStream().ReadExactlyAsync(packetType);
        }

        Assert.Equal(PreLoginPacket, packetType[0]);
        await Assert.ThrowsAsync<SqlException>(() => opening);
    }
}
