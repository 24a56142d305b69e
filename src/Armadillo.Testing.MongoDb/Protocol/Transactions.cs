using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Protocol;

/// <summary>Ends transactions that were left open, whose locks would hold up the cleanup for a minute.</summary>
internal static class Transactions
{
    /// <param name="primary">The primary.</param>
    /// <param name="database">Only those that hold a lock in this database; null for all.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    /// <returns>How many there were.</returns>
    public static async Task<int> AbortAsync(MongoConnection primary, string? database, CancellationToken cancellationToken)
    {
        var sessions = database is null
            ? await FindAllAsync(primary, cancellationToken).ConfigureAwait(false)
            : await FindHoldersAsync(primary, database, cancellationToken).ConfigureAwait(false);
        if (sessions.Count > 0)
        {
            var ids = new BsonArray(sessions.Select(session => new BsonDocument("id", session["id"])).Distinct());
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
              { $project: { lsid: 1 } }] }
            """);
        return (await primary.ReadAsync(MongoConnection.Admin, command, cancellationToken).ConfigureAwait(false))
            .ConvertAll(operation => operation["lsid"]);
    }

    /// <summary>Only the lock table says which database an idle transaction uses.</summary>
    private static async Task<List<BsonValue>> FindHoldersAsync(
        MongoConnection primary, string database, CancellationToken cancellationToken)
    {
        var all = await FindAllAsync(primary, cancellationToken).ConfigureAwait(false);
        if (all.Count == 0)
        {
            return all;
        }

        var table = await primary.RunAsync(MongoConnection.Admin, new("lockInfo", 1), cancellationToken).ConfigureAwait(false);
        var holders = table["lockInfo"].AsBsonArray
            .Where(resource => resource["resourceId"].AsString.EndsWith($", {database}}}", StringComparison.Ordinal))
            .SelectMany(resource => resource["granted"].AsBsonArray)
            .Select(grant => grant.AsBsonDocument.GetValue("debugInfo", "").ToString()!).ToList();
        return all.FindAll(session => session["id"].AsBsonBinaryData.ToGuid(GuidRepresentation.Standard).ToString() is var id
            && holders.Exists(holder => holder.Contains(id, StringComparison.OrdinalIgnoreCase)));
    }
}
