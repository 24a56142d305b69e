using Armadillo.Testing.Kits;
using Armadillo.Testing.MongoDb.Protocol;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Baselines;

/// <summary>The collections and views that are reset, with their options and indexes.</summary>
internal sealed class Catalog
{
    public Dictionary<CollectionName, CollectionState> Collections { get; } = [];

    /// <summary>The collections that the spec excludes from the reset.</summary>
    public List<CollectionName> Excluded { get; } = [];

    /// <param name="primary">The primary.</param>
    /// <param name="exclusions">What is left out.</param>
    /// <param name="withIndexes">Whether to list the indexes, which takes one request for each collection.</param>
    /// <param name="cancellationToken">Cancels the reading.</param>
    public static async Task<Catalog> ReadAsync(
        MongoConnection primary, ResetExclusions exclusions, bool withIndexes, CancellationToken cancellationToken)
    {
        var catalog = new Catalog();
        foreach (var database in await primary.ListDatabasesAsync(cancellationToken).ConfigureAwait(false))
        {
            foreach (var entry in await primary.ReadAsync(database, new("listCollections", 1), cancellationToken).ConfigureAwait(false))
            {
                var name = new CollectionName(database, entry["name"].AsString);
                if (name.IsExcluded(exclusions))
                {
                    catalog.Excluded.Add(name);
                }
                else if (name is { IsBookkeeping: false, IsStorage: false })
                {
                    if (name.Name == Profiler.Collection)
                    {
                        // Each reset creates it anew, with another UUID.
                        entry.Remove("info");
                    }

                    var state = catalog.Collections[name] = new CollectionState(entry);
                    if (withIndexes && !state.IsView)
                    {
                        state.Indexes.AddRange(
                            await primary.ReadAsync(database, new("listIndexes", name.Name), cancellationToken).ConfigureAwait(false));
                    }
                }
            }
        }

        return catalog;
    }

    /// <summary>Returns the first thing that a later catalog has lost or changed; null when it has only more.</summary>
    public string? FindLoss(Catalog later, bool withIndexes)
    {
        foreach (var (name, then) in Collections)
        {
            if (!later.Collections.TryGetValue(name, out var now))
            {
                return $"the test dropped {name}";
            }

            if (!then.Definition.Equals(now.Definition))
            {
                return $"the test replaced {name} or changed its options";
            }

            if (withIndexes && then.Indexes.Except(now.Indexes).Any())
            {
                return $"the test changed the indexes of {name}";
            }
        }

        return null;
    }
}

/// <param name="Definition">The entry of <c>listCollections</c>.</param>
internal sealed record CollectionState(BsonDocument Definition)
{
    /// <summary>The entries of <c>listIndexes</c>.</summary>
    public List<BsonDocument> Indexes { get; } = [];

    public bool IsView => Definition["type"] == "view";

    public bool HasValidator => Definition["options"].AsBsonDocument.GetValue("validator", null) is BsonDocument { ElementCount: > 0 };

    /// <summary>Whether documents can be deleted and inserted as they were.</summary>
    public bool IsOrdinary => Definition["type"] == "collection" && !Definition["options"].AsBsonDocument.Contains("capped");
}
