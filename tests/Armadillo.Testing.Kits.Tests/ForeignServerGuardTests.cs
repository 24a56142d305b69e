using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.ForeignServers;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Tests.Baselines;
using Armadillo.Testing.WebProgram;

namespace Armadillo.Testing.Kits.Tests;

/// <summary>Each test has a product of its own, whose default port is that of a listener which stands for the developer's server.</summary>
public sealed class ForeignServerGuardTests : IDisposable
{
    private readonly TcpListener _development = new(IPAddress.Loopback, 0);
    private readonly ConcurrentQueue<string> _console = [];

    public ForeignServerGuardTests()
    {
        _development.Start();
        Port = ((IPEndPoint)_development.LocalEndpoint).Port;
    }

    private int Port { get; set; }

    public void Dispose() => _development.Dispose();

    [Fact]
    public async Task The_default_port_is_refused_to_any_code_while_a_fixture_provides_the_product()
    {
        var tests = Run();
        await using (tests)
        {
            await RunRefusedAsync(tests, () => Task.Run(() => new TcpClient("127.0.0.1", Port).Dispose()));
            await RunRefusedAsync(tests, ConnectAsync);
            await tests.RunAsync(() =>
            {
                using var separate = ExecutionContext.SuppressFlow();
                return Task.Run(() => Assert.ThrowsAnyAsync<SocketException>(ConnectAsync));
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
            Assert.DoesNotContain(ReadRules(tests.Fixture), rule => rule.IsRefusal && rule.Address.Host != ProcessRule.AnyHost);
        });

        Assert.Empty(_console);
    }

    [Fact]
    public async Task A_default_port_without_a_server_fails_no_test_and_ends_no_application()
    {
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        Port = ((IPEndPoint)closed.LocalEndPoint!).Port;
        await using var tests = Run();

        await tests.RunAsync(async () =>
        {
            await Assert.ThrowsAnyAsync<SocketException>(ConnectAsync);
            Assert.Equal("ConnectionRefused", await ConnectApplicationAsync(tests.Fixture, Port));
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

    [Fact]
    public async Task The_process_of_an_application_ends_before_it_connects_and_knows_its_configured_addresses()
    {
        await using var till = CreateTill();
        await till.StartAsync();
        var configured = ReadRules(till).First(rule => rule.Matches(new HostAndPort("127.0.0.1", 1)));
        Assert.Contains("set Environment[\"Reports__Till\"] of web", configured.Refusal, StringComparison.Ordinal);

        await Assert.ThrowsAsync<HttpRequestException>(() => ConnectApplicationAsync(till, Port));
        var crash = await Assert.ThrowsAsync<InstanceCrashedException>(
            () => till.Topology.CancelOnCrashAsync(token => Task.Delay(Timeout.Infinite, token)));

        till.Topology.CrashReports.Accept();
        Assert.Contains($"AllowForeignServer(\"127.0.0.1:{Port}\")", crash.Message, StringComparison.Ordinal);
        Assert.False(_development.Pending());
    }

    private static IEnumerable<ProcessRule> ReadRules(Till till) =>
        File.ReadAllLines(Path.Combine(till["web"].Directories.Root, ProcessRule.FileName)).Select(ProcessRule.Parse);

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
