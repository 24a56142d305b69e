using Armadillo.Testing.MongoDb.Protocol;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Baselines;

/// <summary>The collections of the baseline with their documents, and the commands that return to them.</summary>
internal sealed class StoredData(Catalog catalog, Dictionary<CollectionName, List<BsonDocument>> documents)
{
    /// <summary>Larger collections are not kept in memory; a change to them takes the slow path.</summary>
    private const int MaxCollectionBytes = 16 * 1024 * 1024;

    private const int BatchSize = 500;

    /// <summary>An application may write in the background.</summary>
    private const int MaxAttempts = 3;

    public static async Task<StoredData> ReadAsync(MongoConnection primary, CancellationToken cancellationToken)
    {
        var catalog = await Catalog.ReadAsync(primary, cancellationToken).ConfigureAwait(false);
        var documents = new Dictionary<CollectionName, List<BsonDocument>>();
        foreach (var (name, _) in catalog.Collections.Where(collection => !collection.Key.IsSystem && collection.Value.IsOrdinary))
        {
            var size = await primary.RunAsync(name.Database, new("dataSize", name.ToString()), cancellationToken).ConfigureAwait(false);
            if (size["size"].ToInt64() <= MaxCollectionBytes && await TryFindAsync(name).ConfigureAwait(false) is { } found)
            {
                documents[name] = found;
            }
        }

        return new StoredData(catalog, documents);

        async Task<List<BsonDocument>?> TryFindAsync(CollectionName name)
        {
            try
            {
                return await FindAsync(primary, name, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception e) when (e is InvalidOperationException or ArgumentException or FormatException)
            {
                // The server stores documents that the BSON library refuses, such as those with a field name twice.
                return null;
            }
        }
    }

    /// <returns>What differs from the baseline afterwards, by the server's hashes; null when nothing does.</returns>
    public async Task<string?> RestoreAsync(MongoConnection primary, CancellationToken cancellationToken)
    {
        var current = await Catalog.ReadAsync(primary, cancellationToken).ConfigureAwait(false);
        for (var attempt = 1; ; attempt++)
        {
            await UndoAsync(primary, current, cancellationToken).ConfigureAwait(false);
            current = await Catalog.ReadAsync(primary, cancellationToken).ConfigureAwait(false);
            var change = catalog.FindChange(current);
            if (change is null || attempt == MaxAttempts)
            {
                return change;
            }
        }
    }

    private static Task<List<BsonDocument>> FindAsync(MongoConnection primary, CollectionName name, CancellationToken cancellationToken) =>
        primary.ReadAsync(name.Database, new("find", name.Name), cancellationToken);

    /// <summary>Rewrites everything from the first difference on, because a query without a sort returns the order of insertion.</summary>
    private static async Task RewriteAsync(
        MongoConnection primary, CollectionName name, List<BsonDocument> stored, CancellationToken cancellationToken)
    {
        var current = await FindAsync(primary, name, cancellationToken).ConfigureAwait(false);
        var unchanged = stored.Zip(current)
            .TakeWhile(pair => MongoConnection.Serialize(pair.First).SequenceEqual(MongoConnection.Serialize(pair.Second))).Count();
        foreach (var batch in current.Skip(unchanged).Chunk(BatchSize))
        {
            var deletes = batch.Select(document =>
                new BsonDocument { { "q", new BsonDocument("_id", new BsonDocument("$eq", document["_id"])) }, { "limit", 1 } });
            await RunAsync(new() { { "delete", name.Name }, { "deletes", new BsonArray(deletes) } }).ConfigureAwait(false);
        }

        foreach (var batch in stored.Skip(unchanged).Chunk(BatchSize))
        {
            await RunAsync(new() { { "insert", name.Name }, { "documents", new BsonArray(batch) }, { "bypassDocumentValidation", true } })
                .ConfigureAwait(false);
        }

        Task RunAsync(BsonDocument command) => primary.RunAsync(name.Database, command, cancellationToken);
    }

    private async Task UndoAsync(MongoConnection primary, Catalog current, CancellationToken cancellationToken)
    {
        var newDatabases = current.Collections.Keys.Select(name => name.Database)
            .Except([.. catalog.Collections.Keys.Select(name => name.Database), MongoConnection.Admin, "config"]).ToList();
        foreach (var database in newDatabases)
        {
            await primary.RunAsync(database, new("dropDatabase", 1), cancellationToken).ConfigureAwait(false);
        }

        foreach (var (name, now) in current.Collections.Where(entry => !entry.Key.IsSystem && !newDatabases.Contains(entry.Key.Database)))
        {
            if (!catalog.Collections.TryGetValue(name, out var then))
            {
                await primary.RunAsync(name.Database, new("drop", name.Name), cancellationToken).ConfigureAwait(false);
                continue;
            }

            foreach (var index in now.Indexes.Select(index => index["name"]).Except(then.Indexes.Select(index => index["name"])))
            {
                await primary.RunAsync(name.Database, new() { { "dropIndexes", name.Name }, { "index", index } }, cancellationToken)
                    .ConfigureAwait(false);
            }

            // The hash does not show the order, which also differs between members.
            if (now.Definition.Equals(then.Definition) && documents.TryGetValue(name, out var stored)
                && (now.Hash != then.Hash || stored.Count > 1))
            {
                await RewriteAsync(primary, name, stored, cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
