namespace Armadillo.Testing.Tests.Instances;

[Needs("python3")]
public sealed class ListenerCheckTests : IAsyncLifetime
{
    /// <summary>The kernel lets the socket receive from the loopback device only, whatever its address is.</summary>
    private const string Server = """
        import signal, socket, sys
        listener = socket.socket(socket.AF_INET6 if ':' in sys.argv[1] else socket.AF_INET)
        listener.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, b'lo')
        listener.bind((sys.argv[1], int(sys.argv[2])))
        listener.listen()
        print('ready', flush=True)
        signal.pause()
        """;

    private readonly TestServiceContainer _container = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _container.DisposeAsync();

    [Fact]
    public async Task A_server_whose_child_listens_on_all_interfaces_fails_its_start()
    {
        var spec = new ServerSpec("sh", "-c", "python3 -c \"$0\" 0.0.0.0 {port}; exit", Server) { Name = "open" };

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => _container.Starter.StartAsync(spec));

        Assert.Matches(@"'open'.*listens on 0\.0\.0\.0:\d+, where other machines .*\{listen\}.*ListenAddress", failure.Message);
    }

    [Fact]
    public async Task A_server_may_ask_for_all_interfaces_while_the_others_of_its_system_stay_on_loopback()
    {
        var server = new ServerSpec("python3", "-c", Server, "{listen}", "{port}") { Readiness = Condition.LogLine("ready") };
        var system = new SystemSpec(
            server with { Name = "open", ListenAddress = "0.0.0.0" },
            server with { Name = "whole", Adjust = topology => topology with { ListenAddress = "0.0.0.0" } },
            server with { Name = "closed" },
            server with { Name = "mapped", Arguments = ["-c", Server, "::ffff:127.0.0.2", "{port}"] });

        await using var topology = await _container.Starter.StartAsync(system.ToTopologySpec() with { AllowLinkFaults = true });

        Assert.Equal(["0.0.0.0", "0.0.0.0", "127.0.0.1"], topology.Instances.Take(3).Select(instance => instance.Plan.Arguments[2]));
    }
}
