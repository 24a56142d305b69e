using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Tests.Processes;

namespace Armadillo.Testing.ArangoDb.Tests.Shards;

public sealed class FailoverTests(SharedCluster shared) : IClassFixture<SharedCluster>
{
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
