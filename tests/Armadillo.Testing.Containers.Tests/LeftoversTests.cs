using System.Diagnostics;
using Armadillo.Testing.Containers.Engines;
using Docker.DotNet.Models;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Armadillo.Testing.Containers.Tests;

public sealed class LeftoversTests : ContainerTest
{
    [Fact]
    [Needs("container-engine")]
    public async Task A_run_deletes_only_the_containers_and_networks_of_dead_test_hosts()
    {
        using var client = Engine.Connect();
        var alive = HostLabels.Create();
        var dead = new Dictionary<string, string>(alive) { [HostLabels.Owner] = alive[HostLabels.Owner].Replace($"/{Environment.ProcessId}/", $"/{GetExitedProcessId()}/", StringComparison.Ordinal) };
        var kept = await CreateAsync(alive);
        var abandoned = await CreateAsync(dead);
        await client.Networks.CreateNetworkAsync(new NetworksCreateParameters { Name = "armadillo-abandoned-01234567", Labels = dead });
        try
        {
            await using (var services = new ServiceCollection().AddArmadillo(options => options.RootDirectory = Root).BuildServiceProvider())
            {
                await using var topology = await services.GetRequiredService<ITopologyStarter>().StartAsync(Shell("sleep 1000"));
            }

            var left = await Engine.GetContainerIdsAsync("");
            Assert.DoesNotContain(abandoned, left);
            Assert.Contains(kept, left);
            Assert.Empty(await Engine.GetNetworkNamesAsync("abandoned"));
        }
        finally
        {
            await client.Containers.RemoveContainerAsync(kept, new ContainerRemoveParameters { Force = true });
        }

        async Task<string> CreateAsync(IDictionary<string, string> labels)
        {
            var name = $"leftover-{Guid.NewGuid():N}";
            var parameters = new CreateContainerParameters { Name = name, Image = RedisImage, Labels = HostLabels.AddName(labels, name) };
            parameters.HostConfig = new HostConfig { NetworkMode = "none" };
            return (await client.Containers.CreateContainerAsync(parameters)).ID;
        }
    }

    [Fact]
    [Needs("container-engine")]
    public async Task What_an_earlier_release_or_an_earlier_boot_of_this_machine_has_left_is_deleted()
    {
        using var client = Engine.Connect();
        var id = Guid.NewGuid().ToString("N");
        var (released, rebooted) = ($"armadillo-released-{id}-01234567", $"armadillo-rebooted-{id}-01234567");
        var oldLabels = HostLabels.Create();
        oldLabels.Remove(HostLabels.Machine);
        oldLabels[HostLabels.Owner] += "0";
        var bootLabels = HostLabels.AddName(HostLabels.Create(), rebooted);
        bootLabels[HostLabels.Owner] = $"{Guid.NewGuid()}-4026531836/17/4711";
        await CreateAsync(released, oldLabels);
        await CreateAsync(rebooted, bootLabels);

        await new AbandonedResources(client, DateTimeOffset.UtcNow.AddYears(50), NullLogger.Instance).DeleteAsync();

        // Another test may be deleting the same ones. A machine without an id cannot recognize its earlier boots.
        var expected = bootLabels[HostLabels.Machine].Length == 0 ? 1 : 0;
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while ((await Engine.GetContainerIdsAsync(id)).Count != expected)
        {
            await Task.Delay(20, timeout.Token);
        }

        foreach (var container in await Engine.GetContainerIdsAsync(id))
        {
            await client.Containers.RemoveContainerAsync(container, new ContainerRemoveParameters());
        }

        Task CreateAsync(string name, IDictionary<string, string> labels) => client.Containers.CreateContainerAsync(
            new() { Name = name, Image = RedisImage, Labels = labels, HostConfig = new HostConfig { NetworkMode = "none" } });
    }

    private static int GetExitedProcessId()
    {
        using var process = Process.Start("true");
        process.WaitForExit();
        return process.Id;
    }
}
