using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Shards;
using Armadillo.Testing.ArangoDb.Tests.Processes;

namespace Armadillo.Testing.ArangoDb.Tests.Shards;

public sealed class FailoverTests(SharedCluster shared) : IClassFixture<SharedCluster>
{
    [Theory]
    [InlineData("failedServer", 0, 2, null, true)]
    [InlineData("failedLeader", 0, 2, null, true)]
    [InlineData("failedFollower", 1, 2, null, true)]
    [InlineData("failedFollower", 1, 2, "2100-01-01T00:00:00Z", false)]
    [InlineData("failedFollower", 1, 3, null, false)]
    [InlineData("failedServer", 0, 1, null, false)]
    [InlineData("failedServer", 2, 2, null, false)]
    [InlineData("moveShard", 0, 2, null, false)]
    public void A_queued_failover_counts_only_if_it_can_replace_the_server(
        string type, int failedIndex, int copies, string? notBefore, bool isPending)
    {
        var servers = shared.Cluster.DbServers;
        var shard = new Shard("s1", "orders", "shop", servers[0], [.. servers.Take(1..copies)], [.. servers.Take(copies)]);
        var id = servers[failedIndex].Id;
        var job = new JsonObject { ["type"] = type, ["server"] = id, ["fromServer"] = id, ["shard"] = "s1", ["notBefore"] = notBefore };
        var health = new JsonObject();
        foreach (var server in servers)
        {
            health[server.Id!] = new JsonObject { ["Status"] = server.Id == id ? "FAILED" : "GOOD" };
        }

        var failovers = new PendingFailovers(new JsonObject { ["ToDo"] = new JsonObject { ["1"] = job } }, health, servers);

        Assert.Equal(isPending, failovers.Affect(shard));
    }

    [Fact]
    public async Task A_failover_kills_the_leader_and_ends_when_a_follower_leads()
    {
        var cluster = shared.Cluster;
        await using var orders = await shared.CreateCollectionAsync("orders", shards: 2, copies: 2);
        await cluster.Coordinators[0].InsertAsync("orders", new JsonObject());
        var before = (await cluster.GetShardsAsync("orders"))[0];

        await using (await shared.DetectFailuresSoonAsync())
        {
            Assert.Same(before.Leader, await cluster.FailOverAsync("orders"));
        }

        Assert.Equal(InstanceState.Stopped, before.Leader!.State);
        Assert.DoesNotContain(await cluster.GetShardsAsync("orders"), shard => shard.InSyncServers[0] == before.Leader);
        Assert.Single(await cluster.Coordinators[0].QueryAsync("FOR o IN orders RETURN o"));
        await before.Leader.RestartAsync();
    }

    [Fact]
    public async Task A_collection_has_no_follower_by_default_and_a_failover_says_so()
    {
        var cluster = shared.Cluster;
        await cluster.WaitUntilHealthyAsync();
        await cluster.Coordinators[0].CreateCollectionAsync("invoices");

        var single = await Assert.ThrowsAsync<InvalidOperationException>(() => cluster.FailOverAsync("invoices"));
        var misspelled = await Assert.ThrowsAsync<ArgumentException>(() => cluster.WaitUntilInSyncAsync("invoics"));

        await cluster.Coordinators[0].SendAsync(HttpMethod.Delete, "/_api/collection/invoices");
        Assert.Contains("replicationFactor of 2 or more", single.Message, StringComparison.Ordinal);
        Assert.Contains("The nearest name is 'invoices'", misspelled.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_write_that_was_sent_to_a_suspended_leader_reaches_its_successor()
    {
        var cluster = shared.Cluster;
        await using var orders = await shared.CreateCollectionAsync("orders", shards: 1, copies: 2);
        var leader = (await cluster.GetShardsAsync("orders"))[0].Leader!;

        await leader.SuspendAsync();
        var write = cluster.Coordinators[0].InsertAsync("orders", new JsonObject { ["_key"] = "tea" });
        await using (await shared.DetectFailuresSoonAsync())
        {
            await cluster.WaitForHealthAsync(leader, ServerHealth.Failed);
            await write;
        }

        await leader.ResumeAsync();
        Assert.Single(await cluster.Coordinators[0].QueryAsync("FOR o IN orders RETURN o"));
    }
}
