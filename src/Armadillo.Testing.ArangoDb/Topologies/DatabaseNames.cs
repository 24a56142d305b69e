using System.Collections.Concurrent;
using System.Text.Json.Nodes;

namespace Armadillo.Testing.ArangoDb.Topologies;

/// <summary>The databases of a topology. Checks that run at the same time share one request.</summary>
internal sealed class DatabaseNames(ArangoTopology topology)
{
    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<string, bool> _testDatabases = [];
    private Task<IReadOnlyList<string>> _request = Task.FromResult<IReadOnlyList<string>>([]);

    public Task<IReadOnlyList<string>> GetAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            return _request = _request.IsCompleted ? RequestAsync(cancellationToken) : _request;
        }
    }

    /// <summary>Returns the ID of each database of a cluster by its name. A coordinator's own list may be a heartbeat behind.</summary>
    public static async Task<Dictionary<string, string>> ReadPlannedAsync(ArangoCluster cluster, CancellationToken cancellationToken)
    {
        var planned = await cluster.Agency.ReadAsync(AgencyPath.Plan / "Databases", cancellationToken).ConfigureAwait(false);
        return (planned as JsonObject ?? []).Where(database => database.Value?["isBuilding"] is null)
            .ToDictionary(database => database.Key, database => $"{database.Value?["id"]}");
    }

    public void AddTestDatabase(string name) => _testDatabases[name] = true;

    /// <summary>Returns whether a database was created as the isolated resource of a test, so that its name never comes back.</summary>
    public bool IsTestDatabase(string name) => _testDatabases.ContainsKey(name);

    private async Task<IReadOnlyList<string>> RequestAsync(CancellationToken cancellationToken)
    {
        var listed = await DataRequests.ListAsync(topology, "/_api/database", cancellationToken).ConfigureAwait(false);
        var names = listed.Select(name => name.ToString());
        if (topology is ArangoCluster { IsDeployment: false, Coordinators.Count: > 1 } cluster)
        {
            names = names.Intersect((await ReadPlannedAsync(cluster, cancellationToken).ConfigureAwait(false)).Keys);
        }

        return [.. names];
    }
}
