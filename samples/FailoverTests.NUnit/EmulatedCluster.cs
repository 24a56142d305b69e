namespace FailoverTests;

/// <summary>The cluster for these tests: one method to override. The emulator runs unless ARMADILLO_ARANGOD or armadillo.json name another server.</summary>
public sealed class EmulatedCluster : ClusterFixture
{
    protected override ClusterSpec Configure(ClusterSpec spec) => spec with
    {
        Arangod = spec.Arangod ?? Arangod.Emulator(),
        DbServers = 3,
        Coordinators = 2,
        FastFailover = true,
    };
}
