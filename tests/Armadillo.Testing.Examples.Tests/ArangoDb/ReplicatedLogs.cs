using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb;

namespace Examples.ArangoDb.ReplicatedLogs;

public sealed class ClusterWithLogs : ClusterFixture
{
    protected override ClusterSpec Configure(ClusterSpec spec) => spec with { Agents = 1, DbServers = 3, ReplicationVersion = "2" };

    protected override Task OnStartedAsync(CancellationToken cancellationToken) =>
        Coordinators[0].SendAsync(HttpMethod.Post, "/_api/database", new JsonObject { ["name"] = "database" }, cancellationToken);
}

public sealed class LogTests(ArangoCluster cluster) : IClassFixture<ClusterWithLogs>
{
    #region docs/servers/cluster.md
    [Fact]
    [RequiresReplicatedLogs]
    public async Task A_log_elects_a_new_leader()
    {
        ReplicatedLog log = await cluster.CreateReplicatedLogAsync("database");
        ReplicatedLogState before = await log.GetStateAsync();

        ReplicatedLogState after = await log.ForceElectionAsync();

        Assert.True(after.Term > before.Term);
        Assert.NotNull(after.Leader);
    }
    #endregion
}
