using System.Net.Sockets;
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

    [ContainerFact]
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

    [ContainerFact]
    public async Task An_exit_is_a_crash_with_the_log_and_the_next_topology_resets_the_container()
    {
        var resets = 0;
        var spec = CreateBuilder().Build().AsServer("cache", reset: (_, _) => Task.FromResult(++resets));
        await using (var topology = await StartAsync(spec))
        {
            await SendAsync(topology["cache"].ClientEndpoint!, "SHUTDOWN NOSAVE");

            var crash = await Assert.ThrowsAsync<InstanceCrashedException>(
                () => topology.WaitAsync(Condition.LogLine("never"), topology["cache"], TimeSpan.FromMinutes(1)));

            Assert.Equal(0, crash.Report.Exit.ExitCode);
            Assert.Contains(crash.Report.LastLines, line => line.Text.Contains(Ready, StringComparison.Ordinal));
        }

        await using var next = await StartAsync(spec);

        Assert.Equal("+PONG", await SendAsync(next["cache"].ClientEndpoint!, "PING"));
        Assert.Equal(1, resets);
    }

    [ContainerFact]
    public async Task A_container_that_other_code_has_started_keeps_running_and_two_ports_need_a_choice()
    {
        await using var container = CreateBuilder().WithPortBinding(6380, assignRandomHostPort: true).Build();
        await container.StartAsync();

        var error = await Assert.ThrowsAsync<SpecException>(() => StartAsync(container.AsServer("cache")));
        var topology = await StartAsync(container.AsServer("cache", port: 6379));
        await topology.DisposeAsync();
        await _services.DisposeAsync();

        Assert.Contains("publishes the ports 6379, 6380", error.Message, StringComparison.Ordinal);
        Assert.Equal("+PONG", await SendAsync(new Uri($"tcp://127.0.0.1:{container.GetMappedPublicPort(6379)}"), "PING"));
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
}
