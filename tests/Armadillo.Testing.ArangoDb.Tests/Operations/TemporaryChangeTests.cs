using Armadillo.Testing.ArangoDb.Tests.Processes;

namespace Armadillo.Testing.ArangoDb.Tests.Operations;

[Slow]
public sealed class TemporaryChangeTests(SharedCluster shared) : IClassFixture<SharedCluster>
{
    private ArangoCluster Cluster => shared.Cluster;

    [Fact]
    public async Task The_supervision_is_paused_during_cluster_maintenance()
    {
        var server = Cluster.DbServers[0];

        await using (await Cluster.StartMaintenanceAsync())
        {
            Assert.Equal("Maintenance", (await Cluster.Agency.ReadAsync(AgencyPath.Supervision / "State" / "Mode"))!.ToString());
            await server.RestartAsync();
        }

        await Cluster.WaitForHealthAsync(server, ServerHealth.Good);
        Assert.Equal("Normal", (await Cluster.Agency.ReadAsync(AgencyPath.Supervision / "State" / "Mode"))!.ToString());
    }

    [Fact]
    public async Task A_server_restarts_with_other_options_until_this_is_undone()
    {
        var server = Cluster.DbServers[0];
        var before = server.Instance.Plan.Arguments;

        await using (await Cluster.RestartWithAsync(server, StartupOptions.None.With("log.level", "debug")))
        {
            Assert.Contains("--log.level=debug", server.Instance.Plan.Arguments);
        }

        Assert.Equal(before, server.Instance.Plan.Arguments);
        await Cluster.WaitForHealthAsync(server, ServerHealth.Good);
    }

    [Fact]
    public async Task A_server_in_maintenance_that_dies_is_not_replaced()
    {
        await using var shortLimits = await shared.DetectFailuresSoonAsync();
        await using var maintained = await shared.CreateCollectionAsync("maintained", shards: 1, copies: 2);
        var follower = (await Cluster.GetShardsAsync("maintained"))[0].Followers[0];

        await using (await Cluster.StartMaintenanceAsync(follower))
        {
            await follower.KillAsync();
            await Cluster.WaitForHealthAsync(follower, ServerHealth.Failed);
            Assert.Equal(follower, (await Cluster.GetShardsAsync("maintained"))[0].Followers[0]);
            await follower.RestartAsync();
            await Cluster.WaitForHealthAsync(follower, ServerHealth.Good);
        }

        Assert.Null(await Cluster.Agency.ReadAsync(AgencyPath.Current / "MaintenanceDBServers" / follower.Id!));
    }

    [Fact]
    public async Task Undoing_a_log_level_change_restores_the_previous_level()
    {
        var before = await GetLevelsAsync();

        await using (await Cluster.SetLogLevelAsync("replication", ArangoLogLevel.Trace, ArangoRole.DbServer))
        {
            Assert.Equal(["TRACE", "TRACE", "TRACE"], await GetLevelsAsync());
        }

        Assert.Equal(before, await GetLevelsAsync());
        var unknown = await Assert.ThrowsAsync<ArgumentException>(() => Cluster.SetLogLevelAsync("replicatoin", ArangoLogLevel.Trace));
        Assert.Contains("has no log topic 'replicatoin'. The topics are: ", unknown.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Changes_of_one_setting_that_end_in_the_order_of_their_starts_leave_nothing_behind()
    {
        var (levels, gracePeriod) = (await GetLevelsAsync(), await GetGracePeriodAsync());
        TemporaryChange[] changes =
        [
            await Cluster.SetLogLevelAsync("replication", ArangoLogLevel.Debug, Cluster.DbServers[0]),
            await Cluster.SetLogLevelAsync("replication", ArangoLogLevel.Trace, ArangoRole.DbServer),
            await Cluster.SetLogLevelAsync("replication", ArangoLogLevel.Fatal, Cluster.DbServers[0]),
            await Cluster.Agency.ConfigureAsync(gracePeriod: TimeSpan.FromSeconds(70)),
            await Cluster.Agency.ConfigureAsync(gracePeriod: TimeSpan.FromSeconds(80)),
        ];

        foreach (var change in changes)
        {
            await change.UndoAsync();
        }

        Assert.Equal(levels, await GetLevelsAsync());
        Assert.Equal(gracePeriod, await GetGracePeriodAsync());
    }

    private async Task<double> GetGracePeriodAsync() =>
        (double)(await Cluster.Agents[0].GetAsync("/_api/agency/config"))["configuration"]!["supervision grace period"]!;

    private async Task<IEnumerable<string>> GetLevelsAsync() =>
        (await Task.WhenAll(Cluster.DbServers.Select(s => s.GetAsync("/_admin/log/level")))).Select(levels => levels["replication"]!.ToString());
}
