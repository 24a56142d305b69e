using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Data;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Baselines;

/// <summary>One database at the baseline. Without a capture, it stands for a new database that is to be emptied.</summary>
internal sealed class StoredDatabase(DatabaseClient database)
{
    /// <summary>Servers cache Foxx services and user-defined functions, so their documents cannot simply be written back.</summary>
    private static readonly string[] _codeCollections = ["_apps", "_aqlfunctions"];

    private readonly StoredDefinitions _graphs = StoredDefinitions.ForGraphs(database);
    private readonly StoredDefinitions _views = StoredDefinitions.ForViews(database);
    private readonly StoredDefinitions _analyzers = StoredDefinitions.ForAnalyzers(database);
    private List<StoredCollection> _collections = [];
    private JsonObject? _identity;

    /// <summary>The names by which the collections could be excluded.</summary>
    public List<string> Names { get; } = [];

    public async Task CaptureAsync(ResetExclusions exclusions, CancellationToken cancellationToken)
    {
        var names = await database.ListCollectionsAsync(cancellationToken).ConfigureAwait(false);
        Names.AddRange([database.Qualify(""), .. names, .. names.Select(database.Qualify)]);
        _identity = await ReadIdentityAsync(names, cancellationToken).ConfigureAwait(false);
        _collections = [.. names.Where(name => database.IsTracked(name, exclusions)).Select(name => new StoredCollection(database, name))];
        await ResetPass.ForEachAsync(_collections, static (collection, token) => collection.CaptureAsync(token), cancellationToken)
            .ConfigureAwait(false);
        StoredDefinitions[] kinds = [_graphs, _views, _analyzers];
        await Task.WhenAll(kinds.Select(kind => kind.CaptureAsync(cancellationToken))).ConfigureAwait(false);
    }

    public async Task RestoreAsync(ResetPass pass, CancellationToken cancellationToken)
    {
        var names = await database.ListCollectionsAsync(cancellationToken).ConfigureAwait(false);
        if (_identity is not null)
        {
            var identity = await ReadIdentityAsync(names, cancellationToken).ConfigureAwait(false);
            if (!JsonNode.DeepEquals(identity, _identity))
            {
                throw new IrreversibleChangeException(
                    $"the test replaced database {database.Name}, or changed its Foxx services or user-defined functions");
            }
        }

        // Graphs refer to collections, and views and indexes to analyzers.
        await _graphs.RestoreAsync(pass, cancellationToken).ConfigureAwait(false);
        await _views.RestoreAsync(pass, cancellationToken).ConfigureAwait(false);
        var added = names.Where(name => database.IsTracked(name, pass.Exclusions)).Except(_collections.Select(stored => stored.Name));
        if (pass.KeepsNewObjects)
        {
            await ResetPass.ForEachAsync(added, (name, token) => EmptyAsync(name, pass, token), cancellationToken).ConfigureAwait(false);
        }
        else
        {
            await DropAsync(added, pass, cancellationToken).ConfigureAwait(false);
        }

        foreach (var collection in _collections.Where(stored => !names.Contains(stored.Name)).OrderBy(stored => stored.HasPrototype))
        {
            await collection.CreateAsync(pass, cancellationToken).ConfigureAwait(false);
        }

        await ResetPass.ForEachAsync(_collections, (collection, token) => collection.RestoreAsync(pass, token), cancellationToken)
            .ConfigureAwait(false);
        await _views.RestoreLinksAsync(pass, cancellationToken).ConfigureAwait(false);
        await _analyzers.RestoreAsync(pass, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns the collections whose documents may differ from the baseline.</summary>
    public async Task<HashSet<string>> FindWrittenAsync(CancellationToken cancellationToken)
    {
        var names = (await database.ListCollectionsAsync(cancellationToken).ConfigureAwait(false)).ToHashSet();
        foreach (var collection in _collections)
        {
            var wasDropped = names.Add(collection.Name);
            if (!wasDropped && await collection.IsLargeAndUntouchedAsync(cancellationToken).ConfigureAwait(false))
            {
                names.Remove(collection.Name);
            }
        }

        return names;
    }

    /// <summary>Returns what only the slow path can restore.</summary>
    private async Task<JsonObject> ReadIdentityAsync(List<string> collections, CancellationToken cancellationToken)
    {
        var identity = (await database.GetAsync("database/current", cancellationToken).ConfigureAwait(false))["result"]!.AsObject();
        foreach (var name in _codeCollections.Intersect(collections))
        {
            identity[name] = await database.GetChecksumAsync(name, cancellationToken).ConfigureAwait(false);
        }

        return identity;
    }

    private async Task EmptyAsync(string name, ResetPass pass, CancellationToken cancellationToken)
    {
        var path = DatabaseClient.GetPath("collection", name);
        var description = ResetPass.DescribeCollection(database.Name, name);
        pass.KeptObjects.Enqueue(description);
        var indexes = await database.GetAsync($"index?collection={Uri.EscapeDataString(name)}", cancellationToken).ConfigureAwait(false);
        pass.AddInvertedIndexes(database.Name, name, indexes["indexes"]!.AsArray());
        foreach (var index in indexes["indexes"]!.AsArray().Where(index => $"{index!["type"]}" is not ("primary" or "edge")))
        {
            pass.KeptObjects.Enqueue($"index {index!["name"]} of {description}");
        }

        if ((long)(await database.GetAsync($"{path}/count", cancellationToken).ConfigureAwait(false))["count"]! > 0)
        {
            pass.ChangedCollections.Enqueue(database.Qualify(name));
            await database.SendAsync(HttpMethod.Put, $"{path}/truncate", null, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task DropAsync(IEnumerable<string> names, ResetPass pass, CancellationToken cancellationToken)
    {
        var collections = new List<(string Path, bool HasPrototype)>();
        foreach (var name in names)
        {
            pass.ChangedObjects.Enqueue(ResetPass.DescribeCollection(database.Name, name));
            var path = DatabaseClient.GetPath("collection", name);
            var properties = await database.GetAsync($"{path}/properties", cancellationToken).ConfigureAwait(false);
            collections.Add((name.StartsWith('_') ? $"{path}?isSystem=true" : path, StoredCollection.IsDistributedLikeAnother(properties)));
        }

        foreach (var (path, _) in collections.OrderByDescending(collection => collection.HasPrototype))
        {
            await database.DeleteAsync(path, cancellationToken).ConfigureAwait(false);
        }
    }
}
