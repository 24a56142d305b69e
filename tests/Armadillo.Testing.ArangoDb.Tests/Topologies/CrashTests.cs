using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.ArangoDb.Tests.Processes;

namespace Armadillo.Testing.ArangoDb.Tests.Topologies;

public sealed class CrashTests : IAsyncLifetime
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);

    private readonly Lab _lab = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _lab.DisposeAsync().AsTask();

    [Fact]
    [Trait(Needs.Trait, Needs.Emulator)]
    [Slow]
    public async Task A_crash_ends_pending_waits_and_requests_with_the_crash_report()
    {
        var cluster = await _lab.Starter.StartAsync(Lab.Cluster with { Agents = 1, DbServers = 3 });
        await using var disposal = cluster;
        var victim = cluster.DbServers[0];
        await cluster.DbServers[1].SuspendAsync();

        // Their own timeouts cannot end them during the test.
        var wait = cluster.WaitForHealthAsync(cluster.DbServers[2], ServerHealth.Failed, TimeSpan.FromHours(1));
        var request = cluster.DbServers[1].SendAsync(HttpMethod.Get, "/_api/version", body: null, TimeSpan.FromHours(1), default);
        var lastLine = victim.Instance.Log.Tail(1).Single().Text;

        RunningProcess.Signal(victim.Instance.LastProcess!.Value, RunningProcess.SigKill);

        foreach (var pending in new Task[] { wait, request })
        {
            var crash = await Assert.ThrowsAsync<InstanceCrashedException>(() => pending.WaitAsync(WaitTimeout));
            Assert.Equal("dbserver-1", crash.Report.Instance);
            Assert.Equal(ProcessSignal.Kill, crash.Report.Exit.Signal);
            Assert.Contains("dbserver-1", crash.Message, StringComparison.Ordinal);
            Assert.Contains("SIGKILL", crash.Message, StringComparison.Ordinal);
            Assert.Contains("the arangod emulator", crash.Message, StringComparison.Ordinal);
            Assert.Contains($"| {lastLine}", crash.Message, StringComparison.Ordinal);
        }

        Assert.Equal(InstanceState.Crashed, victim.State);
        await Assert.ThrowsAsync<InstanceCrashedException>(() => cluster.GetHealthAsync());
        await AssertNothingIsLeftAsync(cluster);
        Assert.True(Directory.Exists(cluster.Topology.Workspace.Directory));
    }

    [Fact]
    public async Task A_server_can_be_restarted_after_its_crash_is_accepted()
    {
        var single = await _lab.Starter.StartAsync(Lab.SingleServer);
        await using var disposal = single;
        RunningProcess.Signal(single.Server.Instance.LastProcess!.Value, RunningProcess.SigKill);
        await Assert.ThrowsAsync<InstanceCrashedException>(
            () => single.Topology.CancelOnCrashAsync(token => Task.Delay(Timeout.Infinite, token)).WaitAsync(WaitTimeout));

        single.Topology.CrashReports.Accept();
        await single.Server.RestartAsync();

        Assert.Equal(200, (await single.Server.SendAsync(HttpMethod.Get, "/_api/version")).Status);
        var stop = await single.StopAsync();
        Assert.True(stop.IsClean, string.Join('\n', stop.Instances));
        Assert.Contains("single-1 crashed", stop.KeepReason, StringComparison.Ordinal);
    }

    [Fact]
    [Trait(Needs.Trait, Needs.Emulator)]
    [Slow]
    public async Task A_server_that_ignores_SIGTERM_is_killed_after_the_grace_period_and_its_data_is_kept()
    {
        var single = await _lab.Starter.StartAsync(Lab.SingleServer with
        {
            StopGracePeriod = TimeSpan.FromSeconds(1),
            Options = StartupOptions.None.With("emulator.ignore-sigterm", "true"),
        });
        await using var disposal = single;

        var stop = await single.StopAsync();

        var end = Assert.Single(stop.Instances);
        Assert.True(end.WasForced);
        Assert.False(end.IsClean);
        Assert.Equal(ProcessSignal.Kill, end.Exit!.Signal);
        Assert.Empty(single.Topology.CrashReports.All);
        Assert.Contains("unclean stop", stop.KeepReason, StringComparison.Ordinal);
        await AssertNothingIsLeftAsync(single);
    }

    private static async Task AssertNothingIsLeftAsync(ArangoTopology topology)
    {
        var processes = topology.Servers.Select(s => s.Instance.LastProcess!.Value).ToList();
        await topology.StopAsync();
        Assert.All(processes, p => Assert.False(RunningProcess.IsRunning(p), p.ToString()));
        Assert.All(topology.Servers, s => Assert.True(RunningProcess.IsPortFree(s.Endpoint.Port), s.ToString()));
    }
}
