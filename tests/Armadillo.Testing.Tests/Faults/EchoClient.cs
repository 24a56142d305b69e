using System.Net.Sockets;
using System.Text;
using Armadillo.Testing.Tests.Processes;

namespace Armadillo.Testing.Tests.Faults;

/// <summary>A connection of the test process to a server that sends back what it gets.</summary>
internal sealed class EchoClient : IDisposable
{
    private readonly TcpClient _client = new(AddressFamily.InterNetwork);

    public static ServerSpec Server { get; } = new(Workbench.MisbehaverPath, "--echo", "{port}")
    {
        Name = "echo",
        Readiness = Condition.LogLine("listening"),
        Stop = new StopSpec { IsSignalExitClean = true },
    };

    public static async Task<EchoClient> ConnectAsync(Uri? endpoint)
    {
        var client = new EchoClient();
        await client._client.ConnectAsync(endpoint!.Host, endpoint.Port, Workbench.TimeoutToken);
        return client;
    }

    /// <summary>Connects as the code under test does, and returns when the server has the connection.</summary>
    public static async Task<EchoClient> ConnectAsync(Instance server)
    {
        var client = await ConnectAsync(server.ClientEndpoint);
        Assert.True(await client.WorksAsync());
        return client;
    }

    /// <summary>Returns whether a new connection gets a response; false when it is refused or reset.</summary>
    public static async Task<bool> WorksAsync(Uri? endpoint)
    {
        try
        {
            using var client = await ConnectAsync(endpoint);
            return await client.WorksAsync();
        }
        catch (SocketException)
        {
            return false;
        }
    }

    public async Task SendAsync(string text) => await _client.Client.SendAsync(Encoding.ASCII.GetBytes(text), Workbench.TimeoutToken);

    /// <summary>Returns whether a request gets its response; false when the connection ends.</summary>
    public async Task<bool> WorksAsync()
    {
        try
        {
            await SendAsync("x");
            return await _client.Client.ReceiveAsync(new byte[1], Workbench.TimeoutToken) == 1;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    public void Dispose() => _client.Dispose();
}
