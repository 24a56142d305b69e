using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Data;
using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.ArangoDb.Wire;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Baselines;

/// <summary>One database at the baseline. Without a capture, it stands for a new database that is to be emptied.</summary>
internal sealed class StoredDatabase(DatabaseClient database, KeyCounters keys)
{
    private readonly StoredGraphs _graphs = new(database);
    private readonly StoredViews _views = new(database);

    /// <summary>The IDs that the library has given this database. The slow path brings the first one back.</summary>
    private readonly HashSet<string> _ids = [];

    private List<StoredCollection> _collections = [];
    private DatabaseIdentity? _identity;

    /// <summary>A collection of the baseline whose definition and documents are unknown.</summary>
    private string? _excludedCollection;

    /// <summary>The collections that the current pass has found.</summary>
    private List<string> _currentNames = [];

    public string Name => database.Name;

    public StoredAnalyzers Analyzers { get; } = new(database);

    /// <summary>The names by which the collections could be excluded.</summary>
    public List<string> Names { get; } = [];

    public async Task CaptureAsync(ResetExclusions exclusions, CancellationToken cancellationToken)
    {
        var names = await database.ListCollectionsAsync(cancellationToken).ConfigureAwait(false);
        Names.AddRange([database.Qualify(""), .. names, .. names.Select(database.Qualify)]);
        _identity = await DatabaseIdentity.ReadAsync(database, names, cancellationToken).ConfigureAwait(false);
        _ids.Add(_identity.Id);
        _excludedCollection = names.Find(name => database.IsExcluded(name, exclusions));
        _collections = names.Where(name => database.IsTracked(name, exclusions))
            .Select(name => new StoredCollection(database, name, keys) { IsInOneShardDatabase = _identity.IsOneShard })
            .ToList();
        await ResetPass.ForEachAsync(_collections, static (collection, token) => collection.CaptureAsync(token), cancellationToken)
            .ConfigureAwait(false);
        StoredDefinitions[] kinds = [_graphs, _views, Analyzers];
        await Task.WhenAll(kinds.Select(kind => kind.CaptureAsync(cancellationToken))).ConfigureAwait(false);
    }

    /// <summary>Begins a pass. Creates the database again, without content, if the test has dropped or replaced it.</summary>
    /// <returns>Whether it was created.</returns>
    public async Task<bool> PrepareAsync(DatabaseClient system, bool exists, ResetPass pass, CancellationToken cancellationToken)
    {
        if (exists)
        {
            _currentNames = await database.ListCollectionsAsync(cancellationToken).ConfigureAwait(false);
            if (_identity is null)
            {
                return false;
            }

            var current = await DatabaseIdentity.ReadAsync(database, _currentNames, cancellationToken).ConfigureAwait(false);
            if (_ids.Contains(current.Id))
            {
                _identity.ThrowIfDifferent(current);
                return false;
            }
        }

        await RecreateAsync(system, exists, pass, cancellationToken).ConfigureAwait(false);
        return true;
    }

    /// <summary>Removes the views and indexes that use an analyzer which is about to be restored.</summary>
    public async Task RemoveUsersOfAsync(StaleAnalyzers analyzers, ResetPass pass, CancellationToken cancellationToken)
    {
        await _views.RemoveUsersOfAsync(analyzers, pass, cancellationToken).ConfigureAwait(false);
        foreach (var name in _currentNames.Where(name => database.IsTracked(name, pass.Exclusions)))
        {
            var collection = _collections.Find(stored => stored.Name == name) ?? new StoredCollection(database, name, keys);
            await collection.RemoveUsersOfAsync(analyzers, pass, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Restores the collections, graphs and views. The analyzers of the baseline must exist.</summary>
    public async Task RestoreAsync(ResetPass pass, CancellationToken cancellationToken)
    {
        // Graphs and views refer to collections, so they are removed first and created last.
        var missingGraphs = await _graphs.RemoveDifferingAsync(pass, cancellationToken).ConfigureAwait(false);
        await _views.RemoveDifferingAsync(pass, cancellationToken).ConfigureAwait(false);
        var names = _currentNames;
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

        var empty = _collections.Where(stored => stored.IsEmpty).Select(stored => stored.Name);
        var counts = await StoredDocuments.CountAsync(database, empty, cancellationToken).ConfigureAwait(false);
        await ResetPass.ForEachAsync(
            _collections,
            (stored, token) => stored.RestoreAsync(pass, counts.TryGetValue(stored.Name, out var count) ? count : null, token),
            cancellationToken).ConfigureAwait(false);
        await _views.RestoreAsync(pass, cancellationToken).ConfigureAwait(false);
        foreach (var graph in missingGraphs)
        {
            await _graphs.CreateAsync(graph, pass, cancellationToken).ConfigureAwait(false);
        }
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

    private async Task RecreateAsync(DatabaseClient system, bool exists, ResetPass pass, CancellationToken cancellationToken)
    {
        var description = ResetPass.DescribeDatabase(Name);
        if (pass.KeepsNewObjects)
        {
            throw new IrreversibleChangeException($"the test dropped {description}, in which an application may have created objects");
        }

        var current = exists ? _currentNames : [];
        if ((_excludedCollection ?? current.Find(name => database.IsExcluded(name, pass.Exclusions))) is { } excluded)
        {
            throw new IrreversibleChangeException($"the test dropped {description}, whose collection {excluded} is excluded");
        }

        if (exists)
        {
            await pass.ChangeAsync(description, system.DeleteAsync(ApiRoute.Of("database", Name), cancellationToken))
                .ConfigureAwait(false);
        }

        await pass.ChangeAsync(description, system.SendAsync(HttpMethod.Post, "database", _identity!.ToRequest(), cancellationToken))
            .ConfigureAwait(false);
        _currentNames = await database.ListCollectionsAsync(cancellationToken).ConfigureAwait(false);
        var created = await DatabaseIdentity.ReadAsync(database, _currentNames, cancellationToken).ConfigureAwait(false);
        _identity.ThrowIfDifferent(created);
        _ids.Add(created.Id);
    }

    private async Task EmptyAsync(string name, ResetPass pass, CancellationToken cancellationToken)
    {
        var path = ApiRoute.Of("collection", name);
        var description = ResetPass.DescribeCollection(database.Name, name);
        pass.KeptObjects.Enqueue(description);
        var indexes = await database.GetAsync(ApiRoute.Indexes(name), cancellationToken).ConfigureAwait(false);
        pass.AddInvertedIndexes(database.Name, name, indexes["indexes"]!.AsArray());
        foreach (var index in indexes["indexes"]!.AsArray().Where(index => $"{index!["type"]}" is not ("primary" or "edge")))
        {
            var (id, indexDescription) = ($"{index!["id"]}", $"index {index["name"]} of {description}");
            if (pass.IsOfTests(DeclaredObjects.Index(database.Name, id)))
            {
                var request = database.DeleteAsync(ApiRoute.Of("index", name, id.Split('/')[^1]), cancellationToken);
                await pass.ChangeAsync(indexDescription, request).ConfigureAwait(false);
                continue;
            }

            pass.KeptObjects.Enqueue(indexDescription);
        }

        if (pass.IsOfTests(DeclaredObjects.Schema(database.Name, name))
            && (await database.GetAsync($"{path}/properties", cancellationToken).ConfigureAwait(false))["schema"] is not null)
        {
            var request = database.SendAsync(HttpMethod.Put, $"{path}/properties", new JsonObject { ["schema"] = null }, cancellationToken);
            await pass.ChangeAsync(description, request).ConfigureAwait(false);
        }

        if ((long)(await database.GetAsync($"{path}/count", cancellationToken).ConfigureAwait(false))["count"]! > 0)
        {
            await pass.TruncateAsync(database, name, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task DropAsync(IEnumerable<string> names, ResetPass pass, CancellationToken cancellationToken)
    {
        var collections = new List<(string Path, bool HasPrototype)>();
        foreach (var name in names)
        {
            pass.ChangedObjects.Enqueue(ResetPass.DescribeCollection(database.Name, name));
            var path = ApiRoute.Of("collection", name);
            var properties = await database.GetAsync($"{path}/properties", cancellationToken).ConfigureAwait(false);
            collections.Add((name.StartsWith('_') ? $"{path}?isSystem=true" : path, StoredCollection.IsDistributedLikeAnother(properties)));
        }

        foreach (var (path, _) in collections.OrderByDescending(collection => collection.HasPrototype))
        {
            await database.DeleteAsync(path, cancellationToken).ConfigureAwait(false);
        }
    }
}
