using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Tests.Time;

namespace Armadillo.Testing.ArangoDb.Tests.Shards;

public sealed class ShardTests(SharedCluster shared) : IClassFixture<SharedCluster>
{
    private ArangoCluster Cluster => shared.Cluster;

    [Fact]
    public async Task MoveShardAsync_makes_the_target_the_leader()
    {
        await using var moved = await shared.CreateCollectionAsync("moved", shards: 1, copies: 2);
        var shard = Assert.Single(await Cluster.GetShardsAsync("moved"));
        var target = Cluster.DbServers.Single(s => s != shard.Leader && !shard.Followers.Contains(s));

        await Cluster.MoveShardAsync(shard, target);

        await Cluster.WaitUntilInSyncAsync("moved");
        var now = Assert.Single(await Cluster.GetShardsAsync("moved"));
        Assert.Equal(target, now.Leader);
        Assert.True(now.IsInSync, now.ToString());
        Assert.Contains(await Cluster.GetJobsAsync(), job => job is { Type: "moveShard", State: ClusterJobState.Finished });
    }

    [Fact]
    public async Task A_follower_moves_without_waiting_and_a_job_that_cannot_end_is_cancelled()
    {
        await using var moving = await shared.CreateCollectionAsync("moving", shards: 1, copies: 2);
        var shard = Assert.Single(await Cluster.GetShardsAsync("moving"));
        var follower = Assert.Single(shard.Followers);
        var free = Cluster.DbServers.Single(server => server != shard.Leader && server != follower);

        Assert.Equal(ClusterJobState.Finished, (await Cluster.WaitForJobAsync(await Cluster.BeginShardMoveAsync(shard, follower, free))).State);
        await Cluster.WaitUntilInSyncAsync("moving");
        shard = Assert.Single(await Cluster.GetShardsAsync("moving"));
        Assert.Equal([free], shard.Followers);

        // The new copy never gets in sync.
        await follower.SuspendAsync();
        try
        {
            var job = await Cluster.BeginShardMoveAsync(shard, free, follower);
            await Cluster.CancelJobAsync(job);
            await Assert.ThrowsAsync<ClusterJobException>(() => Cluster.WaitForJobAsync(job));
        }
        finally
        {
            // The other tests of the class use the same cluster.
            await follower.ResumeAsync();
        }

        await Cluster.WaitUntilHealthyAsync();
    }

    [Fact]
    public async Task A_server_that_resigned_leads_no_shards_until_this_is_undone()
    {
        await using var resigned = await shared.CreateCollectionAsync("resigned", shards: 6, copies: 2);
        var server = Cluster.DbServers[0];
        var before = await GetLedShardsAsync(server);
        Assert.NotEmpty(before);

        await using (await Cluster.ResignLeadershipAsync(server))
        {
            Assert.Empty(await GetLedShardsAsync(server));
        }

        Assert.Equal(before, await GetLedShardsAsync(server));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Slow]
    public async Task A_stopped_server_is_replaced_by_a_failover_unless_it_has_resigned(bool resigns)
    {
        await using var shortLimits = await shared.DetectFailuresSoonAsync();
        await using var stopped = await shared.CreateCollectionAsync("stopped", shards: 3, copies: 2);
        var server = (await Cluster.GetShardsAsync("stopped"))[0].Leader!;
        var before = await CountFailoversAsync();

        await using (resigns ? await Cluster.ResignLeadershipAsync(server) : null)
        {
            Assert.True((await server.StopAsync()).IsClean);
            await Cluster.WaitForHealthAsync(server, ServerHealth.Failed);
            await Cluster.Agency.WaitForAsync(AgencyPath.Target / "ToDo", jobs => jobs is System.Text.Json.Nodes.JsonObject { Count: 0 });
            Assert.Equal(resigns, await CountFailoversAsync() == before);
            await server.RestartAsync();
            await Cluster.WaitForHealthAsync(server, ServerHealth.Good);
        }

        await Cluster.WaitUntilInSyncAsync("stopped");

        async Task<int> CountFailoversAsync() => (await Cluster.GetJobsAsync()).Count(job => job.Type == "failedLeader");
    }

    [Fact]
    public async Task A_server_that_was_cleaned_out_has_no_shards_until_this_is_undone()
    {
        await using var cleaned = await shared.CreateCollectionAsync("cleaned", shards: 3, copies: 2);
        var server = Cluster.DbServers[2];

        await using (await Cluster.CleanOutAsync(server))
        {
            Assert.DoesNotContain(await Cluster.GetShardsAsync(), shard => shard.Leader == server || shard.Followers.Contains(server));
        }

        await using var afterwards = await shared.CreateCollectionAsync("afterwards", shards: 3, copies: 3);
        Assert.Contains(await Cluster.GetShardsAsync("afterwards"), shard => shard.Leader == server || shard.Followers.Contains(server));
    }

    [Fact]
    public async Task An_impossible_job_fails_with_the_reason()
    {
        await using var everywhere = await shared.CreateCollectionAsync("everywhere", shards: 1, copies: 3);

        var failure = await Assert.ThrowsAsync<ClusterJobException>(() => Cluster.CleanOutAsync(Cluster.DbServers[1]));

        Assert.Equal("cleanOutServer", failure.Job.Type);
        Assert.Equal(ClusterJobState.Failed, failure.Job.State);
        Assert.False(string.IsNullOrEmpty(failure.Job.Reason), failure.Message);
        Assert.Contains(failure.Job.Reason!, failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Slow]
    public async Task A_timeout_names_the_shards_that_are_not_in_sync()
    {
        await using var waiting = await shared.CreateCollectionAsync("waiting", shards: 1, copies: 3);
        var shard = Assert.Single(await Cluster.GetShardsAsync("waiting"));
        await shard.Followers[0].KillAsync();
        await Cluster.Coordinators[0].SendAsync(HttpMethod.Post, "/_api/document/waiting", new System.Text.Json.Nodes.JsonObject());

        try
        {
            await GrowingTimeout.ThrowsAsync<WaitTimeoutException>(
                TimeSpan.FromSeconds(2),
                timeout => Cluster.WaitUntilInSyncAsync("waiting", timeout: timeout),
                $"_system/waiting/{shard.Name} led by {shard.Leader!.Name}");
        }
        finally
        {
            // The other tests of the class use the same cluster.
            await shard.Followers[0].RestartAsync();
        }

        await Cluster.WaitUntilInSyncAsync("waiting");
    }

    private async Task<IEnumerable<string>> GetLedShardsAsync(ArangoServer server) =>
        (await Cluster.GetShardsAsync()).Where(shard => shard.Leader == server).Select(shard => shard.Name).Order();
}
