using Armadillo.Testing.MongoDb.Protocol;
using MongoDB.Bson;
using MongoDB.Bson.Serialization;

namespace Armadillo.Testing.MongoDb.Baselines;

/// <summary>The documents of one collection at the baseline, as bytes, which tell 1 from 1.0.</summary>
internal sealed class StoredDocuments(CollectionName name)
{
    /// <summary>Larger collections are not kept in memory; a change to them takes the slow path.</summary>
    private const int MaxCollectionBytes = 64 * 1024 * 1024;

    /// <summary>The collections of one server may take the heap's limit divided by this. A pool has several servers.</summary>
    private const int ShareOfHeap = 16;

    /// <summary>What a document takes in memory besides its bytes.</summary>
    private const int BytesOfEntry = 150;

    private const int MaxSmallCount = 1000;

    private const int BatchSize = 500;

    /// <summary>A command may have 16 MB.</summary>
    private const int MaxBatchBytes = 8 * 1024 * 1024;

    private readonly OrderedDictionary<string, byte[]> _documents = [];

    /// <summary>Whether it has so many documents that restoring their order would slow down the reset.</summary>
    public bool IsLarge => _documents.Count > MaxSmallCount;

    /// <summary>Reads the collections that fit into memory, the smallest first. Those that cannot be read are left out.</summary>
    public static async Task<Dictionary<CollectionName, StoredDocuments>> ReadAsync(
        MongoConnection primary, IEnumerable<CollectionName> names, CancellationToken cancellationToken)
    {
        var costs = new Dictionary<CollectionName, long>();
        foreach (var name in names)
        {
            var size = await primary.RunAsync(name.Database, new("dataSize", name.ToString()), cancellationToken).ConfigureAwait(false);
            if (size["size"].ToInt64() <= MaxCollectionBytes)
            {
                costs[name] = size["size"].ToInt64() + (size["numObjects"].ToInt64() * BytesOfEntry);
            }
        }

        var collections = new Dictionary<CollectionName, StoredDocuments>();
        var budget = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / ShareOfHeap;
        foreach (var (name, cost) in costs.OrderBy(collection => collection.Value))
        {
            budget -= cost;
            if (budget >= 0 && await TryReadAsync(primary, name, cancellationToken).ConfigureAwait(false) is { } documents)
            {
                collections[name] = documents;
            }
        }

        return collections;
    }

    /// <summary>Puts back those of the given documents that differ. No other document is read or written.</summary>
    /// <returns>Whether any differed.</returns>
    public async Task<bool> RestoreAsync(MongoConnection primary, IEnumerable<BsonValue> ids, CancellationToken cancellationToken)
    {
        var touched = ids.DistinctBy(GetKey).ToList();
        var toRestore = touched.Select(GetKey).Where(_documents.ContainsKey).ToHashSet();
        var added = new List<BsonValue>();
        foreach (var batch in touched.Chunk(BatchSize))
        {
            var find = new BsonDocument { { "find", name.Name }, { "filter", MatchAny(batch) } };
            foreach (var document in await primary.ReadAsync(name.Database, find, cancellationToken).ConfigureAwait(false))
            {
                var key = GetKey(document["_id"]);
                if (!_documents.TryGetValue(key, out var stored))
                {
                    added.Add(document["_id"]);
                }
                else if (stored.AsSpan().SequenceEqual(MongoConnection.Serialize(document)))
                {
                    toRestore.Remove(key);
                }
            }
        }

        // New documents go first, because they may hold the unique values of old ones.
        await DeleteAsync(primary, added, cancellationToken).ConfigureAwait(false);
        var documents = toRestore.OrderBy(_documents.IndexOf).Select(key => _documents[key]).ToList();
        try
        {
            await ReplaceAsync(primary, documents, cancellationToken).ConfigureAwait(false);
        }
        catch (InvalidOperationException e) when (e.Message.Contains("E11000", StringComparison.Ordinal))
        {
            // Documents have swapped their unique values.
            await ReinsertAsync(primary, documents, cancellationToken).ConfigureAwait(false);
        }

        return added.Count + documents.Count > 0;
    }

    public bool Contains(BsonValue id) => _documents.ContainsKey(GetKey(id));

    /// <summary>Returns the documents that must move to the end, one after another, to restore the natural order.</summary>
    public async Task<List<byte[]>> FindMisplacedAsync(MongoConnection primary, CancellationToken cancellationToken)
    {
        var find = new BsonDocument { { "find", name.Name }, { "projection", new BsonDocument("_id", 1) } };
        var inOrder = 0;
        foreach (var document in await primary.ReadAsync(name.Database, find, cancellationToken).ConfigureAwait(false))
        {
            if (_documents.IndexOf(GetKey(document["_id"])) == inOrder)
            {
                inOrder++;
            }
        }

        return [.. _documents.Values.Skip(inOrder)];
    }

    public async Task ReinsertAsync(MongoConnection primary, List<byte[]> documents, CancellationToken cancellationToken)
    {
        await DeleteAsync(primary, documents.Select(bytes => Parse(bytes)["_id"]), cancellationToken).ConfigureAwait(false);
        await ReplaceAsync(primary, documents, cancellationToken).ConfigureAwait(false);
    }

    private static async Task<StoredDocuments?> TryReadAsync(
        MongoConnection primary, CollectionName name, CancellationToken cancellationToken)
    {
        try
        {
            var stored = new StoredDocuments(name);
            var find = new BsonDocument { { "find", name.Name }, { "batchSize", BatchSize } };
            await foreach (var document in primary.StreamAsync(name.Database, find, cancellationToken).ConfigureAwait(false))
            {
                stored._documents[GetKey(document["_id"])] = MongoConnection.Serialize(document);
            }

            return stored;
        }
        catch (Exception e) when (e is InvalidOperationException or ArgumentException or FormatException)
        {
            // The server stores documents that the BSON library refuses, such as those with a field name twice.
            return null;
        }
    }

    private static string GetKey(BsonValue id) => Convert.ToBase64String(MongoConnection.Serialize(new BsonDocument("", id)));

    private static BsonDocument Parse(byte[] bytes) => BsonSerializer.Deserialize<BsonDocument>(bytes);

    private static BsonDocument MatchAny(IEnumerable<BsonValue> ids) => new("_id", new BsonDocument("$in", new BsonArray(ids)));

    /// <summary>The reset waits for the journal and the other members once, at its end.</summary>
    private Task<BsonDocument> WriteAsync(MongoConnection primary, BsonDocument command, CancellationToken cancellationToken) =>
        primary.RunAsync(name.Database, command.Add("writeConcern", new BsonDocument("w", 1)), cancellationToken);

    private async Task DeleteAsync(MongoConnection primary, IEnumerable<BsonValue> ids, CancellationToken cancellationToken)
    {
        foreach (var batch in ids.Chunk(BatchSize))
        {
            var deletes = new BsonArray { new BsonDocument { { "q", MatchAny(batch) }, { "limit", 0 } } };
            await WriteAsync(primary, new() { { "delete", name.Name }, { "deletes", deletes } }, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task ReplaceAsync(MongoConnection primary, List<byte[]> documents, CancellationToken cancellationToken)
    {
        var largest = documents.Select(bytes => bytes.Length).DefaultIfEmpty(1).Max();
        foreach (var batch in documents.Chunk(Math.Clamp(MaxBatchBytes / largest, 1, BatchSize)))
        {
            var updates = new BsonArray(batch.Select(Parse).Select(document => new BsonDocument
            {
                { "q", new BsonDocument("_id", new BsonDocument("$eq", document["_id"])) },
                { "u", document },
                { "upsert", true },
            }));
            var command = new BsonDocument { { "update", name.Name }, { "updates", updates }, { "bypassDocumentValidation", true } };
            await WriteAsync(primary, command, cancellationToken).ConfigureAwait(false);
        }
    }
}
