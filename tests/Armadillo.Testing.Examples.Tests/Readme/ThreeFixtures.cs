using System.Text.Json.Nodes;
using Armadillo.Testing;
using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.RequestFailures;

namespace Examples.Readme.ThreeFixtures;

#region README.md
public sealed class ConflictTests(TestDatabase db, IFailurePoints failurePoints) : IClassFixture<ClusterFixture>
{
    [Fact]
    public async Task An_insert_fails_once_with_a_write_conflict()
    {
        await db.CreateCollectionAsync("orders");
        await failurePoints.SetAsync(Requests.Writing("orders"), ArangoErrors.WriteConflict.Once());

        await Assert.ThrowsAsync<ArangoRequestException>(() => db.InsertAsync("orders", new JsonObject()));
        await db.InsertAsync("orders", new JsonObject());
    }
}
#endregion

#region README.md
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
