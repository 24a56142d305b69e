using Armadillo.Testing.ArangoDb;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Scenarios;

/// <summary>Three emulated agents whose links can be cut.</summary>
public sealed class PartitionedAgency : AgencyFixture
{
    protected override AgencySpec Configure(AgencySpec spec) => spec with { Arangod = Arangod.Emulator(), AllowLinkFaults = true };

    protected override void ConfigureServices(IServiceCollection services) =>
        ScenarioRoot.UseWithOwnServers(services, nameof(PartitionedAgency));
}

/// <summary>A test that isolates the leader without undoing it, and one that needs all agents.</summary>
#if TOPOLOGY_TESTS
[TopologyTests]
#endif
public sealed partial class Partitioning(PartitionedAgency fixture, IFaults faults)
{
    [Test]
    public async Task A_cuts_the_leader_off_and_forgets_it()
    {
        var leader = await fixture.Agency.WaitForLeaderAsync();
        await faults.PartitionAsync([leader], [.. fixture.Agents.Where(a => a != leader)]);
        Check.Equal("partition", faults.Active.Single().Kind);
    }

    [Test]
    public async Task B_finds_it_healed()
    {
        Check.Empty(faults.Active);
        await fixture.Agency.WaitForLeaderAsync();
        await fixture.Agency.SetAsync("arango/Testing/after", "the partition");
        await fixture.Agency.DeleteAsync("arango/Testing/after");
    }
}
