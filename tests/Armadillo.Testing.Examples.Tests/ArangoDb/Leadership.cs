using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb;

namespace Examples.ArangoDb.Leadership;

#region docs/servers/cluster.md
public sealed class LeadershipTests(ArangoCluster cluster, TestDatabase database) : IClassFixture<ClusterFixture>
{
    [Fact]
    public async Task Writes_go_on_while_a_server_has_resigned()
    {
        var coordinator = cluster.Coordinators[0];
        await coordinator.CreateCollectionAsync("orders", new JsonObject { ["replicationFactor"] = 2 });
        await cluster.WaitUntilInSyncAsync("orders");
        var shards = await cluster.GetShardsAsync("orders");

        await using (await cluster.ResignLeadershipAsync(shards[0].Leader!))
        {
            await coordinator.InsertAsync("orders", new JsonObject { ["_key"] = "tea" });

            Assert.Single(await database.QueryAsync("FOR o IN orders RETURN o"));
        }
    }
}
#endregion
