using System.Net;
using System.Net.Sockets;
using Armadillo.Testing.Network;
using Armadillo.Testing.Processes;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Containers.Tests;

/// <summary>Which containers and processes can reach each other.</summary>
public sealed class NetworkTests : ContainerTest
{
    [Fact]
    [Needs("container-engine")]
    public async Task Containers_on_the_topologys_network_reach_each_other_by_name()
    {
        var redis = new ServerSpec { Name = "store", Container = new(RedisImage, port: 6379) }.ToInstanceSpec();
        var client = new ServerSpec { Name = "client", Container = new(RedisImage) { Network = ContainerNetwork.Topology }, Program = "redis-cli", Arguments = ["-h", "store", "ping"] };

        await using var topology = await Starter.StartAsync(new TopologySpec
        {
            Name = "names",
            Instances = [redis, client.ToInstanceSpec() with { DependsOn = [Dependency.OnInstance("store")], RunsToCompletion = true }],
        });

        Assert.Equal("PONG", Assert.Single(topology["client"].Log.Tail(10)).Text);
    }

    [Fact]
    [Needs("container-engine")]
    public async Task A_server_that_first_listens_for_its_own_container_is_not_ready_yet()
    {
        await using var topology = await Starter.StartAsync(new ServerSpec
        {
            Container = new(RedisImage, port: 6379),
            Program = "sh",
            Arguments = ["-c", "redis-server --bind 127.0.0.1 & sleep 1; kill $!; wait $!; exec redis-server --protected-mode no"],
        });

        Assert.Equal("+PONG", await AskRedisAsync(topology.Instances[0].Address, "PING"));
    }

    [Fact]
    [Needs("container-engine")]
    public async Task A_process_and_a_container_on_the_hosts_network_reach_each_other()
    {
        var redis = new ServerSpec { Name = "store", Container = new(RedisImage), Arguments = ["--port", "{port}", "--bind", "127.0.0.1"] }.ToInstanceSpec();
        var client = new InstanceSpec
        {
            Name = "client",
            Role = "client",
            Program = "sh",
            Ports = [],
            Arguments = context => ["-c", $"exec 3<>/dev/tcp/127.0.0.1/{context.Instances[0].Port}; printf 'PING\\r\\n' >&3; read -r answer <&3; echo \"$answer\""],
            DependsOn = [Dependency.OnInstance("store")],
            RunsToCompletion = true,
        };

        await using var topology = await Starter.StartAsync(new TopologySpec { Name = "mixed", Instances = [redis, client with { Program = "bash" }] });

        Assert.Equal("+PONG", Assert.Single(topology["client"].Log.Tail(10)).Text.TrimEnd());
    }

    [Fact]
    [Needs("container-engine")]
    public async Task A_container_on_its_own_network_cannot_be_given_a_loopback_address()
    {
        var redis = new ServerSpec { Name = "store", Container = new(RedisImage), Arguments = ["--port", "{port}", "--bind", "127.0.0.1"] }.ToInstanceSpec();
        var client = new ServerSpec { Name = "client", Container = new(RedisImage) { Network = ContainerNetwork.Topology }, Program = "sleep" }.ToInstanceSpec();

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => Starter.StartAsync(new TopologySpec
        {
            Name = "unreachable",
            Instances = [redis, client with { Arguments = context => [$"redis://127.0.0.1:{context.Instances[0].Port}"], DependsOn = [Dependency.OnInstance("store")] }],
        }));

        Assert.Contains("Cannot start 'client': it is configured to reach 'store' at 127.0.0.1:", failure.Message, StringComparison.Ordinal);
        Assert.Contains("ContainerNetwork.Host", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Needs("container-engine")]
    public async Task The_link_between_two_containers_can_be_cut_and_healed()
    {
        var store = new ServerSpec { Name = "store", Container = new(RedisImage), Arguments = ["--port", "{port}", "--bind", "127.0.0.1"] }.ToInstanceSpec();
        var replica = store with
        {
            Name = "replica",
            Arguments = context => ["--port", $"{context.Self.Port}", "--bind", "127.0.0.1", "--replicaof", "127.0.0.1", $"{context.Instances[0].PeerPort}"],
            DependsOn = [Dependency.OnInstance("store")],
            Readiness = Condition.LogLine("Finished with success"),
        };
        await using var topology = await Starter.StartAsync(new TopologySpec { Name = "links", Instances = [store, replica], AllowLinkFaults = true });

        await using (await topology.Faults.PartitionAsync([topology["store"]], [topology["replica"]]))
        {
            Assert.Equal("+OK", await AskRedisAsync(topology["store"].Address, "SET animal armadillo"));

            // The link holds all data until it is healed, so the replica cannot have the value yet.
            Assert.Equal("$-1", await AskRedisAsync(topology["replica"].Address, "GET animal"));
        }

        await topology.WaitAsync(
            Condition.When("the replica has it", async (_, _) => (await AskRedisAsync(topology["replica"].Address, "GET animal") == "$9", "not yet")), TimeSpan.FromMinutes(2));
    }

    [Fact]
    [Needs("container-engine")]
    public async Task The_connections_of_tests_to_a_published_port_can_be_disturbed()
    {
        var redis = new ServerSpec { Name = "store", Container = new(RedisImage, port: 6379) };
        var neighbor = redis with { Name = "neighbor" };
        await using var topology = await Starter.StartAsync(new SystemSpec(redis, neighbor) { AllowLinkFaults = true });
        var store = topology["store"];

        await using (await topology.Faults.CutAfterAsync(store.Connections.Responses(), bytes: 3))
        {
            Assert.Equal("+PO", await AskRedisAsync(store.Address, "PING"));
        }

        Assert.Equal("+PONG", await AskRedisAsync(store.Address, "PING"));
        var failure = await Assert.ThrowsAsync<IneffectiveFaultException>(() => topology.Faults.IsolateAsync(store));
        Assert.Contains("through the network of their containers", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Needs("container-engine")]
    public async Task A_published_port_in_use_causes_a_PortException()
    {
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();
        await using var launcher = await Services.GetRequiredService<IContainerEngine>().CreateLauncherAsync("conflict");
        var log = Path.Combine(Root, "log");

        var failure = await Assert.ThrowsAsync<PortException>(() => launcher.LaunchAsync(
            new ProcessLaunch
            {
                Name = "store",
                FileName = "",
                WorkingDirectory = Root,
                Environment = new Dictionary<string, string>(),
                StandardOutputPath = log,
                StandardErrorPath = log,
                Container = new ContainerLaunch
                {
                    Spec = new ContainerSpec(RedisImage, port: 6379),
                    Ports = [new PublishedPort(((IPEndPoint)taken.LocalEndpoint).Port, 6379)],
                    SharedDirectory = null,
                    WorkingDirectory = null,
                    PeersByPort = new Dictionary<int, PeerInstance>(),
                },
            },
            CancellationToken.None));

        Assert.StartsWith("A port of 'store' is taken by another process", failure.Message, StringComparison.Ordinal);
    }
}
