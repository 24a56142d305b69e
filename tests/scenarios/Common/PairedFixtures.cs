using Armadillo.Testing.ArangoDb;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Scenarios;

/// <summary>One of two topologies on which the same tests run.</summary>
public sealed class PairedServer : ScenarioServer;

/// <summary>The other one: a cluster, which clients can tell by its two coordinators.</summary>
public sealed class PairedCluster : ClusterFixture
{
    protected override ClusterSpec Configure(ClusterSpec spec) => spec with { Arangod = Arangod.Emulator(), Coordinators = 2 };

    protected override void ConfigureServices(IServiceCollection services) =>
        ScenarioRoot.UseWithOwnServers(services, nameof(PairedCluster));
}
