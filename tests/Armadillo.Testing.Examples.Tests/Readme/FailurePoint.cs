using System.Text.Json.Nodes;
using Armadillo.Testing;
using Armadillo.Testing.ArangoDb;

namespace Examples.Readme.FailurePoint;

#region README.md
public sealed class DiskTests(ClusterFixture cluster, TestDatabase db, IFailurePoints failurePoints) : IClassFixture<ClusterFixture>
{
    [Fact]
    public async Task An_insert_fails_when_the_shard_leader_cannot_write()
    {
        var coordinator = cluster.Coordinators[0];
        await coordinator.CreateCollectionAsync("orders", database: db.Name);
        var leader = (await cluster.Cluster.GetShardsAsync("orders", db.Name))[0].Leader!;

        await failurePoints.SetAsync(leader, "RocksDBCollection::insertFail1Always");

        await Assert.ThrowsAsync<ArangoRequestException>(() => coordinator.InsertAsync("orders", new JsonObject(), db.Name));
    }
}
#endregion
