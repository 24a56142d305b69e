using Armadillo.Testing.ArangoDb.Data;
using Armadillo.Testing.ArangoDb.Databases;
using Armadillo.Testing.ArangoDb.Topologies;

namespace Armadillo.Testing.ArangoDb.Baselines;

/// <summary>
/// What the running coordinators know of users, databases and collections. Each learns of the changes of another one only later, at worst
/// with its next heartbeat. A suspended one catches up when it is resumed, and a stopped one when it starts.
/// </summary>
/// <param name="arango">The topology. Nothing is done for a single server or an existing deployment.</param>
/// <param name="server">The server that does the reset.</param>
internal sealed class CoordinatorCaches(ArangoTopology arango, ArangoServer server)
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(10);

    public static Task ReloadUsersAsync(ArangoTopology arango, CancellationToken cancellationToken) => Task.WhenAll(ListRunning(arango)
        .Select(coordinator => coordinator.SendOrThrowAsync(HttpMethod.Post, CoordinatorCatchUp.ReloadUsersPath, null, cancellationToken)));

    /// <summary>Returns when all of them know what the cluster has now.</summary>
    public async Task UpdateAsync(CancellationToken cancellationToken)
    {
        if (arango is not ArangoCluster { IsDeployment: false } cluster)
        {
            return;
        }

        await ReloadUsersAsync(cluster, cancellationToken).ConfigureAwait(false);
        if (await FindLagAsync(cluster, cancellationToken).ConfigureAwait(false) is null)
        {
            return;
        }

        var condition = Condition.When("every running coordinator knows the databases of the cluster", async (_, token) =>
        {
            var lag = await FindLagAsync(cluster, token).ConfigureAwait(false);
            return (lag is null, lag ?? "yes");
        });
        await cluster.Topology.WaitAsync(condition, _timeout, cancellationToken).ConfigureAwait(false);
    }

    private static List<ArangoServer> ListRunning(ArangoTopology arango) => arango is ArangoCluster { IsDeployment: false } cluster
        ? [.. cluster.Coordinators.Where(coordinator => coordinator.State == InstanceState.Running)]
        : [];

    /// <summary>Compares the ID, because a database may have been created again under its name.</summary>
    private static async Task<string?> FindLagAsync(
        List<ArangoServer> coordinators, string name, string id, CancellationToken cancellationToken)
    {
        HashSet<string>? expected = null;
        foreach (var coordinator in coordinators)
        {
            var database = new DatabaseClient(coordinator, name);
            var current = await database.GetAsync("database/current", cancellationToken).ConfigureAwait(false);
            if ($"{current["result"]!["id"]}" != id)
            {
                return $"{coordinator.Name} knows an earlier database {name}";
            }

            var collections = await database.ListCollectionsAsync(cancellationToken).ConfigureAwait(false);
            expected ??= [.. collections];
            if (!expected.SetEquals(collections))
            {
                return $"{coordinator.Name} and {coordinators[0].Name} know different collections of the database {name}";
            }
        }

        return null;
    }

    private async Task<string?> FindLagAsync(ArangoCluster cluster, CancellationToken cancellationToken)
    {
        var planned = await DatabaseNames.ReadPlannedAsync(cluster, cancellationToken).ConfigureAwait(false);
        var coordinators = ListRunning(cluster);
        try
        {
            Task<string?>[] checks =
            [
                .. coordinators.Select(coordinator => FindDroppedAsync(coordinator, planned, cancellationToken)),
                .. planned.Select(database => FindLagAsync(coordinators, database.Key, database.Value, cancellationToken)),
            ];
            return (await Task.WhenAll(checks).ConfigureAwait(false)).OfType<string>().FirstOrDefault();
        }
        catch (ArangoRequestException e) when (e.Response?.Status == 404)
        {
            return e.Message;
        }
    }

    private async Task<string?> FindDroppedAsync(
        ArangoServer coordinator, Dictionary<string, string> planned, CancellationToken cancellationToken)
    {
        var listed = await DatabaseClient.ListAsync(coordinator, cancellationToken).ConfigureAwait(false);
        var dropped = listed.Select(database => database.Name).Except(planned.Keys);
        if (coordinator != server)
        {
            // No later test knows such a name, and the wait would cost every test with its own database a heartbeat.
            dropped = dropped.Where(name => !arango.DatabaseNames.IsTestDatabase(name));
        }

        return dropped.FirstOrDefault() is { } first ? $"{coordinator.Name} still lists the dropped database {first}" : null;
    }
}
