using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Protocol;

/// <summary>The change streams that clients have open on a member, and the position in the oplog at which they were listed.</summary>
internal sealed class ChangeStreams(MongoConnection member, List<BsonDocument> commands, BsonTimestamp position)
{
    private const string Stage = "$changeStream";

    private const string Query = """
        { aggregate: 1, cursor: {}, pipeline: [
          { $currentOp: { allUsers: true, idleCursors: true } },
          { $match: { 'cursor.tailable': true, 'cursor.originatingCommand.pipeline': { $exists: true } } },
          { $project: { _id: 0, command: '$cursor.originatingCommand' } }] }
        """;

    /// <returns>Null when there is none.</returns>
    public static async Task<ChangeStreams?> FindAsync(MongoConnection member, CancellationToken cancellationToken)
    {
        var cursors = await member.ReadAsync(MongoConnection.Admin, BsonDocument.Parse(Query), cancellationToken).ConfigureAwait(false);
        if (cursors.Count == 0)
        {
            return null;
        }

        var position = await Oplog.ReadPositionAsync(member, cancellationToken).ConfigureAwait(false);
        return new ChangeStreams(member, cursors.ConvertAll(cursor => cursor["command"].AsBsonDocument), position.AsBsonTimestamp);
    }

    /// <summary>Returns whether one of them reports a later change. Only changes that a majority has stored count.</summary>
    public async Task<bool> HaveEventsAsync(CancellationToken cancellationToken)
    {
        try
        {
            foreach (var command in commands)
            {
                if (await HasEventAsync(command, cancellationToken).ConfigureAwait(false))
                {
                    return true;
                }
            }

            return false;
        }
        catch (Exception e) when (e is InvalidOperationException or KeyNotFoundException)
        {
            // A stream that cannot be opened again may report anything.
            return true;
        }
    }

    /// <summary>Opens the same stream again, because its filter may leave out the changes, and its client may not have asked yet.</summary>
    private async Task<bool> HasEventAsync(BsonDocument original, CancellationToken cancellationToken)
    {
        var pipeline = original["pipeline"].DeepClone().AsBsonArray;
        var options = pipeline[0][Stage].AsBsonDocument;
        options.Remove("resumeAfter");
        options.Remove("startAfter");
        options["startAtOperationTime"] = new BsonTimestamp(position.Value + 1);
        var command = new BsonDocument
        {
            { "aggregate", original["aggregate"] },
            { "pipeline", pipeline },
            { "cursor", new BsonDocument("batchSize", 1) },
            { "collation", () => original["collation"], original.Contains("collation") },
        };
        var database = original["$db"].AsString;
        var cursor = (await member.RunAsync(database, command, cancellationToken).ConfigureAwait(false))["cursor"];
        var collection = cursor["ns"].AsString[(database.Length + 1)..];
        var close = new BsonDocument { { "killCursors", collection }, { "cursors", new BsonArray { cursor["id"] } } };
        await member.RunAsync(database, close, cancellationToken).ConfigureAwait(false);
        return cursor["firstBatch"].AsBsonArray.Count > 0;
    }
}
