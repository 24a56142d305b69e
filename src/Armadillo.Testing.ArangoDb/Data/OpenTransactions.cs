using Armadillo.Testing.ArangoDb.Http;

namespace Armadillo.Testing.ArangoDb.Data;

/// <summary>The stream transactions that were begun on one single server or coordinator.</summary>
/// <remarks>
/// Without <c>local=true</c>, a coordinator asks all others, and waits 30 s for one that is down. Only an existing deployment is asked that
/// way, because it may have coordinators that the kit cannot reach.
/// </remarks>
internal sealed class OpenTransactions(ArangoServer server)
{
    private static readonly TimeSpan _pollInterval = TimeSpan.FromMilliseconds(25);

    public static string GetListQuery(ArangoServer server) =>
        server is { Role: ArangoRole.Coordinator, IsExternal: false } ? "?local=true" : "";

    /// <summary>Returns the servers whose lists together have all transactions on the data of a single server or coordinator.</summary>
    public static List<ArangoServer> ListOwners(ArangoTopology arango, ArangoServer server) =>
        arango is ArangoCluster { IsDeployment: false } cluster
            ? [.. cluster.Coordinators.Where(coordinator => coordinator.State == InstanceState.Running)]
            : [server];

    public async Task<List<string>> ListAsync(CancellationToken cancellationToken)
    {
        // A database may list only its own transactions, or those of all databases.
        var databases = await DatabaseClient.ListAsync(server, cancellationToken).ConfigureAwait(false);
        var ids = await Task.WhenAll(databases.Select(database => ListAsync(database, cancellationToken))).ConfigureAwait(false);
        return [.. ids.SelectMany(some => some).Distinct()];
    }

    /// <summary>Lets the transactions that are open now end by themselves, and aborts those that do not.</summary>
    /// <returns>The number of aborted transactions.</returns>
    public async Task<int> EndAsync(TimeSpan gracePeriod, TimeProvider time, CancellationToken cancellationToken)
    {
        var startedAt = time.GetTimestamp();
        var ids = await ListAsync(cancellationToken).ConfigureAwait(false);
        while (ids.Count > 0 && time.GetElapsedTime(startedAt) < gracePeriod)
        {
            await Task.Delay(_pollInterval, time, cancellationToken).ConfigureAwait(false);
            ids = [.. ids.Intersect(await ListAsync(cancellationToken).ConfigureAwait(false))];
        }

        var abortedCount = 0;
        foreach (var id in ids)
        {
            abortedCount += await TryAbortAsync(id, cancellationToken).ConfigureAwait(false) ? 1 : 0;
        }

        return abortedCount;
    }

    private async Task<IEnumerable<string>> ListAsync(DatabaseClient database, CancellationToken cancellationToken)
    {
        try
        {
            var response = await database.GetAsync($"transaction{GetListQuery(server)}", cancellationToken).ConfigureAwait(false);
            return response["transactions"]!.AsArray().Where(entry => $"{entry!["state"]}" == "running").Select(entry => $"{entry!["id"]}");
        }
        catch (ArangoRequestException e) when (e.Response?.Status == 404)
        {
            // A coordinator lists a dropped database until its next heartbeat.
            return [];
        }
    }

    private async Task<bool> TryAbortAsync(string id, CancellationToken cancellationToken)
    {
        foreach (var database in await DatabaseClient.ListAsync(server, cancellationToken).ConfigureAwait(false))
        {
            try
            {
                await database.DeleteAsync(ApiRoute.Of("transaction", id), cancellationToken).ConfigureAwait(false);
                return true;
            }
            catch (ArangoRequestException e) when (e.Response?.Status is 404 or 409)
            {
                // It belongs to another database, or was committed meanwhile.
            }
        }

        return false;
    }
}
