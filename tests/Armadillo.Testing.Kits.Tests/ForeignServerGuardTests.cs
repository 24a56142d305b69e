using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Applications;
using Armadillo.Testing.ForeignServers;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Tests.Baselines;
using Armadillo.Testing.Topologies;
using Armadillo.Testing.WebProgram;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.UserSecrets;
using Microsoft.Extensions.Hosting;

[assembly: UserSecretsId("armadillo-testing-kits-tests")]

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
            await tests.RunAsync(() => tests.Fixture["web"].HttpClient.GetStringAsync("/setting/Greeting"));
            Assert.False(_development.Pending());
        }

        await ConnectAsync();
    }

    [Fact]
    public async Task Work_without_a_test_fails_one_test_and_explains_the_failures_of_others()
    {
        await using var tests = Run();

        await RunRefusedAsync(tests, ConnectWithoutContextAsync);
        await tests.RunAsync(() => Assert.ThrowsAnyAsync<SocketException>(ConnectWithoutContextAsync));
        var (_, explanations) = await tests.TryRunFailingAsync(ConnectWithoutContextAsync);
        var (_, unrelated) = await tests.TryRunFailingAsync(() => throw new InvalidOperationException("on purpose"));

        Assert.Contains("belongs to no running test", Assert.Single(explanations).Message, StringComparison.Ordinal);
        Assert.Empty(unrelated);
        Assert.False(_development.Pending());

        Task ConnectWithoutContextAsync()
        {
            using var separate = ExecutionContext.SuppressFlow();
            return Task.Run(ConnectAsync);
        }
    }

    [Fact]
    public async Task The_default_Unix_socket_is_refused_unless_it_is_in_the_directory_of_a_topology()
    {
        await using var tests = Run();
        var foreign = Path.Combine(Path.GetTempPath(), $"till.{Port}");
        using var listener = Listen(foreign);

        var (_, problems) = await tests.TryRunAsync(
            () =>
            {
                var own = Path.Combine(tests.Fixture["web"].Directories.Root, $"till.{Port}");
                using var ownListener = Listen(own);
                Connect(own);
                Assert.ThrowsAny<SocketException>(() => Connect(foreign));
                Assert.False(FindRule(own).IsRefusal);
                Assert.True(FindRule(foreign).IsRefusal);
                return Task.CompletedTask;
            },
            [tests.Fixture]);

        Assert.Contains($"AllowForeignServer(\"{foreign}\")", Assert.Single(problems).Message, StringComparison.Ordinal);
        Assert.False(listener.Poll(0, SelectMode.SelectRead));

        ProcessRule FindRule(string path) => ReadRules(tests.Fixture).First(rule => rule.Matches(new HostAndPort(path, Port: null)));

        static Socket Listen(string path)
        {
            var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            socket.Bind(new UnixDomainSocketEndPoint(path));
            socket.Listen();
            return socket;
        }

        static void Connect(string path)
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            socket.Connect(new UnixDomainSocketEndPoint(path));
        }
    }

    [Theory]
    [InlineData("Host=/run/db;Port=7", "/run/db/.s.DB.7", true)]
    [InlineData("Host=/run/db/", "/run/db/.s.DB.7", true)]
    [InlineData("Server=/run/db/db.sock", "/run/db/db.sock", true)]
    [InlineData("Host=/run/db;Port=8", "/run/db/.s.DB.7", false)]
    [InlineData("Host=/run", "/run/docker.sock", false)]
    public void A_configured_path_leads_to_its_socket(string value, string socket, bool leads) =>
        Assert.Equal(leads, new AddressValue(value).Addresses[0].LeadsTo(new HostAndPort(socket, Port: null), defaultPort: null));

    [Fact]
    public async Task An_existing_server_behind_a_proxy_is_reached_only_by_its_kit()
    {
        await using var tests = Run();
        var address = new Uri($"till://localhost:{Port}");
        TopologyPorts.AddExistingServers(new Existing(InstanceSpec.ForExternal("till", "till", address) with { IsBehindProxy = true })
            .ToTopologySpec());

        await RunRefusedAsync(tests, async () =>
        {
            using var ofKit = new TcpClient();
            await KitSockets.ConnectAsync(ofKit, address, CancellationToken.None);
            _development.AcceptSocket().Dispose();
            await ConnectAsync();
        });

        Assert.False(_development.Pending());
    }

    [Fact]
    public async Task The_process_of_an_application_reaches_an_existing_server_only_through_a_link()
    {
        var protocol = new TillProtocol(defaultPort: 7);
        var server = InstanceSpec.ForExternal("existing", "till", new Uri($"till://127.0.0.1:{Port}"));
        var existing = new Existing(server with { CreateProtocol = () => protocol });
        await using var till = new Till(existing, new ApplicationSpec<Settings>("web"));

        await till.StartAsync();

        var link = new HostAndPort("127.0.0.1", till["existing"].PeerEndpoint!.Port);
        Assert.DoesNotContain(ReadRules(till), rule => rule.IsRefusal && rule.Matches(link));
        var direct = ReadRules(till).First(rule => rule.Matches(new HostAndPort("127.0.0.1", Port)));
        Assert.Contains("Give web \"{existing:connectionString}\"", direct.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Any", "till://localhost:1234", true)]
    [InlineData("ConnectionStrings:Till", "localhost:1234", true)]
    [InlineData("Till:Host", "localhost", true)]
    [InlineData("Cache:Configuration", "localhost:1234", true)]
    [InlineData("Cache:CdnHost", "localhost:1234", false)]
    [InlineData("Till:AdminUrl", "http://localhost:1234", false)]
    [InlineData("Any", "localhost:1234", false)]
    public void A_setting_belongs_to_a_product_by_its_value_or_its_key(string key, string value, bool belongs)
    {
        var servers = new Dictionary<string, ServerAddressing> { ["cache"] = new TillProtocol(defaultPort: 7).Addressing };

        var found = Assert.Single(ConfiguredAddress.List([new(key, value, false), new("Till:Port", "1234", false)], servers));

        Assert.Equal((new HostAndPort("localhost", 1234), belongs), (found.Address, found.Product is not null));
    }

    [Fact]
    public async Task An_address_in_the_settings_file_of_any_application_in_the_process_is_refused()
    {
        await using var tests = new TestSeries<Till>(() => CreateTill(defaultPort: 7));

        await RunRefusedAsync(tests, async () =>
        {
            var file = Path.Combine(tests.Fixture["web"].Directories.Temporary, "settings.json");
            await File.WriteAllTextAsync(file, $$"""{ "Reports": "till://localhost:{{Port}}" }""");
            using var host = new HostBuilder().ConfigureAppConfiguration(configuration => configuration.AddJsonFile(file)).Build();
            await ConnectAsync();
        });

        Assert.False(_development.Pending());
    }

    [Fact]
    public void The_settings_of_an_application_include_its_user_secrets_in_development()
    {
        var project = new ApplicationProject(typeof(ForeignServerGuardTests).Assembly);
        var file = new FileInfo(PathHelper.GetSecretsPathFromSecretsId(project.UserSecretsId!));
        file.Directory!.Create();
        try
        {
            File.WriteAllText(file.FullName, """{ "Reports:Till": "till://localhost:2" }""");

            Assert.Contains(List("Development"), setting => setting is { Key: "Reports:Till", Value: "till://localhost:2" });
            Assert.DoesNotContain(List("Production"), setting => setting.Value == "till://localhost:2");
        }
        finally
        {
            file.Directory.Delete(recursive: true);
        }

        IEnumerable<ApplicationSetting> List(string environment) =>
            new ApplicationSettings(project, ["--environment", environment], []).List([]);
    }

    [Fact]
    public async Task Before_a_fixture_starts_its_default_port_is_refused_to_applications_only()
    {
        await using var till = new Till(new Known(new TillProtocol(Port)));

        await Task.Run(async () =>
        {
            using var host = new HostBuilder().Build();
            await Assert.ThrowsAnyAsync<SocketException>(ConnectAsync);
        });

        Assert.False(_development.Pending());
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
            Assert.DoesNotContain(ReadRules(tests.Fixture), rule => rule is { IsRefusal: true, Address.Host: "127.0.0.1" });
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
        await using var till = CreateTill(Port);
        await till.StartAsync();
        var configured = ReadRules(till).First(rule => rule.Matches(new HostAndPort("127.0.0.1", 1)));
        Assert.Contains("set Environment[\"Reports__Till\"] of web", configured.Message, StringComparison.Ordinal);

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
        new(() => CreateTill(Port, allowed), new AssemblyRun(static _ => { }) { Warn = _console.Enqueue });

    private static Till CreateTill(int defaultPort, params string[] allowed)
    {
        var protocol = new TillProtocol(defaultPort);
        var till = new Till(new ApplicationSpec<Settings>("web") { Adjust = web => web with { CreateProtocol = () => protocol } });
        Array.ForEach(allowed, till.AllowForeignServer);
        return till;
    }

    private sealed class Till(params ITopologySpec[] servers) : SystemFixture(servers);

    private sealed record Existing(InstanceSpec Server) : ITopologySpec
    {
        public TopologySpec ToTopologySpec() => new() { Name = Server.Name, Instances = [Server] };
    }

    private sealed record Known(IWireProtocol Protocol) : ITopologySpec
    {
        public TopologySpec ToTopologySpec() => throw new NotSupportedException("It never starts.");

        public IWireProtocol CreateProtocol() => Protocol;
    }

    private sealed class TillProtocol(int defaultPort) : IWireProtocol
    {
        public ServerAddressing Addressing => new()
        {
            ProductName = $"Till {defaultPort}",
            DefaultPort = defaultPort,
            DefaultSockets = [$"till.{defaultPort}"],
            Schemes = ["till"],
        };

        public ProtocolReader CreateReader() => throw new NotSupportedException("No test observes its connections.");
    }
}
