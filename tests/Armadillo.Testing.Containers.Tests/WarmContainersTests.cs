using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Tests;
using Armadillo.Testing.Standby;
using Docker.DotNet.Models;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Containers.Tests;

/// <summary>Runs one after the other, as a developer starts them, without a test framework.</summary>
public sealed class WarmContainersTests : ContainerTest, IAsyncLifetime
{
    private IEnumerable<WarmEntry> Entries =>
        WarmEntry.List().Where(entry => entry.Directory.StartsWith(Root, StringComparison.Ordinal));

    public new async Task DisposeAsync()
    {
        await EndAsync();
        await base.DisposeAsync();
    }

    [Fact]
    [Needs("container-engine")]
    public async Task The_next_run_gets_the_containers_with_their_network_and_volumes()
    {
        var spec = new ServerSpec
        {
            Name = "kept",
            Container = new ContainerSpec(RedisImage, port: 6379)
            {
                Mounts = [new ContainerMount("files", "/data"), new ContainerMount("more", Root)],
                InMemoryDirectories = ["/tmp"],
            },
        };
        Assert.False(await RunAsync(spec, (_, _) => Task.CompletedTask));

        // Paths in the container say nothing about those of this machine.
        await File.WriteAllTextAsync(Path.Combine(Root, "changed"), "");
        var waiting = Assert.Single(Entries).Containers!.Ids["kept"];

        var wasRunning = await RunAsync(spec, async (_, server) =>
        {
            Assert.Equal([waiting], (await Engine.GetContainerIdsAsync("kept")).Intersect([waiting]));
            Assert.Equal("+PONG", await AskRedisAsync(server.Address, "PING"));

            // Everything about it works as if this run had started it.
            await server.RestartAsync();
            Assert.Equal("+PONG", await AskRedisAsync(server.Address, "PING"));
        });

        Assert.True(wasRunning);
        Assert.DoesNotContain(waiting, await Engine.GetContainerIdsAsync(""));

        await EndAsync();
        Assert.Empty(await Engine.GetContainerIdsAsync("kept"));
        Assert.Empty(await Engine.GetNetworkNamesAsync("kept"));
        using var client = Engine.Connect();
        var volumes = (await client.Volumes.ListAsync(CancellationToken.None)).Volumes ?? [];
        Assert.DoesNotContain(volumes, volume => volume.Name.Contains("kept", StringComparison.Ordinal));
    }

    [Fact]
    [Needs("container-engine")]
    public async Task The_crash_of_a_container_that_has_waited_is_reported()
    {
        var spec = Shell("trap 'echo last words; kill -SEGV $$' USR1; echo ready; while :; do sleep 0.05; done") with
        {
            Name = "crashing",
            Readiness = Condition.LogLine("ready"),
        };
        Assert.False(await RunAsync(spec, (_, _) => Task.CompletedTask));
        var waiting = Assert.Single(Entries).Containers!.Ids["crashing"];

        Assert.True(await RunAsync(spec, async (topology, server) =>
        {
            using var client = Engine.Connect();
            Assert.Equal((int)(await client.Containers.InspectContainerAsync(waiting)).State!.Pid, server.ProcessId);
            using var expected = topology.CrashReports.Expect(server);
            await server.SignalAsync(ProcessSignal.Parse("USR1"));
            var report = await expected.WaitAsync();
            Assert.Equal(ProcessSignal.SegmentationFault, report.Exit.Signal);
            Assert.Contains("last words", string.Concat(report.LastLines), StringComparison.Ordinal);
        }));
    }

    [Fact]
    [Needs("container-engine")]
    public async Task Another_image_with_the_same_name_is_not_replaced_by_old_containers()
    {
        using var client = Engine.Connect();
        await TagAsync(RedisImage);
        var spec = new ServerSpec
        {
            Name = "changed",
            Container = new ContainerSpec("warm-image:1"),
            Program = "sh",
            Arguments = ["-c", "exec sleep 1000"],
        };
        Assert.False(await RunAsync(spec, (_, _) => Task.CompletedTask));
        Assert.True(await RunAsync(spec, (_, _) => Task.CompletedTask));

        await TagAsync("armadillo-tests/no-entry-point:1");

        // This image has only a shell. Nobody types into a new terminal.
        spec = spec with { Arguments = ["-c", "read line <> /dev/ptmx"] };
        await EndAsync();
        Assert.False(await RunAsync(spec, (_, _) => Task.CompletedTask));

        await TagAsync(RedisImage);
        Assert.False(await RunAsync(spec, (_, _) => Task.CompletedTask));

        Task TagAsync(string image) =>
            client.Images.TagImageAsync(image, new ImageTagParameters { RepositoryName = "warm-image", Tag = "1" });
    }

    [Fact]
    [Needs("container-engine")]
    public async Task An_image_whose_files_change_during_a_run_is_built_for_the_next_one()
    {
        var context = Directory.CreateDirectory(Path.Combine(Root, "context")).FullName;
        await File.WriteAllTextAsync(Path.Combine(context, "Dockerfile"), $"FROM {RedisImage}\nCOPY word /word");
        await File.WriteAllTextAsync(Path.Combine(context, "word"), "first");
        var spec = Shell("cat /word; exec sleep 1000") with
        {
            Name = "built",
            Container = new ContainerSpec("armadillo-tests/kept-build:1") { Build = new ImageBuild(context) },
        };

        Assert.False(await RunAsync(spec, (_, _) => File.WriteAllTextAsync(Path.Combine(context, "word"), "second")));

        Assert.False(await RunAsync(
            spec, (topology, server) => topology.WaitAsync(Condition.LogLine("second"), server, TimeSpan.FromSeconds(30))));
    }

    [Fact]
    [Needs("container-engine")]
    public async Task Two_containers_never_write_to_the_same_directory()
    {
        var data = Directory.CreateDirectory(Path.Combine(Root, "data")).FullName;
        var spec = Shell("touch /data/lock; exec sleep 1000") with
        {
            Name = "writer",
            Container = new ContainerSpec(RedisImage) { Mounts = [new ContainerMount(data, "/data")] },
        };

        Assert.False(await RunAsync(spec, (_, _) => Task.CompletedTask));

        Assert.Empty(Entries);
    }

    [Fact]
    [Needs("container-engine")]
    public async Task A_container_that_somebody_has_deleted_is_replaced()
    {
        var spec = new ServerSpec { Name = "deleted", Container = new ContainerSpec(RedisImage, port: 6379) };
        Assert.False(await RunAsync(spec, (_, _) => Task.CompletedTask));
        using var client = Engine.Connect();
        await client.Containers.RemoveContainerAsync(
            Assert.Single(Entries).Containers!.Ids["deleted"], new ContainerRemoveParameters { Force = true });

        Assert.False(await RunAsync(spec, async (_, server) => Assert.Equal("+PONG", await AskRedisAsync(server.Address, "PING"))));
    }

    [Fact]
    [Needs("container-engine")]
    public async Task The_services_of_a_compose_file_wait_until_it_changes()
    {
        var file = Path.Combine(Root, "compose.yaml");
        await WriteAsync("first");
        Assert.False(await RunAsync(new ComposeSpec(file), (_, _) => Task.CompletedTask));
        Assert.True(await RunAsync(new ComposeSpec(file), (topology, _) => FindTextAsync(topology, "first")));

        await WriteAsync("second");
        Assert.False(await RunAsync(new ComposeSpec(file), (topology, _) => FindTextAsync(topology, "second")));

        Task WriteAsync(string text) => File.WriteAllTextAsync(file, $$"""
            services:
              cache:
                image: {{RedisImage}}
                ports: ["6379:6379"]
                volumes: [files:/data]
                environment: { TEXT: {{text}} }
                command: ["--appendonly", "yes"]
                healthcheck: { test: ["CMD", "redis-cli", "ping"], interval: 1s }
              migration:
                image: {{RedisImage}}
                entrypoint: sh -c 'redis-cli -h cache incr migrations && redis-cli -h cache set text {{text}}'
                depends_on: { cache: { condition: service_healthy } }
            volumes:
              files:
            """);

        static async Task FindTextAsync(Topology topology, string text)
        {
            var hasText = Condition.When("the migration has ended", async (_, _) =>
                await AskRedisAsync(topology["cache"].Address, "STRLEN text") is var length && length == $":{text.Length}"
                    ? (true, "")
                    : (false, length));
            await topology.WaitAsync(hasText, TimeSpan.FromSeconds(30));

            // It has been done once, by the first run.
            Assert.Equal(":2", await AskRedisAsync(topology["cache"].Address, "INCR migrations"));
        }
    }

    private async Task EndAsync()
    {
        foreach (var entry in Entries.ToList())
        {
            entry.End();
            await entry.WaitUntilEndedAsync();
            Assert.False(Directory.Exists(entry.Directory));
        }
    }

    /// <returns>Whether the server had waited for this run.</returns>
    private async Task<bool> RunAsync<TSpec>(TSpec spec, Func<Topology, Instance, Task> testAsync)
        where TSpec : ITopologySpec, new()
    {
        await using var run = new AssemblyRun(static _ => { });
        using var entered = run.Enter();
        await using var fixture = new KeptServer<TSpec>(Root, spec);
        var scope = await run.BeginAsync(new SomeTest("uses the server"), typeof(object), [fixture], []);
        var wasRunning = fixture.Topology.Plan.IsContinued;
        await testAsync(fixture.Topology, fixture.Topology.Instances[0]);
        Assert.Empty(await scope.EndAsync(TestOutcome.Passed, null));
        return wasRunning;
    }

    private sealed class KeptServer<TSpec>(string root, TSpec spec) : TopologyFixture<TSpec>
        where TSpec : ITopologySpec, new()
    {
        protected override TSpec CreateSpec(IServiceProvider services) => spec;

        protected override void ConfigureServices(IServiceCollection services) => services
            .Configure<ArmadilloOptions>(options => options.RootDirectory = root)
            .Configure<TestOptions>(options => (options.KeepWarm, options.IsCi) = (TimeSpan.FromMinutes(5), false));
    }
}
