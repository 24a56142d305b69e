using Armadillo.ArangodEmulator.Tests.Agency;
using Armadillo.ArangodEmulator.Tests.Processes;

namespace Armadillo.ArangodEmulator.Tests.Cluster;

[Slow]
public sealed class InterruptedStartTests
{
    private static readonly string[] DbServers = ["db1", "db2"];

    [Fact]
    public async Task A_coordinator_that_is_stopped_while_it_waits_for_dbservers_logs_off()
    {
        await using var cluster = new TestCluster();
        cluster.StartAgent("agent");
        var coordinator = cluster.StartCoordinator("coordinator");
        await coordinator.WaitForAsync("[d4db4]");
        coordinator.Signal(Signals.Terminate);
        Assert.Equal(0, await coordinator.WaitForExitAsync());
        await coordinator.WaitForAsync("[4bcb9]");
        Assert.Empty((await cluster.ReadAgencyAsync("arango", "Current", "Coordinators"))!.AsObject());
        Assert.Single((await cluster.ReadAgencyAsync("arango", "Plan", "Coordinators"))!.AsObject());
    }

    [Fact]
    public async Task A_dbserver_that_waits_for_its_agency_can_be_stopped()
    {
        await using var cluster = new TestCluster();
        var waiting = cluster.StartDbServer("db1");
        await waiting.WaitForAsync("[0d924]");
        waiting.Signal(Signals.Terminate);
        Assert.Equal(0, await waiting.WaitForExitAsync());
    }

    [Fact]
    public async Task Another_coordinator_sets_the_cluster_up_when_the_first_one_died_while_it_did()
    {
        await using var cluster = new TestCluster();
        var first = await StartInterruptedAsync(cluster);
        await first.KillAsync();
        Array.ForEach(DbServers, n => cluster[n].Signal(Signals.Continue));

        await cluster.StartCoordinator("second").WaitUntilReadyAsync();
        Assert.Equal($"{cluster.IdOf("second")}: done", (string?)await cluster.ReadAgencyAsync("arango", "Bootstrap"));
    }

    [Fact]
    public async Task A_coordinator_that_was_only_taken_for_dead_leaves_the_work_to_the_other_and_becomes_ready()
    {
        await using var cluster = new TestCluster();
        var first = await StartInterruptedAsync(cluster);
        await first.SuspendAsync();
        Array.ForEach(DbServers, n => cluster[n].Signal(Signals.Continue));
        await cluster.StartCoordinator("second").WaitUntilReadyAsync();

        first.Signal(Signals.Continue);
        await first.WaitUntilReadyAsync();

        Assert.Equal($"{cluster.IdOf("second")}: done", (string?)await cluster.ReadAgencyAsync("arango", "Bootstrap"));
    }

    /// <summary>A coordinator that has begun to set the cluster up and cannot finish, because the DB servers are suspended.</summary>
    private static async Task<EmulatorProcess> StartInterruptedAsync(TestCluster cluster)
    {
        cluster.StartAgent("agent", "--agency.supervision-ok-threshold", "1.5", "--agency.supervision-grace-period", "3");
        foreach (var name in DbServers)
        {
            await cluster.StartDbServer(name).WaitUntilReadyAsync();
        }

        await Task.WhenAll(DbServers.Select(n => cluster[n].SuspendAsync()));
        var first = cluster.StartCoordinator("coordinator");
        await Eventually.Async(async () =>
            (string?)await cluster.ReadAgencyAsync("arango", "Bootstrap") is { } holder && holder == cluster.IdOf("coordinator"));
        return first;
    }
}
