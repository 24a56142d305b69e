using Armadillo.ArangodEmulator.Databases;
using Armadillo.ArangodEmulator.Documents;
using Armadillo.ArangodEmulator.Graphs;
using Armadillo.ArangodEmulator.Queries.Errors;

namespace Armadillo.ArangodEmulator.Queries.Runtime;

/// <summary>The collections and graphs of one query.</summary>
/// <param name="open">Finds a collection to read or (true) to write, and checks the rights to it.</param>
/// <param name="store">The query's hold on the store.</param>
/// <param name="cancellationToken">Ends the waits.</param>
internal sealed class QueryData(Func<string, bool, Task<IDocuments>> open, StoreLock store, CancellationToken cancellationToken)
{
    private readonly Dictionary<string, QueryCollection> _collections = new(StringComparer.Ordinal);
    private readonly HashSet<string> _declared = new(StringComparer.Ordinal);
    private readonly HashSet<QueryCollection> _scannedByQuery = [];

    public required string Database { get; init; }

    public required Lazy<IReadOnlyList<Graph>> Graphs { get; init; }

    public required Func<string, bool> IsView { get; init; }

    /// <summary>Whether a traversal may reach only declared collections, as on a coordinator.</summary>
    public required bool RequiresWith { get; init; }

    /// <summary>Whether a named graph declares the vertices of its edge collections for all queries, as from 3.12.6.</summary>
    public required bool DeducesVertexCollections { get; init; }

    /// <summary>Whether an UPSERT can find what it has written itself.</summary>
    public required Lazy<bool> ObservesOwnWrites { get; init; }

    /// <summary>Whether a write can still be undone.</summary>
    public bool IsInTransaction { get; set; }

    public bool HasCommitted { get; private set; }

    private static TimeSpan LongestTurn => TimeSpan.FromSeconds(1);

    /// <summary>Opens a collection that the query names.</summary>
    public QueryCollection Declare(string name, bool writes = false)
    {
        var collection = TryOpen(name, writes) ?? throw Missing(name);
        _declared.Add(collection.Name);
        return collection;
    }

    /// <summary>Opens a collection that the query will read as a whole.</summary>
    public QueryCollection DeclareScan(string name)
    {
        var collection = Declare(name);
        _scannedByQuery.Add(collection);
        return collection;
    }

    /// <summary>Returns the error for a name that is not that of a collection.</summary>
    public QueryError Missing(string name) =>
        IsView(name) ? QueryError.Refusal($"access to the view '{name}'") : QueryError.NoCollection(name);

    public bool IsDeclared(string name) => _declared.Contains(name);

    /// <summary>Returns null if there is no such collection.</summary>
    public QueryCollection? TryOpen(string name, bool writes = false)
    {
        if (!writes && _collections.TryGetValue(name, out var known))
        {
            return known;
        }

        try
        {
            var documents = store.Wait(open(name, writes));

            // The name may have been an ID.
            _collections.TryAdd(documents.CollectionName, new QueryCollection(documents, store, cancellationToken));
            return _collections[name] = _collections[documents.CollectionName];
        }
        catch (DataError e) when (e.Number == 1203)
        {
            return null;
        }
    }

    public IReadOnlyList<DocumentOutcome> Write(QueryCollection collection, DocumentCommand command)
    {
        var outcomes = collection.Apply(command);
        HasCommitted = !IsInTransaction;
        return outcomes;
    }

    /// <summary>Gives up the store's lock for the rest of the query, which continues on snapshots of its collections.</summary>
    public void LetOthersRun()
    {
        if (!store.IsHeld)
        {
            return;
        }

        foreach (var collection in _scannedByQuery)
        {
            collection.Scan();
        }

        store.Exit();
    }

    public void LetOthersRunIfOverdue()
    {
        if (store.HeldFor > LongestTurn)
        {
            LetOthersRun();
        }
    }
}
