using Armadillo.Testing;
using Armadillo.Testing.ArangoDb;

namespace Examples.Readme.Failover;

#region README.md
public sealed class FailoverTests(ClusterFixture cluster) : IClassFixture<ClusterFixture>
{
    [Fact]
    public async Task A_killed_dbserver_is_reported_failed_and_comes_back()
    {
        var victim = cluster.DbServers[0];
        await victim.KillAsync();
        await cluster.WaitForHealthAsync(victim, ServerHealth.Failed);
        await victim.RestartAsync();
        await cluster.WaitForHealthAsync(victim, ServerHealth.Good);
    }
}
#endregion
