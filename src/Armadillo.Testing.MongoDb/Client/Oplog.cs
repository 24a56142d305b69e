using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Protocol;

/// <summary>One change in the oplog.</summary>
/// <param name="Kind"><c>i</c>, <c>u</c> or <c>d</c> for a document, <c>c</c> for a command such as <c>createIndexes</c>.</param>
/// <param name="Collection">What was changed; for a command, only the database is known.</param>
/// <param name="Id">The <c>_id</c> of the document; null for a command.</param>
internal sealed record OplogChange(string Kind, CollectionName Collection, BsonValue? Id);

/// <summary>Reads the log in which a replica set records every change.</summary>
internal static class Oplog
{
    private const string Database = "local";
    private const string Collection = "oplog.rs";

    private static readonly BsonDocument _projection = BsonDocument.Parse("""
        { ts: 1, op: 1, ns: 1, 'o._id': 1, 'o2._id': 1,
          'o.applyOps.op': 1, 'o.applyOps.ns': 1, 'o.applyOps.o._id': 1, 'o.applyOps.o2._id': 1 }
        """);

    public static async Task<BsonValue> ReadPositionAsync(MongoConnection primary, CancellationToken cancellationToken)
    {
        var command = BsonDocument.Parse($"{{ find: '{Collection}', sort: {{ $natural: -1 }}, limit: 1, projection: {{ ts: 1 }} }}");
        return (await primary.ReadAsync(Database, command, cancellationToken).ConfigureAwait(false))[0]["ts"];
    }

    public static async Task<bool> ContainsAsync(MongoConnection primary, BsonValue position, CancellationToken cancellationToken)
    {
        var command = new BsonDocument { { "find", Collection }, { "filter", new BsonDocument("ts", position) }, { "limit", 1 } };
        return (await primary.ReadAsync(Database, command, cancellationToken).ConfigureAwait(false)).Count > 0;
    }

    /// <summary>Returns the changes after a position, those of transactions included, and the position of the last one.</summary>
    /// <exception cref="InvalidOperationException">The log no longer reaches back that far.</exception>
    public static async Task<(List<OplogChange> Changes, BsonValue Position)> ReadAsync(
        MongoConnection primary, BsonValue position, CancellationToken cancellationToken)
    {
        var command = new BsonDocument
        {
            { "find", Collection },
            { "filter", new BsonDocument("ts", new BsonDocument("$gte", position)) },
            { "projection", _projection },
        };
        var entries = await primary.ReadAsync(Database, command, cancellationToken).ConfigureAwait(false);
        if (entries.Count == 0 || entries[0]["ts"] != position)
        {
            throw new InvalidOperationException($"the oplog of {primary.Name} no longer has all changes since the last reset");
        }

        var changes = new List<OplogChange>();
        foreach (var entry in entries.Skip(1))
        {
            Add(entry, changes);
        }

        return (changes, entries[^1]["ts"]);
    }

    private static void Add(BsonDocument entry, List<OplogChange> changes)
    {
        var kind = entry["op"].AsString;
        var content = entry.GetValue(kind == "u" ? "o2" : "o", new BsonDocument()).AsBsonDocument;
        if (kind == "c" && content.TryGetValue("applyOps", out var operations))
        {
            foreach (var operation in operations.AsBsonArray)
            {
                Add(operation.AsBsonDocument, changes);
            }
        }
        else if (kind != "n" && CollectionName.Parse(entry["ns"].AsString) is { IsBookkeeping: false } collection)
        {
            changes.Add(new OplogChange(kind, collection, kind == "c" ? null : content.GetValue("_id", null)));
        }
    }
}
