using System.Diagnostics;
using System.Globalization;
using Armadillo.Testing.Containers.Engines;
using Docker.DotNet;
using Docker.DotNet.Models;
using Microsoft.Extensions.Logging.Abstractions;

namespace Armadillo.Testing.Containers.Tests;

/// <summary>The engine also holds resources of the user, with names and labels like ours. They must stay.</summary>
public sealed class ForeignResourcesTests : ContainerTest, IDisposable
{
    private readonly DockerClient _client = Engine.Connect();
    private readonly string _id = Guid.NewGuid().ToString("N")[..12];
    private readonly List<Process> _hosts = [];

    public void Dispose()
    {
        _hosts.ForEach(host => host.Kill());
        _hosts.ForEach(host => host.Dispose());
        _client.Dispose();
    }

    [Fact]
    [Needs("container-engine")]
    public Task Guardians_and_later_runs_delete_only_what_the_killed_hosts_created() => RunAsync(seed: 1, "Automatic");

    [Fact]
    [Needs("container-engine")]
    public Task So_does_the_shell_that_replaces_a_guardian() => RunAsync(seed: 2, "Portable");

    [Fact]
    [Needs("container-engine")]
    public async Task Age_does_not_make_the_resources_of_another_machine_abandoned()
    {
        var name = $"armadillo-foreign-{_id}-01234567";
        var labels = new Dictionary<string, string>
        {
            [HostLabels.Connection] = Guid.NewGuid().ToString("N"),
            [HostLabels.Owner] = $"{Guid.NewGuid()}-4026531836/17/4711",
        };
        await CreateContainerAsync(name, RedisImage, labels);

        await SweepAsync(DateTimeOffset.UtcNow.AddYears(1));

        Assert.Equal([name], await ListAsync("foreign"));
        await DeleteForeignAsync();
    }

    [Fact]
    [Needs("container-engine")]
    public async Task A_config_does_not_replace_a_file_in_a_mounted_directory()
    {
        var file = Path.Combine(Directory.CreateDirectory(Path.Combine(Root, "conf")).FullName, "shop.conf");
        await File.WriteAllTextAsync(file, "mine");
        await File.WriteAllTextAsync(Path.Combine(Root, "compose.yaml"), """
            services:
              shop:
                image: armadillo-tests/redis:7
                volumes: ["./conf:/conf"]
                configs: [{ source: shop, target: /conf/shop.conf }]
            configs:
              shop: { content: theirs }
            """);

        var spec = new ComposeSpec(Path.Combine(Root, "compose.yaml")) { WritableHostPaths = ["./conf"] };

        var refusal = await Record.ExceptionAsync(() => Starter.StartAsync(spec));

        Assert.Equal("mine", await File.ReadAllTextAsync(file));
        Assert.Contains($"would replace '{file}'", refusal?.Message, StringComparison.Ordinal);
    }

    private async Task RunAsync(int seed, string launcher)
    {
        var random = new Random(seed);
        string[] subjects = ["first", "second"];
        foreach (var subject in subjects)
        {
            await StartHostAsync(subject, launcher);
            await CreateLookalikesAsync(subject, random);
        }

        var foreign = await ListAsync("foreign");
        var victim = random.Next(subjects.Length);
        var survivor = await ListAsync(subjects[1 - victim]);

        await KillAsync(victim);
        Assert.Equal(foreign, await ListAsync("foreign"));
        Assert.Equal(survivor, await ListAsync(subjects[1 - victim]));

        await KillAsync(1 - victim);
        Assert.Equal(foreign, await ListAsync("foreign"));
        await DeleteForeignAsync();

        async Task KillAsync(int index)
        {
            _hosts[index].Kill();
            await _hosts[index].WaitForExitAsync();
            using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(2));
            while ((await ListAsync(subjects[index])).Count > 0)
            {
                await Task.Delay(20, timeout.Token);
            }

            await SweepAsync(DateTimeOffset.UtcNow.AddYears(1));
        }
    }

    /// <summary>Does what a developer does to keep a server's state, and what tools do that clone a resource with its labels.</summary>
    private async Task CreateLookalikesAsync(string subject, Random random)
    {
        var original = (await Engine.GetContainerIdsAsync($"{subject}-{_id}"))[0];
        var labels = (await _client.Containers.InspectContainerAsync(original)).Config!.Labels!;
        var image = (await _client.Images.CommitContainerChangesAsync(new() { ContainerID = original, Pause = false })).ID;
        await CreateContainerAsync(CreateName(), image, labels: null);
        await CreateContainerAsync(CreateName(), RedisImage, labels);
        await _client.Networks.CreateNetworkAsync(new NetworksCreateParameters { Name = CreateName(), Labels = labels });
        await _client.Volumes.CreateAsync(new VolumesCreateParameters { Name = CreateName() + "-data", Labels = labels });
        await _client.Volumes.CreateAsync(new VolumesCreateParameters { Name = CreateName() + "-data" });

        // The labels of an earlier release, whose host has died.
        var released = new Dictionary<string, string>
        {
            [HostLabels.Connection] = Guid.NewGuid().ToString("N"),
            [HostLabels.Owner] = labels[HostLabels.Owner] + "0",
        };
        var saved = await CreateContainerAsync($"foreign-{_id}-{random.Next()}", RedisImage, released);
        var releasedImage = (await _client.Images.CommitContainerChangesAsync(new() { ContainerID = saved })).ID;
        await CreateContainerAsync(CreateName(), releasedImage, labels: null);
        await _client.Volumes.CreateAsync(new VolumesCreateParameters { Name = CreateName() + "-data-backup", Labels = released });

        string CreateName() => string.Create(CultureInfo.InvariantCulture, $"armadillo-foreign-{_id}-{random.Next():x8}");
    }

    private async Task StartHostAsync(string subject, string launcher)
    {
        var program = Path.Combine(AppContext.BaseDirectory, "container-host");
        var host = Process.Start(new ProcessStartInfo(program, [Root, $"{subject}-{_id}", RedisImage, "2"])
        {
            RedirectStandardOutput = true,
            Environment = { ["ARMADILLO_LAUNCHER"] = launcher },
        })!;
        _hosts.Add(host);
        while (await host.StandardOutput.ReadLineAsync() is { } line && line != "Running server-2")
        {
        }
    }

    private Task SweepAsync(DateTimeOffset now) => new AbandonedResources(_client, now, NullLogger.Instance).DeleteAsync();

    private async Task<string> CreateContainerAsync(string name, string image, IDictionary<string, string>? labels)
    {
        var parameters = new CreateContainerParameters { Name = name, Image = image, HostConfig = new() { NetworkMode = "none" } };
        parameters.Labels = labels ?? parameters.Labels;
        return (await _client.Containers.CreateContainerAsync(parameters)).ID;
    }

    private async Task<List<string>> ListAsync(string subject)
    {
        var containers = await _client.Containers.ListContainersAsync(new ContainersListParameters { All = true });
        IEnumerable<string> names =
        [
            .. containers.SelectMany(container => container.Names ?? []).Select(name => name.TrimStart('/')),
            .. (await _client.Networks.ListNetworksAsync()).Select(network => network.Name),
            .. ((await _client.Volumes.ListAsync(CancellationToken.None)).Volumes ?? []).Select(volume => volume.Name),
        ];
        return [.. names.Where(name => name.Contains($"{subject}-{_id}", StringComparison.Ordinal)).Order(StringComparer.Ordinal)];
    }

    private async Task DeleteForeignAsync()
    {
        foreach (var id in await Engine.GetContainerIdsAsync($"foreign-{_id}"))
        {
            await _client.Containers.RemoveContainerAsync(id, new ContainerRemoveParameters { Force = true });
        }

        foreach (var name in await Engine.GetNetworkNamesAsync($"foreign-{_id}"))
        {
            await _client.Networks.DeleteNetworkAsync(name);
        }

        foreach (var name in await ListAsync("foreign"))
        {
            await _client.Volumes.RemoveAsync(name);
        }
    }
}
