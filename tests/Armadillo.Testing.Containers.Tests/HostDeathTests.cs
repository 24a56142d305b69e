using System.Diagnostics;
using System.Globalization;
using Armadillo.Testing.Containers.Engines;
using Docker.DotNet.Models;
using Xunit.Abstractions;

namespace Armadillo.Testing.Containers.Tests;

/// <summary>
/// No container outlives its test host. The variable HOST_DEATH_ROUNDS repeats the test, and HOST_DEATH_LOG names a file that gets a line for each
/// death, with the time until all containers were gone (scripts/container-host-death.sh).
/// </summary>
[Slow]
public sealed class HostDeathTests(ITestOutputHelper output) : ContainerTest
{
    private static readonly TimeSpan DeletionTimeout = TimeSpan.FromMinutes(1);
    private static readonly int _rounds = int.Parse(Environment.GetEnvironmentVariable("HOST_DEATH_ROUNDS") ?? "2", CultureInfo.InvariantCulture);
    private static readonly string? _log = Environment.GetEnvironmentVariable("HOST_DEATH_LOG");

    private static int Containers => _log is null ? 2 : 5;

    [Fact]
    [Needs("container-engine")]
    public async Task No_container_outlives_a_host_that_is_killed()
    {
        for (var round = 0; round < _rounds; round++)
        {
            // Even rounds wait until all containers run, odd ones until one is being created.
            var moment = round % 2 == 0 ? $"Running server-{Containers}" : $"Starting server-{1 + (round / 2 % Containers)}";
            var name = $"doomed-{Guid.NewGuid():N}";
            using var host = await StartHostAsync(name, moment);

            // After the delay, the engine may have started the operation or be halfway through it.
            await Task.Delay(round * 13 % 150);
            await KillAsync(host, name);
        }
    }

    [Fact]
    [Needs("container-engine")]
    public async Task No_container_outlives_a_host_whose_engine_is_on_the_network()
    {
        using var engine = EnginePort.Open();
        var name = $"remote-{Guid.NewGuid():N}";
        using var host = await StartHostAsync(name, $"Running server-{Containers}", $"tcp://127.0.0.1:{engine.Port}");

        await KillAsync(host, name);
    }

    [Fact]
    [Needs("container-engine")]
    public Task The_guardian_deletes_what_the_engine_creates_after_the_death_of_the_host() => CreateAfterDeathAsync("Automatic");

    [Fact]
    [Needs("container-engine")]
    public Task Without_a_guardian_a_shell_deletes_it() => CreateAfterDeathAsync("Portable");

    /// <summary>Does what a busy engine does with requests that were under way: completes them when all else has been deleted.</summary>
    private async Task CreateAfterDeathAsync(string launcher)
    {
        var name = $"late-{Guid.NewGuid():N}";
        using var client = Engine.Connect();
        using var host = await StartHostAsync(name, $"Running server-{Containers}", launcher: launcher);
        var labels = (await client.Containers.InspectContainerAsync((await Engine.GetContainerIdsAsync(name))[0])).Config!.Labels!;
        await KillAsync(host, name);

        await client.Containers.CreateContainerAsync(new() { Name = name, Image = RedisImage, Labels = HostLabels.AddName(labels, name) });
        await client.Networks.CreateNetworkAsync(
            new() { Name = $"armadillo-{name}", Labels = HostLabels.AddName(labels, $"armadillo-{name}") });

        Assert.Empty(await WaitUntilGoneAsync(() => Engine.GetContainerIdsAsync(name), DeletionTimeout));
        Assert.Empty(await WaitUntilGoneAsync(() => Engine.GetNetworkNamesAsync(name), DeletionTimeout));
    }

    /// <summary>Starts a test host and returns when it has printed the line.</summary>
    private async Task<Process> StartHostAsync(string topologyName, string line, string? engine = null, string launcher = "Automatic")
    {
        var program = Path.Combine(AppContext.BaseDirectory, "container-host");
        var host = Process.Start(new ProcessStartInfo(program, [Root, topologyName, RedisImage, $"{Containers}"])
        {
            RedirectStandardOutput = true,
            Environment =
            {
                ["DOCKER_HOST"] = engine ?? Environment.GetEnvironmentVariable("DOCKER_HOST"),
                ["ARMADILLO_LAUNCHER"] = launcher,
            },
        })!;
        while (await host.StandardOutput.ReadLineAsync() is { } printed && printed != line)
        {
        }

        return host;
    }

    /// <summary>Kills the host and waits until its containers and its network are gone.</summary>
    private async Task KillAsync(Process host, string topologyName)
    {
        Assert.False(host.HasExited, "the host ended before its time");
        host.Kill();
        var killed = Stopwatch.GetTimestamp();
        var left = await WaitUntilGoneAsync(() => Engine.GetContainerIdsAsync(topologyName), DeletionTimeout);
        var report = $"{topologyName}: {left.Count} left after {(int)Stopwatch.GetElapsedTime(killed).TotalMilliseconds} ms";
        output.WriteLine(report);
        if (_log is not null)
        {
            await File.AppendAllTextAsync(_log, report + "\n");
        }

        Assert.Empty(left);
        Assert.Empty(await WaitUntilGoneAsync(() => Engine.GetNetworkNamesAsync(topologyName), DeletionTimeout));

        // One that was being created may have appeared since.
        Assert.Empty(await WaitUntilGoneAsync(() => Engine.GetContainerIdsAsync(topologyName), DeletionTimeout));
    }

    /// <summary>Returns what is left after the timeout.</summary>
    private static async Task<IReadOnlyList<string>> WaitUntilGoneAsync(Func<Task<IReadOnlyList<string>>> list, TimeSpan timeout)
    {
        var began = Stopwatch.GetTimestamp();
        IReadOnlyList<string> left;
        while ((left = await list()).Count > 0 && Stopwatch.GetElapsedTime(began) < timeout)
        {
            await Task.Delay(20);
        }

        return left;
    }
}
