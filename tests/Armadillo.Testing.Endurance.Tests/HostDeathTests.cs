using System.Diagnostics;
using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Armadillo.Testing.Endurance.Tests;

/// <summary>
/// A host with a topology of eight instances on leased ports dies: two instances are suspended, one ignores SIGTERM, one has a
/// daemon in a session of its own. The long form is scripts/topology-host-death.sh.
/// </summary>
public sealed class HostDeathTests(ITestOutputHelper output) : TestsInDirectory("endurance-")
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);


    [Theory]
    [InlineData("SIGKILL", 1)]
    [InlineData("SIGKILL to the group", 4)]
    [InlineData("failfast", 4)]
    [InlineData("exit", 4)]
    public async Task Neither_processes_nor_ports_outlive_the_host(string death, int divisor)
    {
        var rounds = Math.Max(1, Programs.GetCount("HOST_DEATH_ROUNDS", Matrix.Choose(usual: 1, inMatrix: 10)) / divisor);
        for (var round = 0; round < rounds; round++)
        {
            using var host = await DoomedTopologyHost.StartAsync(Root);
            Assert.Equal(8, host.Ports.Count);
            Assert.InRange(host.Processes.Count, 12, 20);

            var elapsed = await Task.Factory.StartNew(() => KillAndWait(host, death), TaskCreationOptions.LongRunning);

            var alive = host.Processes.Count(process => ProcessEntry.IsRunning(process.Pid, process.StartTicks));
            var held = await CountHeldPortsAsync(host.Ports);
            Report(string.Create(CultureInfo.InvariantCulture, $"{death}: {alive} of {host.Processes.Count} alive, {held} of {host.Ports.Count} ports held after {elapsed:F0} ms"));
            Assert.Equal((0, 0), (alive, held));
        }
    }

    [Fact]
    public async Task Servers_of_a_killed_host_end_without_the_guardian_too()
    {
        using var host = await DoomedTopologyHost.StartAsync(Root, isPortable: true);
        Assert.InRange(host.Processes.Count, 9, 20);

        await Task.Factory.StartNew(() => KillAndWait(host, "SIGKILL"), TaskCreationOptions.LongRunning);

        Assert.DoesNotContain(host.Processes, process => ProcessEntry.IsRunning(process.Pid, process.StartTicks));
    }

    [Fact]
    public async Task The_directory_of_a_dead_host_is_deleted_by_the_next_run()
    {
        using var dead = await DoomedTopologyHost.StartAsync(Root);
        using var living = await DoomedTopologyHost.StartAsync(Root);
        await PlanNextRunAsync([]);
        Assert.True(Directory.Exists(dead.Workspace), "swept while its host was alive");

        KillAndWait(dead, "SIGKILL");
        Assert.True(Directory.Exists(dead.Workspace), "gone before anybody could read its logs");
        await PlanNextRunAsync([]);

        Assert.False(Directory.Exists(dead.Workspace), "not swept by the next run");
        Assert.True(Directory.Exists(living.Workspace), "swept although its host lives");
    }

    /// <summary>Ends the host, waits for its exit, and returns the milliseconds from then to the exit of its last process.</summary>
    private static double KillAndWait(DoomedTopologyHost host, string death)
    {
        using var pause = new ManualResetEventSlim();
        host.Die(death);
        var patience = Stopwatch.StartNew();
        while (host.IsRunning && patience.Elapsed < WaitTimeout)
        {
            pause.Wait(1);
        }

        var clock = Stopwatch.StartNew();
        while (host.Processes.Any(process => ProcessEntry.IsRunning(process.Pid, process.StartTicks)) && clock.Elapsed < WaitTimeout)
        {
            pause.Wait(1);
        }

        return clock.Elapsed.TotalMilliseconds;
    }

    /// <summary>Tries to lease the same ports again, which fails for each one that is still leased or in use.</summary>
    private async Task<int> CountHeldPortsAsync(IReadOnlyList<int> ports)
    {
        try
        {
            await PlanNextRunAsync(ports);
            return 0;
        }
        catch (SpecException e)
        {
            output.WriteLine(e.Message);
            return e.Problems.Count;
        }
    }

    private async Task PlanNextRunAsync(IReadOnlyList<int> ports)
    {
        await using var provider = Programs.CreateProvider(Root);
        using var plan = await provider.GetRequiredService<ITopologyStarter>().PlanAsync(new TopologySpec
        {
            Name = "heir",
            Instances = [new InstanceSpec { Name = "heir", Role = "heir", Program = "/bin/true", Ports = [.. ports.Select(port => new PortSpec($"{port}", port))] }],
        });
    }

    private void Report(string line)
    {
        output.WriteLine(line);
        Programs.Record(line);
    }
}
