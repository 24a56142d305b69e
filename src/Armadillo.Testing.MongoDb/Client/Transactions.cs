using Armadillo.Testing.Kits;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Protocol;

/// <summary>Ends transactions that were left open, whose locks would hold up the cleanup for a minute.</summary>
internal static class Transactions
{
    private static readonly TimeSpan _pollInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>Gives the transactions that are open now time to end, and aborts those that do not.</summary>
    /// <returns>How many were aborted.</returns>
    public static async Task<int> SettleAsync(MongoConnection primary, TimeSpan gracePeriod, CancellationToken cancellationToken)
    {
        var deadline = Deadline.After(gracePeriod, TimeProvider.System);
        var open = await FindAllAsync(primary, cancellationToken).ConfigureAwait(false);
        while (open.Count > 0 && !deadline.HasPassed)
        {
            await Task.Delay(_pollInterval, TimeProvider.System, cancellationToken).ConfigureAwait(false);
            open = [.. open.Intersect(await FindAllAsync(primary, cancellationToken).ConfigureAwait(false))];
        }

        return await AbortAsync(primary, open, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Sets how long a transaction waits for a lock before it is aborted.</summary>
    /// <returns>The former value.</returns>
    public static async Task<int> SetLockTimeoutAsync(MongoConnection primary, int milliseconds, CancellationToken cancellationToken)
    {
        var command = new BsonDocument { { "setParameter", 1 }, { "maxTransactionLockRequestTimeoutMillis", milliseconds } };
        return (await primary.RunAsync(MongoConnection.Admin, command, cancellationToken).ConfigureAwait(false))["was"].ToInt32();
    }

    private static async Task<int> AbortAsync(MongoConnection primary, List<BsonValue> sessions, CancellationToken cancellationToken)
    {
        if (sessions.Count > 0)
        {
            // Without the digest of its user, a session would be taken for one of the kit.
            var ids = new BsonArray(
                sessions.Select(session => new BsonDocument { { "id", session["id"] }, { "uid", session["uid"] } }).Distinct());
            await primary.RunAsync(MongoConnection.Admin, new("killSessions", ids), cancellationToken).ConfigureAwait(false);
        }

        return sessions.Count;
    }

    private static async Task<List<BsonValue>> FindAllAsync(MongoConnection primary, CancellationToken cancellationToken)
    {
        var command = BsonDocument.Parse("""
            { aggregate: 1, cursor: {}, pipeline: [
              { $currentOp: { allUsers: true, idleSessions: true } },
              { $match: { 'transaction.parameters.autocommit': false } },
              { $project: { _id: 0, id: '$lsid.id', uid: '$lsid.uid', number: '$transaction.parameters.txnNumber' } }] }
            """);
        return [.. await primary.ReadAsync(MongoConnection.Admin, command, cancellationToken).ConfigureAwait(false)];
    }
}
