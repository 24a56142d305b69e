using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Baselines;

/// <summary>Adds up the primary's counters of the commands and aggregation stages that may write.</summary>
internal static class WriteCounter
{
    private static readonly string[] _commandPrefixes =
    [
        "insert", "update", "delete", "findAndModify", "bulkWrite", "create", "drop", "collMod", "rename", "grant", "revoke", "set",
        "applyOps", "mapReduce", "convertToCapped", "clone", "profile",
    ];

    public static async Task<long?> ReadAsync(MongoDbServer server, CancellationToken cancellationToken)
    {
        using var primary = await server.ConnectToPrimaryAsync(cancellationToken).ConfigureAwait(false);
        var command = new BsonDocument { ["serverStatus"] = 1, ["wiredTiger"] = 0, ["tcmalloc"] = 0, ["locks"] = 0 };
        var metrics = (await primary.RunAsync("admin", command, cancellationToken).ConfigureAwait(false))["metrics"];
        var stages = metrics["aggStageCounters"];
        var commandCount = metrics["commands"].AsBsonDocument.Where(MayWrite).Sum(counter => counter.Value["total"].ToInt64());
        return commandCount + stages["$out"].ToInt64() + stages["$merge"].ToInt64();
    }

    private static bool MayWrite(BsonElement command) =>
        Array.Exists(_commandPrefixes, prefix => command.Name.StartsWith(prefix, StringComparison.Ordinal));
}
