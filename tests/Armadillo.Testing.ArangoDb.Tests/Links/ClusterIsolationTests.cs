using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Tests.Links;

public sealed class ClusterIsolationTests : IAsyncLifetime
{
    private readonly Lab _lab = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _lab.DisposeAsync().AsTask();

    [Fact]
    [Slow]
    public async Task An_isolated_dbserver_fails_stays_reachable_from_the_test_and_recovers()
    {
        // One agent only: after a change of its leader, the agency reports no server as FAILED for a minute.
        await using var cluster = await _lab.Starter.StartAsync(Lab.Cluster with { Agents = 1, AllowLinkFaults = true });
        var (victim, coordinator) = (cluster.DbServers[0], cluster.Coordinators[0]);
        Assert.Equal(
            $"tcp://{victim.Instance.PeerEndpoint!.Authority}", (await cluster.GetHealthAsync()).Single(r => r.Id == victim.Id).Endpoint);
        var endpoints = (await coordinator.GetAsync("/_api/cluster/endpoints"))["endpoints"]!.AsArray();
        Assert.Equal($"tcp://{coordinator.ClientEndpoint.Authority}", endpoints.Single()!["endpoint"]!.ToString());

        await using (await cluster.Faults.IsolateAsync(victim))
        {
            await cluster.WaitForHealthAsync(victim, ServerHealth.Failed);
            await cluster.WaitForHealthAsync(cluster.DbServers[1], ServerHealth.Good);
            Assert.NotNull(await victim.GetAsync("/_api/version"));
        }

        await cluster.WaitForHealthAsync(victim, ServerHealth.Good);
        await cluster.WaitUntilHealthyAsync();
        var stop = await cluster.StopAsync();
        Assert.True(stop.IsClean, string.Join('\n', stop.Instances));
    }

    [Fact]
    public async Task Servers_advertise_link_addresses_and_listen_on_their_own_ports()
    {
        using var plan = await _lab.PlanAsync(Lab.Cluster with { Agents = 1, AllowLinkFaults = true });
        var (agent, dbServer, coordinator) = (plan.Instances[0], plan.Instances[1], plan.Instances[^1]);
        string Direct(InstancePlan instance) => $"tcp://127.0.0.1:{instance.Allocation.Port}";
        string Linked(InstancePlan instance) => $"tcp://127.0.0.1:{instance.Allocation.PeerPort}";

        Assert.Equal(8, plan.Instances.SelectMany(i => new[] { i.Allocation.Port, i.Allocation.PeerPort }).Distinct().Count());
        Assert.All(plan.Instances, instance => Assert.Contains($"--server.endpoint={Direct(instance)}", instance.Arguments));
        Assert.Contains($"--agency.my-address={Linked(agent)}", agent.Arguments);
        Assert.Contains($"--agency.endpoint={Linked(agent)}", agent.Arguments);
        foreach (var instance in new[] { dbServer, coordinator })
        {
            Assert.Contains($"--cluster.my-address={Linked(instance)}", instance.Arguments);
            Assert.Contains($"--cluster.agency-endpoint={Linked(agent)}", instance.Arguments);
        }

        Assert.Contains($"--cluster.my-advertised-endpoint=tcp://127.0.0.1:{coordinator.Allocation.ClientPort}", coordinator.Arguments);
        Assert.DoesNotContain(dbServer.Arguments, a => a.StartsWith("--cluster.my-advertised-endpoint", StringComparison.Ordinal));
    }

    [Fact]
    public void Adjust_overrides_the_properties_of_the_spec() =>
        Assert.False((new AgencySpec { Arangod = Lab.Agency.Arangod, AllowLinkFaults = true, Adjust = topology => topology with { AllowLinkFaults = false } }).ToTopologySpec().AllowLinkFaults);
}
