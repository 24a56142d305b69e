using System.Net.Sockets;
using System.Reflection;
using Armadillo.Testing.Tests.Baselines;
using Docker.DotNet.Models;
using DotNet.Testcontainers.Builders;
using DotNet.Testcontainers.Containers;
using DotNet.Testcontainers.Networks;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Testcontainers.Tests;

public sealed class ContainerServerTests : IAsyncLifetime
{
    private const string Ready = "Ready to accept connections";

    private readonly Lazy<INetwork> _network = new(() => new NetworkBuilder().Build());
    private readonly ServiceProvider _services = new ServiceCollection().AddArmadillo().BuildServiceProvider();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _services.DisposeAsync();
        await (_network.IsValueCreated ? _network.Value.DisposeAsync() : ValueTask.CompletedTask);
    }

    [Fact]
    [Needs("container-engine")]
    public async Task A_container_is_suspended_killed_and_restarted_behind_one_address_and_is_deleted_in_the_end()
    {
        var container = CreateBuilder().Build();
        var topology = await StartAsync(container.AsServer("cache"));
        var cache = topology["cache"];
        var address = cache.ClientEndpoint!;
        await topology.WaitAsync(Condition.LogLine(Ready), cache, TimeSpan.FromMinutes(1));

        await cache.SuspendAsync();
        Assert.Equal(TestcontainersStates.Paused, container.State);
        await cache.ResumeAsync();
        await cache.KillAsync();
        var restarted = cache.NewLogLine(Ready);
        await cache.RestartAsync();

        Assert.Equal("+PONG", await SendAsync(address, "PING"));
        Assert.Equal(container.GetMappedPublicPort(6379), cache.Endpoint!.Port);
        await topology.WaitAsync(restarted, cache, TimeSpan.FromMinutes(1));
        Assert.Equal(2, cache.Log.Tail(1000).Count(line => line.Text.Contains(Ready, StringComparison.Ordinal)));
        await topology.DisposeAsync();
        await _services.DisposeAsync();
        Assert.Equal(TestcontainersStates.Undefined, container.State);
    }

    [Fact]
    [Needs("container-engine")]
    public async Task An_exit_is_a_crash_with_the_log_and_the_next_topology_gets_a_new_container()
    {
        var initialized = new HashSet<string>();
        var container = CreateBuilder().WithCommand("sh", "-c", "locale; exec redis-server --protected-mode no").Build();
        var spec = container.AsServer("cache", initialize: (started, _) => Task.FromResult(initialized.Add(started.Id)));
        await using (var topology = await StartAsync(spec))
        {
            await SendAsync(topology["cache"].ClientEndpoint!, "SHUTDOWN NOSAVE");

            var crash = await Assert.ThrowsAsync<InstanceCrashedException>(
                () => topology.WaitAsync(Condition.LogLine("never"), topology["cache"], TimeSpan.FromMinutes(1)));

            Assert.Equal(0, crash.Report.Exit.ExitCode);
            Assert.Contains(crash.Report.LastLines, line => line.Text.Contains(Ready, StringComparison.Ordinal));
            Assert.Single(crash.Report.LastLines, line => line.Text.Contains("locale: not found", StringComparison.Ordinal));
            Assert.Empty(crash.Report.Causes);
            Assert.StartsWith("cache crashed: exit code 0 (", crash.Message, StringComparison.Ordinal);
        }

        await using var next = await StartAsync(spec);

        Assert.Equal("+PONG", await SendAsync(next["cache"].ClientEndpoint!, "PING"));
        Assert.Equal(2, initialized.Count);
    }

    [Fact]
    [Needs("container-engine")]
    public async Task A_container_that_several_fixtures_use_lives_until_the_last_one_is_done()
    {
        var container = CreateBuilder().Build();
        var first = await StartAsync(container.AsServer("cache"));
        var second = await StartAsync(container.AsServer("cache"));

        Assert.True((await first.StopAsync()).IsClean);
        Assert.Equal("+PONG", await SendAsync(second["cache"].ClientEndpoint!, "PING"));
        await second.DisposeAsync();
        Assert.Equal(TestcontainersStates.Undefined, container.State);

        await using var third = await StartAsync(container.AsServer("cache"));
        Assert.Equal("+PONG", await SendAsync(third["cache"].ClientEndpoint!, "PING"));
        await first.DisposeAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Needs("container-engine")]
    public async Task The_test_after_a_restart_that_loses_the_data_finds_an_initialized_server(bool isRemoved)
    {
        var container = (isRemoved ? CreateBuilder().WithAutoRemove(true) : CreateBuilder().WithTmpfsMount("/data")).Build();
        var spec = container.AsServer("cache", initialize: (started, token) => started.ExecAsync(["redis-cli", "INCR", "seeds"], token));
        await using var tests = new TestSeries<Servers>(() => new Servers(spec));

        await tests.RunAsync(() => tests.Fixture["cache"].RestartAsync());
        await tests.RunAsync(async () =>
        {
            Assert.Equal(":2", await SendAsync(tests.Fixture["cache"].ClientEndpoint!, "INCR seeds"));
            await tests.Fixture["cache"].KillAsync();
        });

        await tests.RunAsync(async () => Assert.Equal(":2", await SendAsync(tests.Fixture["cache"].ClientEndpoint!, "INCR seeds")));
    }

    /// <summary>The engine reports that state too briefly for a test to catch it.</summary>
    [Fact]
    [Needs("container-engine")]
    public async Task A_container_that_was_last_seen_dead_during_its_removal_is_created_again()
    {
        var container = CreateBuilder().Build();
        typeof(DockerContainer).GetField("_container", BindingFlags.Instance | BindingFlags.NonPublic)!
            .SetValue(container, new ContainerInspectResponse { State = new() { Status = "dead" } });

        await using var topology = await StartAsync(container.AsServer("cache"));

        Assert.Equal("+PONG", await SendAsync(topology["cache"].ClientEndpoint!, "PING"));
    }

    [Fact]
    [Needs("container-engine")]
    public async Task A_container_that_is_meant_to_stay_is_only_stopped_and_is_reset_for_the_next_topology()
    {
        var resets = 0;
        var container = CreateBuilder().WithCleanUp(false).Build();
        var spec = container.AsServer("cache", reset: (_, _) => Task.FromResult(++resets));
        await (await StartAsync(spec)).DisposeAsync();
        var id = container.Id;

        await (await StartAsync(spec)).DisposeAsync();

        Assert.Equal((id, TestcontainersStates.Exited, 1), (container.Id, container.State, resets));
        await new EngineRequests(container).RemoveAsync(CancellationToken.None);
    }

    [Fact]
    [Needs("container-engine")]
    public async Task A_container_that_other_code_has_started_keeps_running_and_two_ports_need_a_choice()
    {
        await using var container = CreateBuilder().WithPortBinding(6380, assignRandomHostPort: true).Build();
        await container.StartAsync();

        var error = await Assert.ThrowsAsync<SpecException>(() => StartAsync(container.AsServer("cache")));
        var topology = await StartAsync(container.AsServer("cache", port: 6379));
        Assert.True((await topology.StopAsync()).IsClean);
        await topology.DisposeAsync();
        await _services.DisposeAsync();

        Assert.Contains("publishes the ports 6379, 6380", error.Message, StringComparison.Ordinal);
        Assert.Equal("+PONG", await SendAsync(new Uri($"tcp://127.0.0.1:{container.GetMappedPublicPort(6379)}"), "PING"));
    }

    [Fact]
    public void Requests_go_to_the_engine_of_the_container()
    {
        var container = new ContainerBuilder("redis:7").WithDockerEndpoint("tcp://127.0.0.1:2375").Build();

        Assert.Equal(new Uri("tcp://127.0.0.1:2375"), new EngineRequests(container).Endpoint.Endpoint);
    }

    private static async Task<string?> SendAsync(Uri server, string command)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(server.Host, server.Port);
        await client.GetStream().WriteAsync(System.Text.Encoding.ASCII.GetBytes($"{command}\r\n"));
        using var reader = new StreamReader(client.GetStream());
        try
        {
            return await reader.ReadLineAsync();
        }
        catch (IOException)
        {
            return null;
        }
    }

    private ContainerBuilder CreateBuilder() => new ContainerBuilder("redis:7")
        .WithNetwork(_network.Value)
        .WithPortBinding(6379, assignRandomHostPort: true)
        .WithWaitStrategy(Wait.ForUnixContainer().UntilCommandIsCompleted("redis-cli", "ping"));

    private Task<Topology> StartAsync(CallbackServerSpec spec) =>
        _services.GetRequiredService<ITopologyStarter>().StartAsync(spec.ToTopologySpec());

    private sealed class Servers(params ITopologySpec[] servers) : SystemFixture(servers);
}
