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
