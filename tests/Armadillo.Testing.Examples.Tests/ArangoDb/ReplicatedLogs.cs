using Armadillo.Testing.ArangoDb;

namespace Examples.ArangoDb.ReplicatedLogs;

public sealed class ClusterWithLogs : ClusterFixture
{
    protected override ClusterSpec Configure(ClusterSpec spec) => spec with { Agents = 1, DbServers = 3, ReplicationVersion = "2" };
}

public sealed class LogTests(ArangoCluster cluster, TestDatabase database) : IClassFixture<ClusterWithLogs>
{
    [Fact]
    [RequiresReplicatedLogs]
    public async Task A_log_gets_a_new_term_and_a_chosen_leader()
    {
        ReplicatedLog log = await cluster.CreateReplicatedLogAsync(database.Name);
        ReplicatedLogState before = await log.GetStateAsync();

        ReplicatedLogState elected = await log.ForceElectionAsync();
        ReplicatedLogState chosen = await log.SetLeaderAsync(cluster.DbServers[2]);

        Assert.True(elected.Term > before.Term);
        Assert.Equal(cluster.DbServers[2], chosen.Leader);
    }
}
