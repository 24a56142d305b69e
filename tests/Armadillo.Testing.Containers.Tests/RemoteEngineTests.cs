using System.Net.Sockets;
using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.Containers.Launch;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Containers.Tests;

/// <summary>An engine on the network, which can access neither the files nor the loopback address of this machine.</summary>
public sealed class RemoteEngineTests : ContainerTest
{
    [ContainerFact]
    public async Task Files_are_copied_and_ports_are_forwarded()
    {
        using var engine = EnginePort.Open();
        await using var services = CreateServices(engine);

        await using var redis = await services.GetRequiredService<ITopologyStarter>().StartAsync(new ServerSpec("redis-server", "{directory}/redis.conf")
        {
            Container = new(RedisImage),
            Files = new Dictionary<string, string> { ["redis.conf"] = "port {port}\ndir {data}\nprotected-mode no\nsave 3600 1\n" },
        });

        var server = redis.Instances[0];
        Assert.Equal("+PONG", await AskRedisAsync(server.Address, "PING"));
        Assert.Equal("+OK", await AskRedisAsync(server.Address, "SET animal armadillo"));
        Assert.Equal("+OK", await AskRedisAsync(server.Address, "SAVE"));
        Assert.Empty(Directory.EnumerateFileSystemEntries(server.Directories.Data));

        await server.KillAsync();
        await Assert.ThrowsAsync<SocketException>(() => AskRedisAsync(server.Address, "PING"));
        await server.RestartAsync();
        Assert.Equal("$9", await AskRedisAsync(server.Address, "GET animal"));
    }

    [ArangodImageFact]
    public async Task A_cluster_runs_with_the_same_spec()
    {
        await ArangodImage.BuildAsync(Starter);
        using var engine = EnginePort.Open();
        await using var services = CreateServices(engine);

        await using var cluster = await services.GetRequiredService<IArangoStarter>().StartAsync(
            new ClusterSpec { Arangod = Arangod.FromImage(ArangodImage.Name), Agents = 1, Coordinators = 1 });

        Assert.Equal("COORDINATOR", (await cluster.Coordinators[0].GetAsync("/_admin/server/role"))["role"]!.ToString());
    }

    [ContainerFact]
    public async Task Containers_on_a_shared_network_reach_each_other_over_loopback_even_after_a_kill()
    {
        var store = new ServerSpec { Name = "store", Container = new(RedisImage) { Network = ContainerNetwork.SharedNamespace }, Arguments = ["--port", "{port}"] }.ToInstanceSpec();
        var replica = store with
        {
            Name = "replica",
            Arguments = context => ["--port", $"{context.Self.Port}", "--replicaof", "127.0.0.1", $"{context.Instances[0].Port}"],
            Readiness = Condition.LogLine("Finished with success"),
            DependsOn = [Dependency.OnInstance("store")],
        };
        await using var topology = await Starter.StartAsync(new TopologySpec { Name = "shared", Instances = [store, replica] });

        await topology["store"].KillAsync();
        Assert.Equal("+PONG", await AskRedisAsync(topology["replica"].Address, "PING"));
        await topology["store"].RestartAsync();

        Assert.Equal("+PONG", await AskRedisAsync(topology["store"].Address, "PING"));
    }

    private ServiceProvider CreateServices(PortRelay engine) => new ServiceCollection().AddArmadillo(options =>
    {
        options.RootDirectory = Root;
        options.Containers.Engine = $"tcp://127.0.0.1:{engine.Port}";
    }).AddArangoDb().BuildServiceProvider();
}
