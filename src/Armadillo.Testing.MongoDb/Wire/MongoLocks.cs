using Armadillo.Testing.MongoDb.Protocol;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Wire;

/// <summary>Tells a race sweep whether a connection is waiting for a transaction.</summary>
internal static class MongoLocks
{
    /// <summary>A write outside a transaction does not queue for a document. The server retries it until the transaction ends.</summary>
    public static async Task<bool> IsWaitingAsync(Instance member, long connection, CancellationToken cancellationToken)
    {
        using var admin = await MongoConnection.OpenAsync(member, cancellationToken).ConfigureAwait(false);
        var stage = new BsonDocument("$currentOp", new BsonDocument { { "allUsers", true }, { "idleSessions", true } });
        var command = new BsonDocument { { "aggregate", 1 }, { "pipeline", new BsonArray { stage } }, { "cursor", new BsonDocument() } };
        var operations = await admin.ReadAsync(MongoConnection.Admin, command, cancellationToken).ConfigureAwait(false);
        var own = operations.Find(operation => operation.GetValue("connectionId", -1).ToInt64() == connection
            && operation.GetValue("active", false).ToBoolean());
        if (own is null)
        {
            return false;
        }

        var hasConflicts = own.GetValue("writeConflicts", 0).ToInt64() > 0;
        return own.GetValue("waitingForLock", false).ToBoolean()
            || (hasConflicts && operations.Exists(other => other != own && other.Contains("transaction")));
    }
}
