using Armadillo.ArangodEmulator.Tests.Cluster;

namespace Armadillo.ArangodEmulator.Tests.Processes;

/// <summary>A test with an empty database, on a single server or on a cluster.</summary>
public abstract class DatabaseTest(OneCluster? cluster) : IAsyncLifetime
{
    internal DataServer Db { get; private set; } = null!;

    public async Task InitializeAsync() => Db = cluster is null
        ? await DataServer.StartAsync()
        : await DataServer.CreateDatabaseAsync(cluster.Running.Port("coordinator"), cluster.Running.Token);

    public async Task DisposeAsync() => await Db.DisposeAsync();
}
