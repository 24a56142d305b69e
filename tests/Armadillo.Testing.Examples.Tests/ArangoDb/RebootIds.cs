using Armadillo.Testing.ArangoDb;

namespace Examples.ArangoDb.RebootIds;

#region docs/servers/cluster.md
public sealed class RebootTests(ClusterFixture cluster, IAgency agency) : IClassFixture<ClusterFixture>
{
    [Fact]
    public async Task A_server_that_restarts_gets_a_higher_reboot_id()
    {
        var server = cluster.DbServers[0];
        var rebootId = AgencyPath.Current / "ServersKnown" / server.Id! / "rebootId";
        var before = (await agency.ReadAsync(rebootId))!.GetValue<int>();

        await server.RestartAsync();

        await agency.WaitForAsync(rebootId, id => id?.GetValue<int>() > before);
    }
}
#endregion
