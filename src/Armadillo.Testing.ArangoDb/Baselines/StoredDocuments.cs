using System.Diagnostics;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Data;
using Armadillo.Testing.ArangoDb.Http;

namespace Armadillo.Testing.ArangoDb.Baselines;

/// <summary>The documents of one collection at the baseline.</summary>
internal sealed class StoredDocuments(DatabaseClient database, string collection)
{
    private const int BatchSize = 1000;

    /// <summary>The server reads all documents for a checksum, so a collection with this many is watched by its stamp.</summary>
    private const int LargeCount = 1000;

    /// <summary>A truncation locks the whole collection, so fewer documents are removed by their keys.</summary>
    private const int TruncatedCount = 100;

    /// <summary>A cluster limits the shards of one query.</summary>
    private const int CollectionsPerQuery = 50;

    private readonly Dictionary<string, JsonObject> _documents = [];

    /// <summary>The revision of each document that is known to have the content of the baseline.</summary>
    private readonly Dictionary<string, string> _revisions = [];

    /// <summary>The checksum of the collection when it last had only these revisions.</summary>
    private string? _checksum;

    /// <summary>The stamp of a large collection when it last had only these revisions.</summary>
    private CollectionStamp? _stamp;

    /// <summary>The stamp of a large collection after the current reset has written to it.</summary>
    private CollectionStamp? _restoredStamp;

    public bool IsEmpty => _documents.Count == 0;

    /// <summary>Counts the first documents of collections that are empty at the baseline, with one request for many of them.</summary>
    public static async Task<Dictionary<string, int>> CountAsync(
        DatabaseClient database, IEnumerable<string> collections, CancellationToken cancellationToken)
    {
        var counts = new List<KeyValuePair<string, int>>();
        foreach (var some in collections.Chunk(CollectionsPerQuery))
        {
            try
            {
                var found = await database.CountUpToAsync(TruncatedCount, some, cancellationToken).ConfigureAwait(false);
                counts.AddRange(some.Zip(found, KeyValuePair.Create));
            }
            catch (ArangoRequestException e) when (e.Response is not null)
            {
                // The checksum of each will do.
            }
        }

        return counts.ToDictionary();
    }

    public async Task CaptureAsync(CancellationToken cancellationToken)
    {
        _stamp = await database.GetStampAsync(collection, cancellationToken).ConfigureAwait(false);
        _checksum = await database.GetChecksumAsync(collection, cancellationToken).ConfigureAwait(false);
        foreach (var document in await database.ReadDocumentsAsync(collection, cancellationToken).ConfigureAwait(false))
        {
            var key = $"{document["_key"]}";
            _documents[key] = GetContent(document);
            _revisions[key] = $"{document["_rev"]}";
        }
    }

    /// <summary>Returns whether the reset will skip the collection. A small one is as quick to read as to check.</summary>
    public async Task<bool> IsLargeAndUntouchedAsync(CancellationToken cancellationToken) =>
        _documents.Count >= LargeCount && _stamp == await database.GetStampAsync(collection, cancellationToken).ConfigureAwait(false);

    /// <summary>Writes only the documents that differ, so that readers never miss the others.</summary>
    /// <param name="pass">The current pass.</param>
    /// <param name="count">The result of <see cref="CountAsync"/> for this collection; null if there is none.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public Task RestoreAsync(ResetPass pass, int? count, CancellationToken cancellationToken) => count switch
    {
        0 => Task.CompletedTask,
        >= TruncatedCount => pass.TruncateAsync(database, collection, cancellationToken),
        _ => _documents.Count < LargeCount ? RestoreSmallAsync(pass, cancellationToken) : RestoreLargeAsync(pass, cancellationToken),
    };

    private async Task RestoreSmallAsync(ResetPass pass, CancellationToken cancellationToken)
    {
        // Read before the revisions, so that a write in between cannot hide behind the remembered checksum.
        var checksum = await database.GetChecksumAsync(collection, cancellationToken).ConfigureAwait(false);
        if (checksum == _checksum)
        {
            return;
        }

        var differences = await FindDifferencesAsync(cancellationToken).ConfigureAwait(false);
        _checksum = differences.IsEmpty ? checksum : null;
        if (!differences.IsEmpty)
        {
            await UndoAsync(differences, pass, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Reads nothing of an untouched collection, and the revisions of a changed one once.</summary>
    private async Task RestoreLargeAsync(ResetPass pass, CancellationToken cancellationToken)
    {
        var stamp = await database.GetStampAsync(collection, cancellationToken).ConfigureAwait(false);
        if (stamp == _stamp)
        {
            return;
        }

        if (!pass.IsFirst && stamp == _restoredStamp)
        {
            pass.HasSkippedCheck = true;
            return;
        }

        _stamp = _restoredStamp = null;
        var begin = Stopwatch.GetTimestamp();
        var differences = await FindDifferencesAsync(cancellationToken).ConfigureAwait(false);
        pass.Scans.Enqueue((database.Qualify(collection), Stopwatch.GetElapsedTime(begin)));
        if (differences.IsEmpty)
        {
            // A write that began before those of this reset may yet be committed, with a revision that does not change the stamp.
            _stamp = pass.IsFirst ? stamp : null;
            return;
        }

        var wasQuiet = stamp == await database.GetStampAsync(collection, cancellationToken).ConfigureAwait(false);
        await UndoAsync(differences, pass, cancellationToken).ConfigureAwait(false);
        var restored = await database.GetStampAsync(collection, cancellationToken).ConfigureAwait(false);
        _restoredStamp = wasQuiet && restored.Count == _documents.Count ? restored : null;
    }

    private async Task<Differences> FindDifferencesAsync(CancellationToken cancellationToken)
    {
        var current = await database.ReadRevisionsAsync(collection, cancellationToken).ConfigureAwait(false);
        return new Differences(
            Added: [.. current.Keys.Where(key => !_documents.ContainsKey(key))],
            Missing: [.. _documents.Keys.Where(key => !current.ContainsKey(key))],
            Changed: [.. _documents.Keys.Where(key => current.TryGetValue(key, out var revision) && revision != _revisions[key])]);
    }

    private async Task UndoAsync(Differences differences, ResetPass pass, CancellationToken cancellationToken)
    {
        var (added, missing, changed) = differences;
        pass.ChangedCollections.Enqueue(database.Qualify(collection));
        await RemoveAsync(added, cancellationToken).ConfigureAwait(false);

        // A replacement fails when two documents have swapped the values of a unique index.
        var notReplaced = await WriteAsync(HttpMethod.Put, changed, cancellationToken).ConfigureAwait(false);
        await RemoveAsync(notReplaced.Keys, cancellationToken).ConfigureAwait(false);
        var notInserted = await WriteAsync(HttpMethod.Post, [.. missing, .. notReplaced.Keys], cancellationToken).ConfigureAwait(false);
        if (notInserted.Count > 0)
        {
            throw new IrreversibleChangeException(
                $"a document of {database.Qualify(collection)} cannot be stored again: {notInserted.Values.First()}");
        }
    }

    private static JsonObject GetContent(JsonNode document) => ResetPass.Omit(document, "_id", "_rev");

    /// <summary>A document that could not be removed is found by the next pass.</summary>
    private async Task RemoveAsync(IEnumerable<string> keys, CancellationToken cancellationToken)
    {
        foreach (var batch in keys.Chunk(BatchSize))
        {
            var body = new JsonArray([.. batch.Select(key => new JsonObject { ["_key"] = key })]);
            await database.SendAsync(HttpMethod.Delete, ApiRoute.Of("document", collection), body, cancellationToken)
                .ConfigureAwait(false);
        }
    }

    /// <returns>The server's message for each key that it has refused.</returns>
    private async Task<Dictionary<string, string>> WriteAsync(HttpMethod method, List<string> keys, CancellationToken cancellationToken)
    {
        // With isRestore, the server takes any key, and applies neither the schema nor computed values: buildBatchOptions in Methods.cpp.
        var path = $"{ApiRoute.Of("document", collection)}?returnNew=true&isRestore=true";
        var errors = new Dictionary<string, string>();
        foreach (var batch in keys.Chunk(BatchSize))
        {
            var body = new JsonArray([.. batch.Select(key => _documents[key].DeepClone())]);
            var results = await database.SendAsync(method, path, body, cancellationToken).ConfigureAwait(false);
            foreach (var (index, key) in batch.Index())
            {
                if (results[index]!["new"] is not { } stored)
                {
                    errors[key] = $"{results[index]!["errorMessage"]}";
                    continue;
                }

                if (!JsonNode.DeepEquals(GetContent(stored), _documents[key]))
                {
                    throw new IrreversibleChangeException($"{database.Qualify(collection)} changes the documents that are written to it");
                }

                _revisions[key] = $"{stored["_rev"]}";
            }
        }

        return errors;
    }

    /// <summary>The keys of the documents that differ from the baseline.</summary>
    private sealed record Differences(List<string> Added, List<string> Missing, List<string> Changed)
    {
        public bool IsEmpty => Added.Count + Missing.Count + Changed.Count == 0;
    }
}
