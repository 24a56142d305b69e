using System.Globalization;
using Armadillo.Testing.Events;

namespace Armadillo.Testing.Containers.Tests;

/// <summary>Faults and changes that tests apply to running containers.</summary>
public sealed class LifecycleTests : ContainerTest
{
    [Fact]
    [Needs("container-engine")]
    public async Task A_killed_server_restarts_with_the_same_port_and_files()
    {
        await using var topology = await Starter.StartAsync(new ServerSpec
        {
            Container = new(RedisImage, port: 6379),
            Arguments = ["--appendonly", "yes", "--appendfsync", "always"],
            Readiness = Condition.LogLine("Ready to accept connections").Then(Condition.Tcp()),
        });
        var redis = topology.Instances[0];
        Assert.Equal("+OK", await AskRedisAsync(redis.Address, "SET animal armadillo"));

        await redis.KillAsync();
        await redis.RestartAsync();

        Assert.Equal("$9", await AskRedisAsync(redis.Address, "GET animal"));
    }

    [Fact]
    [Needs("container-engine")]
    public async Task A_suspended_server_answers_again_when_it_is_resumed()
    {
        await using var topology = await Starter.StartAsync(new ServerSpec { Container = new(RedisImage, port: 6379) });
        var redis = topology.Instances[0];

        await redis.SuspendAsync();
        var answer = AskRedisAsync(redis.Address, "PING");

        // A whole server starts and responds to a later request in the meantime.
        await using var other = await Starter.StartAsync(new ServerSpec { Name = "other", Container = new(RedisImage, port: 6379) });
        Assert.Equal("+PONG", await AskRedisAsync(other.Instances[0].Address, "PING"));
        Assert.False(answer.IsCompleted);
        await redis.ResumeAsync();

        Assert.Equal("+PONG", await answer);
    }

    [Fact]
    [Needs("container-engine")]
    public async Task A_suspended_server_can_be_killed()
    {
        await using var topology = await Starter.StartAsync(Shell("sleep 1000"));

        await topology.Instances[0].SuspendAsync();
        await topology.Instances[0].KillAsync();

        Assert.Equal(ProcessSignal.Kill, topology.Instances[0].LastExit!.Signal);
    }

    [Fact]
    [Needs("container-engine")]
    public async Task A_crashed_server_is_restarted_by_its_policy()
    {
        await using var topology = await Starter.StartAsync(new TopologySpec
        {
            Name = "restarts",
            Instances = [Shell("echo up; exec sleep 1000").ToInstanceSpec() with { Restart = RestartPolicy.OnFailure(2), Readiness = Condition.LogLine("up") }],
        });
        var server = topology.Instances[0];
        var first = server.LastProcess;

        await server.SignalAsync(ProcessSignal.Abort);

        await topology.WaitAsync(
            Condition.When("another process runs", (_, _) => ValueTask.FromResult((server.State == InstanceState.Running && server.LastProcess != first, $"{server}"))), TimeSpan.FromMinutes(1));
        Assert.Equal("killed by SIGABRT", topology.Events.Events.OfType<InstanceExited>().Single().Exit);
    }

    [Fact]
    [Needs("container-engine")]
    public async Task Many_lines_arrive_complete_and_in_order()
    {
        const int Lines = 100_000;
        await using var topology = await Starter.StartAsync(new TopologySpec
        {
            Name = "flood",
            Instances = [Shell($"seq {Lines}").ToInstanceSpec() with { RunsToCompletion = true }],
        });

        var expected = 1;
        await foreach (var line in File.ReadLinesAsync(topology.Instances[0].Plan.StandardOutputPath))
        {
            Assert.Equal(expected++, int.Parse(line, CultureInfo.InvariantCulture));
        }

        Assert.Equal(Lines + 1, expected);
    }

    [Fact]
    [Needs("container-engine")]
    public async Task Limits_apply_inside_the_container()
    {
        var spec = Shell("cat /sys/fs/cgroup/memory/memory.limit_in_bytes /sys/fs/cgroup/memory.max /sys/fs/cgroup/pids/pids.max /sys/fs/cgroup/pids.max 2>/dev/null; ulimit -n").ToInstanceSpec();
        await using var topology = await Starter.StartAsync(new TopologySpec
        {
            Name = "limits",
            Instances =
            [
                spec with
                {
                    Container = spec.Container! with { MemoryBytes = 64 << 20, MaxProcesses = 33, Processors = 0.5 },
                    Limits = new ProcessLimits { OpenFiles = 222 },
                    RunsToCompletion = true,
                },
            ],
        });

        Assert.Equal(["67108864", "33", "222"], topology.Instances[0].Log.Tail(10).Select(line => line.Text));
    }

    [Fact]
    [Needs("container-engine")]
    public async Task A_container_can_be_added_at_runtime_and_replaced_by_one_of_the_same_name()
    {
        await using var topology = await Starter.StartAsync(new ServerSpec { Container = new(RedisImage, port: 6379) });
        var first = await topology.AddInstanceAsync(Shell("echo first; sleep 1000").ToInstanceSpec());
        await topology.WaitAsync(Condition.LogLine("first"), first, TimeSpan.FromMinutes(1));

        await topology.RemoveInstanceAsync(first);
        var second = await topology.AddInstanceAsync(Shell("echo second; sleep 1000").ToInstanceSpec());

        await topology.WaitAsync(Condition.LogLine("second"), second, TimeSpan.FromMinutes(1));
    }

    [Fact]
    [Needs("container-engine")]
    public async Task Stopping_the_topology_removes_its_containers_and_networks()
    {
        await using (await Starter.StartAsync(new ServerSpec { Name = "leftovers", Container = new(RedisImage, port: 6379) }))
        {
            Assert.Single(await Engine.GetContainerIdsAsync("leftovers"));
            Assert.Single(await Engine.GetNetworkNamesAsync("leftovers"));
        }

        Assert.Empty(await Engine.GetContainerIdsAsync("leftovers"));
        Assert.Empty(await Engine.GetNetworkNamesAsync("leftovers"));
    }
}
