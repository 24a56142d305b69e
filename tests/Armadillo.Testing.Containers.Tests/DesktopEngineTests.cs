using Armadillo.Testing.Containers.Engines;
using Armadillo.Testing.Containers.Images;
using Armadillo.Testing.Containers.Launch;
using Armadillo.Testing.Events;
using Armadillo.Testing.TestBeds;
using Docker.DotNet.Models;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Containers.Tests;

/// <summary>What engines in a virtual machine do differently. Armadillo.Testing.Desktop.Tests runs the kits on one.</summary>
public sealed class DesktopEngineTests : ContainerTest
{
    private static readonly ContainerSpec _shared = new(RedisImage) { Network = ContainerNetwork.SharedNamespace };

    private static readonly ProcessLaunch _launch = new()
    {
        Name = "cache",
        FileName = "",
        WorkingDirectory = "",
        Environment = new Dictionary<string, string>(),
        StandardOutputPath = "",
        StandardErrorPath = "",
        Container = new()
        {
            Spec = _shared,
            Ports = [new(20000, 6379)],
            SharedDirectory = null,
            WorkingDirectory = null,
            PeersByPort = new Dictionary<int, PeerInstance>(),
        },
    };

    [Fact]
    public async Task A_port_that_is_reported_late_is_waited_for()
    {
        var responses = new Queue<ContainerInspectResponse>([Describe(), Describe("0"), Describe("50123")]);

        var ports = await PublishedPorts.WaitAsync(() => Task.FromResult(responses.Dequeue()), _launch, TimeProvider.System);

        Assert.Equal([(20000, 50123)], ports);
    }

    [Fact]
    public async Task A_container_that_has_exited_has_no_ports_to_wait_for()
    {
        var exited = Describe();
        exited.State!.Running = false;

        Assert.Empty(await PublishedPorts.WaitAsync(() => Task.FromResult(exited), _launch, TimeProvider.System));
    }

    [Theory]
    [InlineData("Rancher Desktop WSL Distribution", true)]
    [InlineData("Docker Desktop", true)]
    [InlineData("SUSE Linux Enterprise Desktop 15 SP6", false)]
    public void The_system_of_an_engine_shows_a_desktop_product(string system, bool isDesktop) =>
        Assert.Equal(isDesktop, EngineConnection.IsDesktopSystem(system));

    [Theory]
    [InlineData("no matching manifest for linux/arm64/v8 in the manifest list entries", false, "docker pull --platform linux/amd64 gis")]
    [InlineData("no matching manifest for windows/amd64 10.0.20348 in the manifest list entries", true, "Switch it to Linux containers")]
    public void An_image_for_another_platform_gets_its_own_advice(string reason, bool runsWindowsContainers, string advice) =>
        Assert.Contains(advice, ImageStore.AdviseOnPlatform(reason, "gis", runsWindowsContainers), StringComparison.Ordinal);

    [Fact]
    [Needs("container-engine")]
    public async Task Containers_take_the_memory_of_the_engine_only_if_that_is_another_machine()
    {
        using var port = EnginePort.Open();
        await using var remote = new ServiceCollection()
            .AddArmadillo(options => options.Containers.Engine = $"tcp://127.0.0.1:{port.Port}").BuildServiceProvider();
        var spec = new SystemSpec(Shell("true"), new ServerSpec("true")).ToTopologySpec();
        using var client = Engine.Connect();

        var onRemote = await ResourceNeeds.EstimateAsync(remote, spec, memoryPerInstance: 100);
        var onLocal = await ResourceNeeds.EstimateAsync(Services, spec, memoryPerInstance: 100);

        Assert.Equal((100, 100, true), (onRemote.HostMemory, onRemote.EngineMemory, onRemote.HasNetwork));
        Assert.Equal((await client.System.GetSystemInfoAsync()).MemTotal, onRemote.Engine!.Memory);
        Assert.Equal((200, 0, false), (onLocal.HostMemory, onLocal.EngineMemory, onLocal.HasNetwork));
    }

    [Fact]
    [Needs("container-engine")]
    public async Task A_container_gets_the_direct_port_of_another_while_a_process_keeps_its_link()
    {
        var store = new ServerSpec("redis-server", "--port", "{port}", "--protected-mode", "no") { Name = "store", Container = _shared };
        var client = new ServerSpec("sh", "-c", "redis-cli -p {store:port} PING; exec sleep 600") { Readiness = Condition.LogLine("PONG") };
        var spec = new SystemSpec(store, client with { Name = "inside", Container = _shared }, client with { Name = "outside" });

        var observed = spec.ToTopologySpec() with { AllowLinkFaults = true, ObservesConnections = true };
        await using var topology = await Starter.StartAsync(observed);

        var link = topology["store"].Plan.Allocation.PeerPort;
        Assert.Contains($"-p {link} ", topology["outside"].Plan.CommandLine, StringComparison.Ordinal);
        var skip = await Assert.ThrowsAsync<TestSkippedException>(() => topology.Faults.BlockAsync(topology["store"]));
        Assert.Contains("would miss the connections from inside to store", skip.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Needs("container-engine")]
    public async Task A_container_whose_spec_asks_for_the_direct_port_skips_a_recording()
    {
        var store = new ServerSpec("redis-server", "--port", "{port}", "--protected-mode", "no") { Name = "store", Container = _shared };
        var side = new ServerSpec("sh") { Name = "side", Container = _shared, Readiness = Condition.Launched };
        var spec = new SystemSpec(store, side).ToTopologySpec().ReplaceInstancesInRole("side", instance => instance with
        {
            Ports = [],
            Arguments = plan => ["-c", $"echo {plan.Instances[0].Port}; exec sleep 600"],
        });
        await using var topology = await Starter.StartAsync(spec with { AllowLinkFaults = true, ObservesConnections = true });

        var skip = await Assert.ThrowsAsync<TestSkippedException>(() => topology.RecordRequestsAsync(() => Task.CompletedTask));

        Assert.StartsWith("A recording would miss the requests to store from side", skip.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Needs("container-engine")]
    public async Task A_container_that_needs_a_process_fails_with_the_cause_and_one_that_does_not_starts()
    {
        var store = new ServerSpec("redis-server", "--bind", "{listen}", "--port", "{port}") { Name = "store" };
        var client = new ServerSpec("redis-cli", "-h", "{store:host}", "-p", "{store:port}", "PING") { Container = _shared };
        var idle = new ServerSpec("sh", "-c", "echo {store:host}; exec sleep 600") { Name = "idle", Container = _shared };
        var needs = new SystemSpec(store, client with { Readiness = Condition.LogLine("PONG") });

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => Starter.StartAsync(needs));
        await using var topology = await Starter.StartAsync(new SystemSpec(store, idle with { Readiness = Condition.LogLine("127") }));

        const string Cause = "cannot reach the process 'store' at {store:host}";
        Assert.Contains(Cause, failure.Message, StringComparison.Ordinal);
        Assert.Contains(topology.Events.Events.OfType<Note>(), note => note.Text.Contains(Cause, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Needs("container-engine")]
    public async Task Faults_of_servers_that_advertise_their_direct_ports_to_drivers_skip_the_test(bool redirectsToLeader)
    {
        var member = new ServerSpec("redis-server", "--port", "{port}") { Container = _shared }.ToInstanceSpec();
        member = redirectsToLeader
            ? member with { AllowsClientLink = true, Leader = Condition.Tcp() }
            : member with { Access = plan => [new("members", string.Join(',', plan.Instances.Select(other => other.PeerPort)))] };
        var spec = new TopologySpec { Name = "set", Instances = [member with { Name = "a" }, member with { Name = "b" }] };
        await using var topology = await Starter.StartAsync(spec with { AllowLinkFaults = true });

        var skip = await Assert.ThrowsAsync<TestSkippedException>(() => topology.Faults.BlockAsync(topology["a"].Connections.FromTests()));

        Assert.Contains("from drivers to a", skip.Message, StringComparison.Ordinal);
        Assert.Equal(topology["a"].Endpoint, topology["a"].PeerEndpoint);
    }

    /// <summary>Linux allows no process more than 2^30 files, so every engine refuses the second limit.</summary>
    [Theory]
    [InlineData(2345, "^limit 2345$")]
    [InlineData(1L << 31, "^limit [0-9]+$")]
    [Needs("container-engine")]
    public async Task A_preferred_limit_of_open_files_applies_unless_the_engine_refuses_it(long limit, string line)
    {
        var spec = Shell("echo limit $(ulimit -n); exec sleep 600") with
        {
            Container = new(RedisImage) { PreferredOpenFiles = limit },
            Readiness = Condition.LogLine("^limit"),
        };

        await using var topology = await Starter.StartAsync(spec);

        Assert.Matches(line, topology.Instances[0].Log.Tail(1)[0].Text);
    }

    private static ContainerInspectResponse Describe(params string[] hostPorts) => new()
    {
        State = new() { Running = true },
        HostConfig = new() { PortBindings = new Dictionary<string, IList<PortBinding>> { ["6379/tcp"] = [new()] } },
        NetworkSettings = new()
        {
            Ports = new Dictionary<string, IList<PortBinding>>
            {
                ["6379/tcp"] = [.. hostPorts.Select(port => new PortBinding { HostPort = port })],
            },
        },
    };
}
