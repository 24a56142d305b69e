using System.Text.Json.Nodes;
using Armadillo.Testing;
using Armadillo.Testing.ArangoDb;

namespace Examples.Readme.ThreeFixtures;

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

public sealed class CrashReportTests(ArangoServer server, ICrashReports crashes) : IClassFixture<SingleServerFixture>
{
    [Fact]
    public async Task A_killed_server_leaves_a_report()
    {
        using var expected = crashes.Expect(server);

        await server.Instance.SignalAsync(ProcessSignal.Kill);

        Assert.Contains("SIGKILL", (await expected.WaitAsync()).Summary, StringComparison.Ordinal);
    }
}

public sealed class ElectionTests(IAgency agency) : IClassFixture<AgencyFixture>
{
    [Fact]
    public async Task Another_agent_takes_over()
    {
        var leader = await agency.WaitForLeaderAsync();

        await leader.KillAsync();

        Assert.NotSame(leader, await agency.WaitForLeaderAsync());
    }
}
#endregion
