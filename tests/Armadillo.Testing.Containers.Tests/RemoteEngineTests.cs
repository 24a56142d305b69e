using System.Net.Sockets;
using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.Containers.Launch;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Containers.Tests;

/// <summary>An engine on the network, which can access neither the files nor the loopback address of this machine.</summary>
public sealed class RemoteEngineTests : ContainerTest
{
    [Fact]
    [Needs("container-engine")]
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

    [Fact]
    [Needs("container-engine", "native-emulator")]
    public async Task A_cluster_runs_with_the_same_spec()
    {
        await ArangodImage.BuildAsync(Starter);
        using var engine = EnginePort.Open();
        await using var services = CreateServices(engine, hasSeparatePaths: true);
        var secret = Path.Combine(Root, "secret");
        await File.WriteAllTextAsync(secret, new string('s', 32));

        await using var cluster = await services.GetRequiredService<IArangoStarter>().StartAsync(new ClusterSpec
        {
            Arangod = Arangod.FromImage(ArangodImage.Name),
            Agents = 1,
            Coordinators = 1,
            FastFailover = true,
            Authentication = true,
            JwtSecretFile = secret,
        });

        Assert.Equal("COORDINATOR", (await cluster.Coordinators[0].GetAsync("/_admin/server/role"))["role"]!.ToString());
        var victim = cluster.DbServers[0];
        await victim.KillAsync();
        await cluster.WaitForHealthAsync(victim, ServerHealth.Failed);
        await victim.RestartAsync(StartupOptions.None.With("log.level", "info"));
        await cluster.WaitForHealthAsync(victim, ServerHealth.Good);
        var skip = await Assert.ThrowsAnyAsync<Exception>(() => cluster.SaveAsTemplateAsync(Path.Combine(Root, "template")));
        Assert.Contains("cannot copy the data", skip.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Needs("container-engine")]
    public async Task With_separate_paths_a_container_gets_none_of_the_host_and_any_user_can_write_its_data()
    {
        using var engine = EnginePort.Open();
        await using var services = CreateServices(engine, hasSeparatePaths: true);
        var spec = Shell("cat {directory}/where > $DATA/copy && cat $DATA/copy && echo \"in $PWD\" && exec sleep 600") with
        {
            Container = new(RedisImage) { User = "guest", Mounts = [new(Path.Combine(Root, "passwd"), "/etc/passwd")] },
            Files = new Dictionary<string, string> { ["where"] = "data in {data}\n" },
            Readiness = Condition.LogLine("^in /"),
        };
        await File.WriteAllTextAsync(spec.Container.Mounts[0].Source, "guest:x:1234:1234::/:/bin/sh\n");

        await using var topology = await services.GetRequiredService<ITopologyStarter>().StartAsync(new TopologySpec
        {
            Name = "paths",
            Instances = [spec.ToInstanceSpec() with { Environment = plan => [new("DATA", plan.Self.Directories.Data)] }],
        });

        var (server, directory) = (topology.Instances[0], $"/{Path.GetFileName(topology.Workspace.Directory)}/shell");
        Assert.Equal([$"data in {directory}/data", $"in {directory}"], server.Log.Tail(2).Select(line => line.Text));
        Assert.Contains($"-w {directory} ", server.Plan.CommandLine, StringComparison.Ordinal);
    }

    [Fact]
    [Needs("container-engine")]
    public async Task A_container_has_processes_of_its_own_and_still_reports_the_signal_that_ended_it()
    {
        using var engine = EnginePort.Open();
        await using var services = CreateServices(engine);
        var spec = Shell("trap 'kill -SEGV $$' USR1; echo \"parent $PPID\"; sleep 600 & wait") with
        {
            Readiness = Condition.LogLine("^parent 1$"),
            Stop = new StopSpec { Signal = ProcessSignal.Parse("USR1") },
        };
        await using var topology = await services.GetRequiredService<ITopologyStarter>().StartAsync(spec);

        var stop = await topology.StopAsync();

        Assert.Equal(ProcessSignal.SegmentationFault, Assert.Single(stop.Instances).Exit!.Signal);
    }

    [Fact]
    [Needs("container-engine")]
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

    private ServiceProvider CreateServices(PortRelay engine, bool hasSeparatePaths = false) =>
        new ServiceCollection().AddArmadillo(options =>
        {
            options.RootDirectory = Root;
            options.Containers.Engine = $"tcp://127.0.0.1:{engine.Port}";
            options.Containers.HasSeparatePaths = hasSeparatePaths;
        }).AddArangoDb().BuildServiceProvider();
}
