using System.Net;
using System.Net.Sockets;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.Processes;

/// <summary>Compares the measured bytes with what a client has exchanged with a real server.</summary>
[Needs("node")]
public sealed class NetworkUsageTests
{
    private const int RequestLength = 70_000;
    private const int ResponseLength = 300_000;

    /// <summary>Responds to each complete request, keeps its end of a connection open, and closes all of them on SIGUSR2.</summary>
    private static readonly string Script = $$"""
        const sockets = [];
        const server = require('net').createServer({ allowHalfOpen: true }, socket => {
            sockets.push(socket);
            socket.on('data', () => socket.bytesRead % {{RequestLength}} || socket.write(Buffer.alloc({{ResponseLength}})));
            socket.on('end', () => console.log('ended'));
            socket.on('close', () => console.log('closed'));
            socket.on('error', () => {});
        });
        process.on('SIGUSR2', () => sockets.forEach(socket => socket.destroy()));
        server.listen(0, '127.0.0.1', () => console.log('port ' + server.address().port));
        """;

    [Fact]
    public async Task Each_instance_counts_only_its_own_bytes()
    {
        await using var container = new TestServiceContainer();
        await using var topology = await container.Starter.StartAsync(Topology(Server("busy"), Server("idle")));
        using var first = await ExchangeAsync(topology["busy"]);
        var before = (await topology["busy"].MeasureAsync())!;
        using var second = await ExchangeAsync(topology["busy"]);
        await ExchangeAsync(first);

        var after = (await topology["busy"].MeasureAsync())!;

        AssertExchanges(1, before);
        AssertExchanges(3, after);
        AssertExchanges(2, after.Subtract(before));
        AssertExchanges(0, await topology["idle"].MeasureAsync());
    }

    [Fact]
    public async Task The_connections_of_descendants_count()
    {
        await using var container = new TestServiceContainer();
        await using var topology = await container.Starter.StartAsync(Topology(Server("server", $"node -e \"{Script}\" & wait")));
        using var client = await ExchangeAsync(topology["server"]);

        AssertExchanges(1, await topology["server"].MeasureAsync());
    }

    [Fact]
    public async Task A_closed_connection_counts_as_it_was_last_measured_until_a_restart()
    {
        await using var container = new TestServiceContainer();
        await using var topology = await container.Starter.StartAsync(Topology(Server("server")));
        var server = topology["server"];
        using var client = await ExchangeAsync(server);
        client.Client.Shutdown(SocketShutdown.Send);
        await topology.WaitAsync(Condition.LogLine("^ended$"), server, TimeSpan.FromMinutes(1));
        AssertExchanges(1, await server.MeasureAsync());

        await server.SignalAsync(new ProcessSignal(12));
        await topology.WaitAsync(Condition.LogLine("^closed$"), server, TimeSpan.FromMinutes(1));
        AssertExchanges(1, await server.MeasureAsync());

        await server.RestartAsync();
        AssertExchanges(0, await server.MeasureAsync());
    }

    [Fact]
    public async Task More_connections_than_fit_in_one_response_of_the_kernel_are_counted()
    {
        await using var container = new TestServiceContainer();
        await using var topology = await container.Starter.StartAsync(Topology(Server("server")));
        var clients = new List<TcpClient>();
        try
        {
            while (clients.Count < 100)
            {
                clients.Add(await ExchangeAsync(topology["server"]));
            }

            AssertExchanges(100, await topology["server"].MeasureAsync());
        }
        finally
        {
            clients.ForEach(client => client.Dispose());
        }
    }

    [Fact]
    public async Task The_periodic_measurement_does_not_count_bytes()
    {
        await using var container = new TestServiceContainer();
        await using var topology = await container.Starter.StartAsync(Topology(Server("server")));

        var usage = (await topology["server"].MeasureAsync(withSockets: false, CancellationToken.None))!;

        Assert.Null(usage.BytesSent);
        Assert.Null(usage.BytesReceived);
    }

    private static InstanceSpec Server(string name, string? command = null) =>
        Shell(name, command ?? $"exec node -e \"{Script}\"") with { Readiness = Condition.LogLine("^port ") };

    private static async Task<TcpClient> ExchangeAsync(Instance server)
    {
        var port = server.Log.ReadSinceLaunch().Single(line => line.Text.StartsWith("port ", StringComparison.Ordinal)).Text[5..];
        var client = new TcpClient();
        await client.ConnectAsync(IPEndPoint.Parse($"127.0.0.1:{port}"));
        await ExchangeAsync(client);
        return client;
    }

    private static async Task ExchangeAsync(TcpClient client)
    {
        await client.GetStream().WriteAsync(new byte[RequestLength]);
        await client.GetStream().ReadExactlyAsync(new byte[ResponseLength]);
    }

    private static void AssertExchanges(long count, ProcessUsage? usage) =>
        Assert.Equal((count * ResponseLength, count * RequestLength), (usage?.BytesSent, usage?.BytesReceived));
}
