using Armadillo.Testing.ArangoDb.Tests.Processes;

namespace Armadillo.Testing.ArangoDb.Tests.Topologies;

[Slow]
public sealed class ServerCountTests : IAsyncLifetime
{
    private readonly Lab _lab = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _lab.DisposeAsync().AsTask();

    [Fact]
    public async Task A_topology_can_have_several_single_servers()
    {
        await using var arango = await _lab.Starter.StartAsync(Lab.SingleServer with { Servers = 3 });

        Assert.Equal(["single-1", "single-2", "single-3"], arango.Servers.Select(s => s.Name));
        Assert.Equal(3, arango.Servers.Select(s => s.Id).Distinct().Count());
        await arango.Servers[1].KillAsync();
        Assert.Equal("SINGLE", (await arango.Servers[2].GetAsync("/_admin/server/role"))["role"]!.ToString());
    }

    [Fact]
    public async Task Each_server_sees_the_memory_share_of_its_role()
    {
        await using var cluster = await _lab.Starter.StartAsync(Lab.Cluster with { Agents = 1, Memory = 100_000_000_000 });

        var registered = (await cluster.Agency.ReadAsync(AgencyPath.Current / "ServersRegistered"))!;

        Assert.Equal([34_500_000_000, 34_500_000_000], cluster.DbServers.Select(s => registered[s.Id!]!["physicalMemory"]!.GetValue<long>()));
        Assert.Equal(23_000_000_000, registered[cluster.Coordinators[0].Id!]!["physicalMemory"]!.GetValue<long>());
    }
}
