using Armadillo.Testing.ArangoDb;

namespace ServerTests1;

#if (isXunit)
public sealed class FailoverTests(ClusterFixture cluster) : IClassFixture<ClusterFixture>
#endif
#if (framework == "nunit")
[TopologyTests]
public sealed class FailoverTests(ClusterFixture cluster)
#endif
#if (framework == "tunit")
public sealed class FailoverTests(ClusterFixture cluster)
#endif
#if (framework == "mstest")
[TopologyTests]
public sealed partial class FailoverTests(ClusterFixture cluster)
#endif
{
#if (isXunit)
    [Fact]
#endif
#if (framework == "nunit" || framework == "tunit")
    [Test]
#endif
#if (framework == "mstest")
    [TestMethod]
#endif
    public async Task A_killed_dbserver_is_reported_failed_and_comes_back()
    {
        var victim = cluster.DbServers[0];
        await victim.KillAsync();
        await cluster.WaitForHealthAsync(victim, ServerHealth.Failed);
        await victim.RestartAsync();
        await cluster.WaitForHealthAsync(victim, ServerHealth.Good);
    }
}
