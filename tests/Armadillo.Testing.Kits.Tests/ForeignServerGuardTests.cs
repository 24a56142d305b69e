using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Tests.Baselines;
using Armadillo.Testing.WebProgram;

namespace Armadillo.Testing.Kits.Tests;

/// <summary>Each test has a product of its own, whose default port is that of a listener which stands for the developer's server.</summary>
public sealed class ForeignServerGuardTests : IDisposable
{
    /// <summary>The value of <c>Reports:Till</c> in the settings of the application. Nothing listens there.</summary>
    private const int ConfiguredPort = 1;

    private readonly TcpListener _development = new(IPAddress.Loopback, 0);
    private readonly ConcurrentQueue<string> _console = [];

    public ForeignServerGuardTests() => _development.Start();

    private int Port => ((IPEndPoint)_development.LocalEndpoint).Port;

    public void Dispose() => _development.Dispose();

    [Fact]
    public async Task The_default_port_is_refused_to_any_code_while_a_fixture_provides_the_product()
    {
        var tests = Run();
        await using (tests)
        {
            await RunRefusedAsync(tests, () => Task.Run(() => new TcpClient("127.0.0.1", Port).Dispose()));
            await RunRefusedAsync(tests, ConnectAsync);
            await RunRefusedAsync(tests, () =>
            {
                using var separate = ExecutionContext.SuppressFlow();
                return Task.Run(ConnectAsync);
            });
            await tests.RunAsync(() => tests.Fixture["web"].HttpClient.GetStringAsync("/setting/Greeting"));
            Assert.False(_development.Pending());
        }

        await ConnectAsync();
    }

    [Fact]
    public async Task An_allowed_server_is_reached_by_the_test_and_by_the_process_of_an_application()
    {
        await using var tests = Run($"localhost:{Port}", "Reports");

        await tests.RunAsync(async () =>
        {
            await ConnectAsync();
            Assert.Equal("Success", await ConnectApplicationAsync(tests.Fixture, Port));
            Assert.Equal("ConnectionRefused", await ConnectApplicationAsync(tests.Fixture, ConfiguredPort));
        });

        Assert.Empty(_console);
    }

    [Fact]
    public async Task An_existing_server_on_the_default_port_is_not_foreign()
    {
        await using var tests = Run();
        var existing = InstanceSpec.ForExternal("existing", "till", new Uri($"till://localhost:{Port}"));
        await using var other = tests.Create(() => new Till(new Existing(existing)));

        await tests.RunAsync(async () =>
        {
            await other.StartAsync();
            await ConnectAsync();
        });
    }

    [Theory]
    [InlineData(false, "Give the code that connects")]
    [InlineData(true, "set Environment[\"Reports__Till\"] of web")]
    public async Task The_process_of_an_application_ends_before_it_connects(bool isConfigured, string advice)
    {
        var port = isConfigured ? ConfiguredPort : Port;
        await using var till = CreateTill();
        await till.StartAsync();

        await Assert.ThrowsAsync<HttpRequestException>(() => ConnectApplicationAsync(till, port));
        var crash = await Assert.ThrowsAsync<InstanceCrashedException>(
            () => till.Topology.CancelOnCrashAsync(token => Task.Delay(Timeout.Infinite, token)));

        till.Topology.CrashReports.Accept();
        Assert.Contains($"AllowForeignServer(\"127.0.0.1:{port}\")", crash.Message, StringComparison.Ordinal);
        Assert.Contains(advice, crash.Message, StringComparison.Ordinal);
        Assert.False(_development.Pending());
    }

    private static Task<string> ConnectApplicationAsync(Till till, int port) => till["web"].HttpClient.GetStringAsync($"/connect/{port}");

    private async Task ConnectAsync()
    {
        using var client = new TcpClient();
        await client.ConnectAsync("localhost", Port);
    }

    /// <summary>The test catches the refusal, as a driver may.</summary>
    private async Task RunRefusedAsync(TestSeries<Till> tests, Func<Task> connectAsync)
    {
        var (_, problems) = await tests.TryRunAsync(() => Assert.ThrowsAnyAsync<SocketException>(connectAsync), [tests.Fixture]);

        Assert.Contains($"AllowForeignServer(\"127.0.0.1:{Port}\")", Assert.Single(problems).Message, StringComparison.Ordinal);
    }

    private TestSeries<Till> Run(params string[] allowed) =>
        new(() => CreateTill(allowed), new AssemblyRun(static _ => { }) { Warn = _console.Enqueue });

    private Till CreateTill(params string[] allowed)
    {
        var protocol = new TillProtocol(Port);
        var till = new Till(new ApplicationSpec<Settings>("web") { Adjust = web => web with { CreateProtocol = () => protocol } });
        Array.ForEach(allowed, till.AllowForeignServer);
        return till;
    }

    private sealed class Till(ITopologySpec server) : SystemFixture(server);

    private sealed record Existing(InstanceSpec Server) : ITopologySpec
    {
        public TopologySpec ToTopologySpec() => new() { Name = Server.Name, Instances = [Server] };
    }

    private sealed class TillProtocol(int defaultPort) : IWireProtocol
    {
        public ServerAddressing Addressing => new() { ProductName = $"Till {defaultPort}", DefaultPort = defaultPort, Schemes = ["till"] };

        public ProtocolReader CreateReader() => throw new NotSupportedException("No test observes its connections.");
    }
}
