namespace ClusterOperations;

/// <summary>
/// The cluster of these tests. It runs the emulator as version 3.11, so that there is something to upgrade, unless ARMADILLO_ARANGOD or
/// armadillo.json name another server.
/// </summary>
public sealed class OperatedCluster : ClusterFixture
{
    protected override ClusterSpec Configure(ClusterSpec spec) => spec with
    {
        Arangod = spec.Arangod ?? Arangod.Emulator("3.11.14"),
        ReplicationVersion = spec.Arangod is null ? "2" : spec.ReplicationVersion,
        DbServers = 4,
        Coordinators = 2,
        FastFailover = true,
    };
}
