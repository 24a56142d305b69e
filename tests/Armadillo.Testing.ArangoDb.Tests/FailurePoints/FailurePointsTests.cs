using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.ArangoDb.Tests.FailurePoints;

[Trait(Needs.Trait, Needs.Emulator)]
public sealed class FailurePointsTests : IAsyncLifetime
{
    private const string RemovalFails = "RocksDBCollection::removeFail1Always";

    private readonly Lab _lab = new();
    private ArangoCluster _cluster = null!;

    public async Task InitializeAsync() => _cluster = await _lab.Starter.StartAsync(
        Lab.Cluster with { Agents = 1, Options = StartupOptions.None.With("emulator.failure-tests", "true") });

    public async Task DisposeAsync()
    {
        await _cluster.DisposeAsync();
        await _lab.DisposeAsync();
    }

    [Fact]
    public async Task The_points_of_an_instance_are_those_of_its_server_and_refuse_what_it_lacks()
    {
        var server = _cluster.DbServers[0];
        var points = server.Instance.FailurePoints;

        await using (var point = await points.SetAsync(RemovalFails, Fail.Enable()))
        {
            Assert.Equal([RemovalFails], await _cluster.FailurePoints.ListAsync(server));
            await Assert.ThrowsAsync<NotSupportedException>(() => point.WaitForHitAsync());
        }

        var refusal = await Assert.ThrowsAsync<NotSupportedException>(() => points.SetAsync(RemovalFails, Fail.Enable().Once()));
        Assert.StartsWith("dbserver-1 does not support Once", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(await _cluster.FailurePoints.ListAsync(server));
    }

    [Fact]
    public async Task A_failure_point_is_set_on_the_selected_servers_until_its_handle_is_disposed()
    {
        var points = _cluster.FailurePoints;
        Assert.True(await points.AreAvailableAsync());

        await using (var point = await points.SetAsync(_cluster.DbServers, "HeartbeatThread::sendServerState"))
        {
            Assert.Equal(["HeartbeatThread::sendServerState"], await points.ListAsync(_cluster.DbServers[0]));
            Assert.Equal(["HeartbeatThread::sendServerState"], await points.ListAsync(_cluster.DbServers[1]));
            Assert.Empty(await points.ListAsync(_cluster.Coordinators[0]));
            await point.ClearAsync();
            await point.ClearAsync();
        }

        Assert.Empty(await points.ListAsync(_cluster.DbServers[0]));
        await points.SetAsync(ArangoRole.Coordinator, "removeServer::noRetry");
        await points.SetAsync(ServerSelection.Named("dbserver-2"), "RocksDBCollection::modifyFail2Always");
        Assert.Equal(["removeServer::noRetry"], await points.ListAsync(_cluster.Coordinators[0]));
        await points.ClearAsync();
        Assert.Empty(await points.ListAsync(_cluster.Coordinators[0]));
        Assert.Empty(await points.ListAsync(_cluster.DbServers[1]));
        await points.ResetRaceControlAsync();
    }

    [Fact]
    public async Task The_disposal_of_a_failure_point_never_replaces_the_exception_of_its_user()
    {
        var server = _cluster.DbServers[0];
        var point = await _cluster.FailurePoints.SetAsync(ServerSelection.Named(server.Name), RemovalFails);
        await server.SuspendAsync();

        await point.DisposeAsync();
        await Assert.ThrowsAsync<FailurePointException>(() => point.ClearAsync());

        Assert.Contains(
            _cluster.Topology.Events.Events,
            e => $"{e}".Contains($"not undone yet: failure point {RemovalFails} on dbserver-1", StringComparison.Ordinal));
        await server.ResumeAsync();
        await point.ClearAsync();
    }

    [Fact]
    public async Task A_crash_report_names_the_failure_points_that_are_set()
    {
        await _cluster.FailurePoints.SetAsync(ServerSelection.Named("dbserver-2"), RemovalFails);
        var victim = _cluster.Topology["dbserver-1"];

        await victim.SignalAsync(ProcessSignal.Kill);
        var crash = await Assert.ThrowsAsync<InstanceCrashedException>(() => _cluster.Topology.CancelOnCrashAsync(token => Task.Delay(TimeSpan.FromMinutes(2), token)));

        Assert.Equal("dbserver-1", crash.Report.Instance);
        Assert.Equal($"failure point {RemovalFails} on dbserver-2", crash.Report.Circumstances[0]);
        Assert.Contains(crash.Report.OtherInstances, other => other.StartsWith("dbserver-2 is Running", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_empty_selection_is_an_error_that_lists_the_candidates()
    {
        var error = await Assert.ThrowsAsync<ArgumentException>(
            () => _cluster.FailurePoints.SetAsync(ServerSelection.Named("dbserver-7"), RemovalFails));

        Assert.Equal(
            "No server matches the selection 'those named dbserver-7'. The servers are: agent-1 (Agent, Running), dbserver-1 (DbServer, Running), "
            + "dbserver-2 (DbServer, Running), coordinator-1 (Coordinator, Running).",
            error.Message);
    }

    [Fact]
    public async Task CrashAsync_causes_an_expected_exit_and_a_restart_clears_the_failure_points()
    {
        var victim = _cluster.DbServers[0];
        var point = await _cluster.FailurePoints.SetAsync(victim, RemovalFails);

        var report = await _cluster.FailurePoints.CrashAsync(victim);

        Assert.Equal((victim.Name, ProcessSignal.Kill), (report.Instance, report.Exit.Signal));
        Assert.Contains(report.ImportantLines, line => line.Text.Contains("{crash}", StringComparison.Ordinal));
        Assert.Null(_cluster.Topology.CrashReports.FirstUnaccepted);
        Assert.Equal(InstanceState.Stopped, victim.State);
        await point.DisposeAsync();
        await victim.RestartAsync();
        Assert.Empty(await _cluster.FailurePoints.ListAsync(victim));
        await _cluster.WaitUntilHealthyAsync();
    }
}
