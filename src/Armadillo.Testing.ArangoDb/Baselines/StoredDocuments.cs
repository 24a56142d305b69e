using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Data;

namespace Armadillo.Testing.ArangoDb.Baselines;

/// <summary>The documents of one collection at the baseline.</summary>
internal sealed class StoredDocuments(DatabaseClient database, string collection)
{
    private const int BatchSize = 1000;

    private readonly Dictionary<string, JsonObject> _documents = [];

    /// <summary>The revision of each document that is known to have the content of the baseline.</summary>
    private readonly Dictionary<string, string> _revisions = [];

    /// <summary>The checksum of the collection when it last had only these revisions.</summary>
    private string? _checksum;

    public async Task CaptureAsync(CancellationToken cancellationToken)
    {
        _checksum = await database.GetChecksumAsync(collection, cancellationToken).ConfigureAwait(false);
        foreach (var document in await database.ReadDocumentsAsync(collection, cancellationToken).ConfigureAwait(false))
        {
            var key = $"{document["_key"]}";
            _documents[key] = GetContent(document);
            _revisions[key] = $"{document["_rev"]}";
        }
    }

    /// <summary>Writes only the documents that differ, so that readers never miss the others.</summary>
    public async Task RestoreAsync(ResetPass pass, CancellationToken cancellationToken)
    {
        // Read before the revisions, so that a write in between cannot hide behind the remembered checksum.
        var checksum = await database.GetChecksumAsync(collection, cancellationToken).ConfigureAwait(false);
        if (checksum == _checksum)
        {
            return;
        }

        var current = await database.ReadRevisionsAsync(collection, cancellationToken).ConfigureAwait(false);
        var added = current.Keys.Except(_documents.Keys).ToList();
        var missing = _documents.Keys.Except(current.Keys).ToList();
        var changed = _documents.Keys.Where(key => current.TryGetValue(key, out var revision) && revision != _revisions[key]).ToList();
        if (added.Count + missing.Count + changed.Count == 0)
        {
            _checksum = checksum;
            return;
        }

        _checksum = null;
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
            await database.SendAsync(HttpMethod.Delete, DatabaseClient.GetPath("document", collection), body, cancellationToken)
                .ConfigureAwait(false);
        }
    }

    /// <returns>The server's message for each key that it has refused.</returns>
    private async Task<Dictionary<string, string>> WriteAsync(HttpMethod method, List<string> keys, CancellationToken cancellationToken)
    {
        var path = $"{DatabaseClient.GetPath("document", collection)}?returnNew=true";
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

                // Computed values, such as the time of the last change, alter what is written.
                if (!JsonNode.DeepEquals(GetContent(stored), _documents[key]))
                {
                    throw new IrreversibleChangeException($"{database.Qualify(collection)} changes the documents that are written to it");
                }

                _revisions[key] = $"{stored["_rev"]}";
            }
        }

        return errors;
    }
}
