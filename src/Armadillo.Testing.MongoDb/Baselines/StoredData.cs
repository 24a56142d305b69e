using Armadillo.Testing.MongoDb.Protocol;
using Armadillo.Testing.MongoDb.Wire;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Baselines;

/// <summary>The collections of the baseline with their documents. The oplog says which of them must be put back.</summary>
internal sealed class StoredData
{
    /// <summary>What an application keeps writing is left to the next reset, which finds it in the oplog.</summary>
    private const int MaxPasses = 3;

    private readonly MongoDbServer _server;
    private readonly Catalog _catalog;
    private readonly Predicate<string> _isOfTests;
    private readonly Dictionary<CollectionName, StoredDocuments> _documents;
    private readonly HashSet<CollectionName> _reordered = [];
    private readonly BsonValue _capturedPosition;

    /// <summary>Every change up to this position in the oplog has been undone.</summary>
    private BsonValue _position;

    /// <summary>Null until <see cref="KeepUndurableChangesAsync"/> has been called.</summary>
    private UndurableChanges? _undurable;
    private bool _isRestored;

    private StoredData(
        MongoDbServer server, Catalog catalog, Dictionary<CollectionName, StoredDocuments> documents, BsonValue position,
        Predicate<string> isOfTests)
    {
        _documents = documents;
        _server = server;
        _catalog = catalog;
        _isOfTests = isOfTests;
        _capturedPosition = _position = position;
    }

    /// <summary>The options of a collection without a validator.</summary>
    public static BsonDocument NoValidation =>
        new() { { "validator", new BsonDocument() }, { "validationLevel", "strict" }, { "validationAction", "error" } };

    /// <summary>The names by which the collections of the baseline can be excluded.</summary>
    public List<string> Names =>
        [.. _catalog.Collections.Keys.Concat(_catalog.Excluded).SelectMany(name => new[] { name.Name, $"{name}" })];

    /// <summary>The new collections and indexes that are being kept for an application.</summary>
    public List<string> Kept { get; } = [];

    /// <summary>The collections whose natural order is no longer that of the baseline.</summary>
    public IEnumerable<string> ReorderedCollections => _reordered.Select(name => name.ToString());

    /// <summary>Reads everything. The caller keeps others from writing meanwhile.</summary>
    public static async Task<StoredData> ReadAsync(
        MongoDbServer server, MongoConnection primary, Predicate<string> isOfTests, CancellationToken cancellationToken)
    {
        var position = await Oplog.ReadPositionAsync(primary, cancellationToken).ConfigureAwait(false);
        var catalog = await Catalog.ReadAsync(primary, server.Exclusions, withIndexes: true, cancellationToken).ConfigureAwait(false);
        var names = catalog.Collections.Where(entry => !entry.Key.IsSystem && entry.Value.IsOrdinary).Select(entry => entry.Key);
        var documents = await StoredDocuments.ReadAsync(primary, names, cancellationToken).ConfigureAwait(false);
        return new StoredData(server, catalog, documents, position, isOfTests);
    }

    /// <summary>Remembers the last changes before the capture. A server that starts on the copy drops those not in its journal.</summary>
    /// <param name="primary">The primary.</param>
    /// <param name="durablePosition">A position that was in the journal before the capture.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public async Task KeepUndurableChangesAsync(MongoConnection primary, BsonValue durablePosition, CancellationToken cancellationToken)
    {
        var (changes, _) = await Oplog.ReadAsync(primary, durablePosition, cancellationToken).ConfigureAwait(false);
        _undurable = new UndurableChanges(durablePosition, changes);
    }

    /// <summary>Notes that the data directory, and with it the oplog, is that of the baseline again.</summary>
    public void OnRestored()
    {
        _position = _capturedPosition;
        _isRestored = true;
        _reordered.Clear();
        Kept.Clear();
    }

    /// <param name="primary">The primary.</param>
    /// <param name="keepsNewObjects">Whether new collections and indexes stay, unless only tests have declared them.</param>
    /// <param name="restoresOrder">Whether the documents of large collections too get back their natural order.</param>
    /// <param name="cancellationToken">Cancels the reset.</param>
    /// <returns>Why the slow path is needed; null when it is not.</returns>
    public async Task<string?> RestoreAsync(
        MongoConnection primary, bool keepsNewObjects, bool restoresOrder, CancellationToken cancellationToken)
    {
        var lost = await TakeLostChangesAsync(primary, cancellationToken).ConfigureAwait(false);
        for (var pass = 1; pass <= MaxPasses; pass++)
        {
            var (changes, position) = await Oplog.ReadAsync(primary, _position, cancellationToken).ConfigureAwait(false);
            changes.AddRange(pass == 1 ? lost : []);
            changes.RemoveAll(change => change.Collection.IsExcluded(_server.Exclusions));
            var hasCommands = changes.RemoveAll(change => change.Kind == "c" || change.Collection.IsStorage) > 0
                || Kept.Exists(name => !keepsNewObjects || _isOfTests(name));

            // The profiler's collection is created without an entry in the oplog, so the first pass always looks at the catalog.
            if (pass == 1 || hasCommands || changes.Exists(change => !_catalog.Collections.ContainsKey(change.Collection)))
            {
                if (await RestoreCatalogAsync(primary, hasCommands, keepsNewObjects, cancellationToken).ConfigureAwait(false) is { } reason)
                {
                    return reason;
                }
            }

            var hasWritten = false;
            foreach (var group in changes.GroupBy(change => change.Collection).Where(group => _catalog.Collections.ContainsKey(group.Key)))
            {
                if (!_documents.TryGetValue(group.Key, out var stored) || group.Any(change => change.Id is null))
                {
                    return $"the test changed the documents of {group.Key}";
                }

                hasWritten |= await stored.RestoreAsync(primary, group.Select(change => change.Id!), cancellationToken)
                    .ConfigureAwait(false);

                // Only a deletion moves a document. The next pass finds those of the reset itself.
                if (!_reordered.Contains(group.Key) && group.Any(change => change.Kind == "d" && stored.Contains(change.Id!)))
                {
                    hasWritten |= await CheckOrderAsync(primary, group.Key, restoresOrder, cancellationToken).ConfigureAwait(false);
                }
            }

            _position = position;
            if (!hasWritten)
            {
                break;
            }
        }

        return null;
    }

    /// <summary>Returns the names of the collections that were written or created since the last reset; null when unknown.</summary>
    public async Task<List<string>?> FindWrittenAsync(MongoConnection primary, CancellationToken cancellationToken)
    {
        var (changes, _) = await Oplog.ReadAsync(primary, _position, cancellationToken).ConfigureAwait(false);
        var current = await Catalog.ReadAsync(primary, _server.Exclusions, withIndexes: false, cancellationToken).ConfigureAwait(false);
        if (changes.Exists(change => change.Collection.IsStorage) || _catalog.FindLoss(current, withIndexes: false) is not null)
        {
            return null;
        }

        var added = current.Collections.Keys.Except(_catalog.Collections.Keys);
        return [.. changes.Select(change => change.Collection).Union(added).Select(collection => collection.Name)];
    }

    private static Task<BsonDocument> EmptyAsync(MongoConnection primary, CollectionName name, CancellationToken cancellationToken) =>
        primary.RunAsync(
            name.Database,
            new() { { "delete", name.Name }, { "deletes", new BsonArray { BsonDocument.Parse("{ q: {}, limit: 0 }") } } },
            cancellationToken);

    /// <summary>Restores the order of a collection, or notes that it has changed.</summary>
    /// <returns>Whether it has written documents.</returns>
    private async Task<bool> CheckOrderAsync(
        MongoConnection primary, CollectionName name, bool restores, CancellationToken cancellationToken)
    {
        var misplaced = await _documents[name].FindMisplacedAsync(primary, cancellationToken).ConfigureAwait(false);
        if (misplaced.Count == 0)
        {
            return false;
        }

        if (!restores && _documents[name].IsLarge)
        {
            _reordered.Add(name);
            return false;
        }

        await _documents[name].ReinsertAsync(primary, misplaced, cancellationToken).ConfigureAwait(false);
        return true;
    }

    /// <summary>Returns the changes that a restored data directory may lack, and moves the position to one that it has.</summary>
    private async Task<List<OplogChange>> TakeLostChangesAsync(MongoConnection primary, CancellationToken cancellationToken)
    {
        if (!Interlocked.Exchange(ref _isRestored, false) || _undurable is null
            || await Oplog.ContainsAsync(primary, _position, cancellationToken).ConfigureAwait(false))
        {
            return [];
        }

        _position = _undurable.After;
        return _undurable.Changes;
    }

    private async Task<string?> RestoreCatalogAsync(
        MongoConnection primary, bool withIndexes, bool keepsNewObjects, CancellationToken cancellationToken)
    {
        var current = await Catalog.ReadAsync(primary, _server.Exclusions, withIndexes, cancellationToken).ConfigureAwait(false);
        if (_catalog.FindLoss(current, withIndexes) is { } loss)
        {
            return loss;
        }

        var added = current.Collections.Keys.Except(_catalog.Collections.Keys).ToList();
        if (added.Find(name => name.IsSystem) is { } system)
        {
            return $"the test created {system}";
        }

        if (!keepsNewObjects)
        {
            Kept.Clear();
            await DropAsync(primary, current, added, cancellationToken).ConfigureAwait(false);
            return null;
        }

        var dropped = withIndexes ? await FindDroppableAsync(primary, current, added, cancellationToken).ConfigureAwait(false) : [];
        foreach (var name in dropped)
        {
            await primary.RunAsync(name.Database, new("drop", name.Name), cancellationToken).ConfigureAwait(false);
            await _server.DroppedFiles.AddAsync(primary, 1 + current.Collections[name].Indexes.Count, cancellationToken)
                .ConfigureAwait(false);
            current.Collections.Remove(name);
            added.Remove(name);
        }

        foreach (var name in added.Where(name => !current.Collections[name].IsView))
        {
            await EmptyAsync(primary, name, cancellationToken).ConfigureAwait(false);
            if (current.Collections[name].HasValidator && _isOfTests(DeclaredObjects.Validator(name)))
            {
                await primary.RunAsync(name.Database, new BsonDocument("collMod", name.Name).AddRange(NoValidation), cancellationToken)
                    .ConfigureAwait(false);
            }
        }

        var isOfTests = FindNewIndexes(current).ToLookup(index => _isOfTests(index.ToString()));
        await DropIndexesAsync(primary, [.. isOfTests[true]], cancellationToken).ConfigureAwait(false);
        if (withIndexes)
        {
            Kept.Clear();
        }

        Kept.AddRange([.. added.Select(DeclaredObjects.Collection).Concat(isOfTests[false].Select(index => $"{index}")).Except(Kept)]);
        return null;
    }

    /// <summary>
    /// Returns the new collections and views that only tests have created, and to which no application has added an index or a validator.
    /// An application's next write creates such a collection again, as its first would have.
    /// </summary>
    private async Task<List<CollectionName>> FindDroppableAsync(
        MongoConnection primary, Catalog current, List<CollectionName> added, CancellationToken cancellationToken)
    {
        var ofTests = added.FindAll(name => _isOfTests(DeclaredObjects.Collection(name)));
        ofTests.RemoveAll(name => current.Collections[name].HasValidator && !_isOfTests(DeclaredObjects.Validator(name)));
        ofTests.RemoveAll(name => FindNewIndexes(current).Any(index => index.Collection == name && !_isOfTests(index.ToString())));
        if (ofTests.Count > 0 && await ChangeStreams.FindAsync(primary, cancellationToken).ConfigureAwait(false) is not null)
        {
            // Dropping a collection would end its change streams, and send the others an event without a document.
            ofTests.RemoveAll(name => !current.Collections[name].IsView);
        }

        return ofTests;
    }

    private IEnumerable<IndexName> FindNewIndexes(Catalog current)
    {
        foreach (var (name, now) in current.Collections)
        {
            foreach (var index in now.Indexes.Except(_catalog.Collections.GetValueOrDefault(name)?.Indexes ?? []))
            {
                if (index["name"] != "_id_")
                {
                    yield return new IndexName(name, index["name"].AsString);
                }
            }
        }
    }

    private async Task DropIndexesAsync(MongoConnection primary, List<IndexName> indexes, CancellationToken cancellationToken)
    {
        foreach (var (collection, index) in indexes)
        {
            await primary.RunAsync(collection.Database, new() { { "dropIndexes", collection.Name }, { "index", index } }, cancellationToken)
                .ConfigureAwait(false);
        }

        await _server.DroppedFiles.AddAsync(primary, indexes.Count, cancellationToken).ConfigureAwait(false);
    }

    private async Task DropAsync(MongoConnection primary, Catalog current, List<CollectionName> added, CancellationToken cancellationToken)
    {
        await DropIndexesAsync(primary, [.. FindNewIndexes(current).Where(index => !added.Contains(index.Collection))], cancellationToken)
            .ConfigureAwait(false);
        var files = 0;
        HashSet<string> remaining =
            [MongoConnection.Admin, .. _catalog.Collections.Keys.Concat(current.Excluded).Select(name => name.Database)];
        foreach (var database in added.GroupBy(name => name.Database))
        {
            if (!remaining.Contains(database.Key))
            {
                await _server.DroppedFiles.DropAsync(primary, database.Key, cancellationToken).ConfigureAwait(false);
                continue;
            }

            foreach (var name in database)
            {
                await primary.RunAsync(name.Database, new("drop", name.Name), cancellationToken).ConfigureAwait(false);
                files += 1 + current.Collections[name].Indexes.Count;
            }
        }

        await _server.DroppedFiles.AddAsync(primary, files, cancellationToken).ConfigureAwait(false);
    }

    private sealed record IndexName(CollectionName Collection, string Name)
    {
        public override string ToString() => DeclaredObjects.Index(Collection, Name);
    }

    /// <summary>The changes of the baseline that may not have reached the journal.</summary>
    /// <param name="After">The last position that has.</param>
    /// <param name="Changes">The changes after it.</param>
    private sealed record UndurableChanges(BsonValue After, List<OplogChange> Changes);
}
