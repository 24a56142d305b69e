using Armadillo.Testing.ArangoDb;

namespace Examples.ArangoDb.Upgrades;

public sealed class OlderCluster : ClusterFixture
{
    protected override ClusterSpec Configure(ClusterSpec spec) => spec with { Arangod = Arangod.Emulator("3.11.14") };
}

public sealed class UpgradeTests(ArangoCluster cluster) : IClassFixture<OlderCluster>
{
    [Fact]
    public async Task All_servers_end_with_the_newer_version()
    {
        var newer = Arangod.Emulator();

        #region docs/servers/cluster.md
        await cluster.RestartOneByOneAsync();

        await cluster.UpgradeAsync(newer, ArangoRole.Agent);            // a cluster of two versions
        await cluster.UpgradeAsync(newer, cluster.DbServers[0]);
        // ... test it
        await cluster.UpgradeAsync(newer);                              // all others
        #endregion

        Assert.All(cluster.Servers, server => Assert.Equal(newer, server.Arangod));
    }
}
