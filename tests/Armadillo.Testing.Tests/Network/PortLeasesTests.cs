using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Armadillo.Testing.Network;

namespace Armadillo.Testing.Tests.Network;

public sealed class PortLeasesTests
{
    [Fact]
    public void No_port_is_leased_twice_in_one_process()
    {
        var (one, other) = (new PortLeases(PortRange.Default), new PortLeases(PortRange.Default));
        var leases = Enumerable.Range(0, 200).AsParallel().WithDegreeOfParallelism(4).Select(i => (i % 2 == 0 ? one : other).LeaseAny()).ToList();
        try
        {
            Assert.Equal(200, leases.Select(l => l.Port).Distinct().Count());
            Assert.All(leases, l => Assert.InRange(l.Port, PortRange.Default.First, PortRange.Default.Last));
        }
        finally
        {
            leases.ForEach(l => l.Dispose());
        }
    }

    [Fact]
    public void A_lease_outlives_its_listener_and_ends_when_disposed()
    {
        var lease = new PortLeases(PortRange.Default).LeaseAny();
        using (var listener = new TcpListener(IPAddress.Loopback, lease.Port))
        {
            listener.Start();
        }

        var refusal = Assert.Throws<PortException>(() => PortLeases.Lease(lease.Port));
        Assert.Contains(string.Create(CultureInfo.InvariantCulture, $"Port {lease.Port} is leased to another topology"), refusal.Message, StringComparison.Ordinal);

        lease.Dispose();
        PortLeases.Lease(lease.Port).Dispose();
    }

    [Fact]
    [Slow]
    public void A_released_port_can_be_leased_again_while_processes_are_starting()
    {
        using var enough = new CancellationTokenSource();
        var starting = new Thread(() =>
        {
            while (!enough.IsCancellationRequested)
            {
                using var process = Process.Start("true");
                process.WaitForExit();
            }
        });
        starting.Start();
        try
        {
            using var claimed = new PortLeases(PortRange.Default).LeaseAny();
            var port = claimed.Port;
            claimed.Dispose();
            for (var i = 0; i < 3000; i++)
            {
                PortLeases.Lease(port).Dispose();
            }
        }
        finally
        {
            enough.Cancel();
            starting.Join();
        }
    }

    [Fact]
    public void A_port_in_use_is_rejected_and_not_leased()
    {
        // Chosen by the operating system, because other tests lease ports from the library's range at the same time.
        int port;
        using (var listener = new TcpListener(IPAddress.Loopback, 0))
        {
            listener.Start();
            port = ((IPEndPoint)listener.LocalEndpoint).Port;
            var refusal = Assert.Throws<PortException>(() => PortLeases.Lease(port));
            Assert.Contains(string.Create(CultureInfo.InvariantCulture, $"Port {port} is taken by another process"), refusal.Message, StringComparison.Ordinal);
        }

        PortLeases.Lease(port).Dispose();
    }

    [Fact]
    public void A_range_without_a_free_port_is_reported_with_a_hint()
    {
        using var only = new PortLeases(PortRange.Default).LeaseAny();
        var range = new PortRange(only.Port, only.Port);

        var refusal = Assert.Throws<PortException>(() => new PortLeases(range).LeaseAny());

        Assert.Equal($"No free port in {range}: all 1 are leased or taken. Widen the option Ports or end what holds them.", refusal.Message);
    }

    [Fact]
    [Slow]
    public async Task A_stopped_instance_keeps_its_port_until_its_topology_stops()
    {
        await using var one = new TestServiceContainer();
        await using var other = new TestServiceContainer();
        await using var topology = await one.Starter.StartAsync(Sleeper(null));
        var port = topology["a"].Endpoint!.Port;

        await topology["a"].StopAsync();
        var refusal = await Assert.ThrowsAsync<SpecException>(() => other.Starter.PlanAsync(Sleeper(port)));
        Assert.Contains("is leased to another topology on this machine", refusal.Message, StringComparison.Ordinal);
        await topology["a"].StartAsync();
        Assert.Equal(port, topology["a"].Endpoint!.Port);

        await topology.StopAsync();
        using var plan = await other.Starter.PlanAsync(Sleeper(port));
        Assert.Equal(port, plan.Instances[0].Allocation.Port);
    }

    [Fact]
    [Slow]
    public async Task All_busy_fixed_ports_are_reported_together_and_other_leases_are_released()
    {
        await using var container = new TestServiceContainer();
        using var first = new PortLeases(PortRange.Default).LeaseAny();
        using var second = new PortLeases(PortRange.Default).LeaseAny();
        var free = new PortLeases(PortRange.Default).LeaseAny();
        free.Dispose();
        var spec = Sleeper(free.Port);
        spec = spec with { Instances = [.. spec.Instances, .. Sleeper(first.Port, "b").Instances, .. Sleeper(second.Port, "c").Instances] };

        var refusal = await Assert.ThrowsAsync<SpecException>(() => container.Starter.PlanAsync(spec));

        Assert.Equal(2, refusal.Problems.Count);
        Assert.StartsWith("Port 'main' of instance 'b'", refusal.Problems[0], StringComparison.Ordinal);
        Assert.Empty(Directory.EnumerateDirectories(container.Root));
        PortLeases.Lease(free.Port).Dispose();
    }

    private static TopologySpec Sleeper(int? port, string name = "a") => new()
    {
        Name = "sleeper",
        Instances =
        [
            new InstanceSpec
            {
                Name = name,
                Role = "sleeper",
                Program = "sleep",
                Arguments = _ => ["1000"],
                Ports = [new PortSpec("main", port)],
                Stop = new StopSpec { IsSignalExitClean = true },
            },
        ],
    };
}
