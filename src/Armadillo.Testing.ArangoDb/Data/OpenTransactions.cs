namespace Armadillo.Testing.ArangoDb.Data;

/// <summary>The stream transactions of a single server or cluster.</summary>
internal sealed class OpenTransactions(ArangoServer server)
{
    private static readonly TimeSpan _pollInterval = TimeSpan.FromMilliseconds(25);

    public async Task<List<string>> ListAsync(CancellationToken cancellationToken)
    {
        // A database may list only its own transactions, or those of all databases.
        var databases = await DatabaseClient.ListAsync(server, cancellationToken).ConfigureAwait(false);
        var responses = await Task.WhenAll(databases.Select(database => database.GetAsync("transaction", cancellationToken)))
            .ConfigureAwait(false);
        var transactions = responses.SelectMany(response => response["transactions"]!.AsArray());
        return [.. transactions.Where(entry => $"{entry!["state"]}" == "running").Select(entry => $"{entry!["id"]}").Distinct()];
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

    private async Task<bool> TryAbortAsync(string id, CancellationToken cancellationToken)
    {
        foreach (var database in await DatabaseClient.ListAsync(server, cancellationToken).ConfigureAwait(false))
        {
            try
            {
                await database.DeleteAsync(DatabaseClient.GetPath("transaction", id), cancellationToken).ConfigureAwait(false);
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
