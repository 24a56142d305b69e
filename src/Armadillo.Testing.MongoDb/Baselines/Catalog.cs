using Armadillo.Testing.MongoDb.Protocol;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Baselines;

/// <summary>All collections and views with their options, their indexes and the server's hash of their documents.</summary>
internal sealed class Catalog(Dictionary<CollectionName, CollectionState> collections)
{
    public IReadOnlyDictionary<CollectionName, CollectionState> Collections => collections;

    public static async Task<Catalog> ReadAsync(MongoConnection primary, CancellationToken cancellationToken)
    {
        var collections = new Dictionary<CollectionName, CollectionState>();
        foreach (var database in await primary.ListDatabasesAsync(cancellationToken).ConfigureAwait(false))
        {
            var hashes = (await primary.RunAsync(database, new("dbHash", 1), cancellationToken).ConfigureAwait(false))["collections"];
            foreach (var entry in await primary.ReadAsync(database, new("listCollections", 1), cancellationToken).ConfigureAwait(false))
            {
                var name = new CollectionName(database, entry["name"].AsString);
                if (name.IsBookkeeping)
                {
                    continue;
                }

                var indexes = entry["type"] == "view"
                    ? []
                    : await primary.ReadAsync(database, new("listIndexes", name.Name), cancellationToken).ConfigureAwait(false);
                collections[name] = new CollectionState(entry, hashes.AsBsonDocument.GetValue(name.Name, "").AsString, indexes);
            }
        }

        return new Catalog(collections);
    }

    /// <summary>Returns the first difference to a later state; null when there is none.</summary>
    public string? FindChange(Catalog later) => collections.Keys.Union(later.Collections.Keys)
        .Select(name => (collections.GetValueOrDefault(name), later.Collections.GetValueOrDefault(name)) switch
        {
            (null, _) => $"the test created {name}",
            (_, null) => $"the test dropped {name}",
            var (then, now) when !then.Definition.Equals(now.Definition) => $"the test replaced {name} or changed its options",
            var (then, now) when !then.Indexes.ToHashSet().SetEquals(now.Indexes) => $"the test changed the indexes of {name}",
            var (then, now) => then.Hash == now.Hash ? null : $"the test changed the documents of {name}",
        })
        .FirstOrDefault(change => change is not null);
}

internal sealed record CollectionName(string Database, string Name)
{
    /// <summary>Whether the server writes it for itself: signing keys, sessions and their transactions.</summary>
    public bool IsBookkeeping => (Database, Name) is (MongoConnection.Admin, "system.keys")
        or ("config", not ("settings" or "clusterParameters"));

    /// <summary>Whether the server keeps a copy in memory, or refuses direct writes.</summary>
    public bool IsSystem => Database == "config" || Name.StartsWith("system.", StringComparison.Ordinal);

    public override string ToString() => $"{Database}.{Name}";
}

/// <param name="Definition">The entry of <c>listCollections</c>.</param>
/// <param name="Hash">That of <c>dbHash</c>; empty for a view.</param>
/// <param name="Indexes">The entries of <c>listIndexes</c>.</param>
internal sealed record CollectionState(BsonDocument Definition, string Hash, List<BsonDocument> Indexes)
{
    /// <summary>Whether documents can be deleted and inserted as they were.</summary>
    public bool IsOrdinary => Definition["type"] == "collection" && !Definition["options"].AsBsonDocument.Contains("capped");
}
