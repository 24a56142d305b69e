using System.Net;
using System.Net.Sockets;
using Armadillo.Testing.Network;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tests.CallbackServers;

public sealed class CallbackServerTests
{
    [Theory]
    [InlineData("Host=localhost;Port=5432;Password=5432", "Host=127.0.0.1;Port=99;Password=5432")]
    [InlineData("Server=127.0.0.1,5432;User Id=sa", "Server=127.0.0.1,99;User Id=sa")]
    [InlineData("amqp://guest:5432@localhost:5432/5432", "amqp://guest:5432@127.0.0.1:99/5432")]
    [InlineData("host=localhost port=5432 user=a", "host=127.0.0.1 port=99 user=a")]
    [InlineData("localhost:5432,abortConnect=false", "127.0.0.1:99,abortConnect=false")]
    [InlineData("Host=localhost;Password=5432", null)]
    [InlineData("Host=other;Port=5432", null)]
    [InlineData("localhost:54321", null)]
    public void Only_the_address_in_a_connection_string_is_replaced(string text, string? expected) =>
        Assert.Equal(expected, AddressText.Replace(text, new Uri("tcp://localhost:5432"), "127.0.0.1", 99));

    [Fact]
    public async Task A_server_keeps_its_address_when_it_restarts_and_the_next_test_finds_it_running_and_reset()
    {
        var stub = new Stub();
        var client = new ServerSpec("sh", "-c", "echo \"$0\"; sleep 1000", "{stub:connectionString}") { Name = "client" };
        await using var tests = new TestSeries<Servers>(() => new Servers(client, stub.Spec));
        await tests.Fixture.StartAsync();
        var server = tests.Fixture["stub"];
        var connectionString = server.Access["connectionString"];

        await tests.RunAsync(async () =>
        {
            Assert.Equal($"Host=127.0.0.1;Port={server.ClientEndpoint!.Port}", connectionString);
            Assert.Equal("run 1", await AskAsync(server.ClientEndpoint));
            await server.RestartAsync();
            Assert.Equal("run 2", await AskAsync(server.ClientEndpoint));
            Assert.Equal("run 2", await AskAsync(server.PeerEndpoint!));
            await server.StopAsync();
        });

        await tests.RunAsync(async () => Assert.Equal("run 3", await AskAsync(server.ClientEndpoint!)));
        Assert.Equal(connectionString, server.Access["connectionString"]);
        Assert.NotEqual(0, stub.ResetCount);
        Assert.Same(stub, server.GetHandle<Stub>());
        Assert.Equal($"Host=127.0.0.1;Port={server.PeerEndpoint!.Port}", tests.Fixture["client"].Plan.Arguments[^1]);
    }

    [Fact]
    public async Task After_a_test_has_stopped_a_stub_the_next_one_finds_what_the_fixture_gave_it()
    {
        await using var tests = new TestSeries<PreparedServers>(() => new PreparedServers(new Stub().Spec));

        await tests.RunAsync(() => tests.Fixture["stub"].StopAsync());

        await tests.RunAsync(async () => Assert.Equal(tests.Fixture.PreparedRun, await AskAsync(tests.Fixture["stub"].ClientEndpoint!)));
    }

    [Fact]
    public async Task Its_connections_are_disturbed_and_what_it_cannot_do_is_refused_by_name()
    {
        await using var tests = new TestSeries<Servers>(() => new Servers(new Stub().Spec));
        await tests.Fixture.StartAsync();
        var server = tests.Fixture["stub"];

        await tests.RunAsync(async () =>
        {
            await tests.Fixture.Topology.Faults.RefuseConnectionsAsync(server.Connections);

            await Assert.ThrowsAsync<SocketException>(() => AskAsync(server.ClientEndpoint!));
            var kill = await Assert.ThrowsAsync<NotSupportedException>(() => server.KillAsync());
            var suspend = await Assert.ThrowsAsync<NotSupportedException>(() => server.SuspendAsync());
            Assert.Equal("stub cannot be killed, because its StartedServer has no Kill callback.", kill.Message);
            Assert.Equal("stub cannot be suspended, because its StartedServer has no Suspend callback.", suspend.Message);
        });
    }

    [Theory]
    [InlineData(true, "because it tells its clients to connect to its own address")]
    [InlineData(false, "because its connectionString does not contain its host and port")]
    public async Task A_fault_that_clients_would_bypass_fails_with_the_reason(bool advertises, string reason)
    {
        var stub = new Stub
        {
            Change = started => advertises
                ? started with { AdvertisesOwnAddress = true }
                : started with { Values = new Dictionary<string, string> { ["connectionString"] = "Name=stub" } },
        };
        await using var tests = new TestSeries<Servers>(() => new Servers(stub.Spec));
        await tests.Fixture.StartAsync();
        var server = tests.Fixture["stub"];

        await tests.RunAsync(async () =>
        {
            var error = await Assert.ThrowsAsync<InvalidOperationException>(
                () => tests.Fixture.Topology.Faults.DropResponsesAsync(server.Connections));

            Assert.Contains(reason, error.Message, StringComparison.Ordinal);
            Assert.Equal(server.Endpoint, server.ClientEndpoint);
            Assert.Equal("run 1", await AskAsync(server.ClientEndpoint!));
        });
    }

    [Fact]
    public async Task A_failed_start_names_its_server_and_stops_the_others()
    {
        var stub = new Stub();
        var broken = new CallbackServerSpec("broken", _ => throw new IOException("no image"));
        await using var tests = new TestSeries<Servers>(() => new Servers(stub.Spec, broken));

        var error = await Assert.ThrowsAsync<SpecException>(() => tests.Fixture.StartAsync());

        Assert.Contains("The start of 'broken' threw IOException: no image", error.Message, StringComparison.Ordinal);
        Assert.Equal(1, stub.StopCount);
    }

    [Fact]
    [Needs("python3")]
    public async Task Any_server_gets_a_reset_a_forbidden_text_and_a_condition_on_a_named_port()
    {
        var resets = new List<string>();
        var web = new ServerSpec("sh", "-c", "echo PANIC {port}; exec python3 -m http.server --bind 127.0.0.1 {port:admin}")
        {
            Name = "web",
            Readiness = Condition.Http("/", new() { Port = "admin" }),
            Reset = (server, token) => Task.Run(() => resets.Add(server.Name), token),
            Adjust = topology => topology.ReplaceInstances(instance => instance with { ForbiddenLogTexts = ["404"] }),
        };
        await using var tests = new TestSeries<Servers>(() => new Servers(web));

        await tests.RunAsync(() => Assert.Equal(["404"], tests.Fixture["web"].Plan.Spec.ForbiddenLogTexts));

        Assert.Equal(["web"], resets);
        Assert.Equal(["404"], web.ToInstanceSpec().ForbiddenLogTexts);
    }

    [Fact]
    public async Task Verification_says_once_that_it_cannot_check_a_server_that_a_callback_resets()
    {
        await using var tests = new TestSeries<VerifiedServers>(() => new VerifiedServers(new Stub().Spec));

        var first = await tests.RunAsync(() => { });
        var second = await tests.RunAsync(() => { });

        Assert.Contains("stub: Tests:VerifyReset does not check this server", first, StringComparison.Ordinal);
        Assert.Equal("", second);
    }

    private static async Task<string?> AskAsync(Uri endpoint)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(endpoint.Host, endpoint.Port);
        using var reader = new StreamReader(client.GetStream());
        return await reader.ReadLineAsync();
    }

    private sealed class Servers(params ITopologySpec[] servers) : SystemFixture(servers);

    private sealed class PreparedServers(ITopologySpec server) : SystemFixture(server)
    {
        public string? PreparedRun { get; private set; }

        protected override async Task OnStartedAsync(CancellationToken cancellationToken) =>
            PreparedRun = await AskAsync(this["stub"].ClientEndpoint!);
    }

    private sealed class VerifiedServers(ITopologySpec server) : SystemFixture(server)
    {
        protected override void ConfigureServices(IServiceCollection services) =>
            services.Configure<TestOptions>(options => options.VerifyReset = true);
    }

    /// <summary>Listens on another port each time, and tells each client the number of its run.</summary>
    private sealed class Stub
    {
        private int _runCount;

        public int ResetCount { get; private set; }

        public int StopCount { get; private set; }

        public Func<StartedServer, StartedServer> Change { get; init; } = started => started;

        public CallbackServerSpec Spec => new("stub", _ => Task.FromResult(Change(Start())));

        private static async Task ServeAsync(TcpListener listener, int run)
        {
            while (true)
            {
                using var client = await listener.AcceptTcpClientAsync();
                await using var writer = new StreamWriter(client.GetStream());
                await writer.WriteLineAsync($"run {run}");
            }
        }

        private StartedServer Start()
        {
            var listener = new TcpListener(IPAddress.Loopback, 0);
            listener.Start();
            var serving = ServeAsync(listener, ++_runCount);
            var port = ((IPEndPoint)listener.LocalEndpoint).Port;
            return new StartedServer("127.0.0.1", port)
            {
                Values = new Dictionary<string, string> { ["connectionString"] = $"Host=localhost;Port={port}" },
                Handle = this,
                Reset = _ => Task.FromResult(++ResetCount),
                Stop = async _ =>
                {
                    StopCount++;
                    listener.Dispose();
                    await serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                },
            };
        }
    }
}
