using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Data;
using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.ArangoDb.Wire;

namespace Armadillo.Testing.ArangoDb.Baselines;

/// <summary>One collection at the baseline: its properties, indexes and documents.</summary>
internal sealed class StoredCollection(DatabaseClient database, string name, KeyCounters keys)
{
    private static readonly string[] _changeableProperties =
        ["waitForSync", "cacheEnabled", "schema", "computedValues", "replicationFactor", "writeConcern"];

    private static readonly string[] _fixedProperties =
        ["name", "type", "isSystem", "keyOptions", "numberOfShards", "shardKeys", "shardingStrategy", "distributeShardsLike"];

    private readonly StoredDocuments _documents = new(database, name);
    private JsonObject _properties = [];
    private List<JsonObject> _indexes = [];

    public string Name => name;

    /// <summary>Whether the database chooses the prototype of each collection, and refuses a request that names it.</summary>
    public bool IsInOneShardDatabase { get; init; }

    /// <summary>Whether its shards follow those of another collection, which must exist first.</summary>
    public bool HasPrototype => IsDistributedLikeAnother(_properties);

    public bool IsEmpty => _documents.IsEmpty;

    /// <summary>The leader of a shard counts autoincrement keys, and the reset needs the current inverted indexes for its wait.</summary>
    private bool IsDescribedByPlan =>
        $"{_properties["keyOptions"]?["type"]}" != "autoincrement" && !_indexes.Exists(index => $"{index["type"]}" == "inverted");

    private string Description => ResetPass.DescribeCollection(database.Name, name);

    private string PropertiesPath => ApiRoute.Of("collection", name, "properties");

    private string IndexesPath => ApiRoute.Indexes(name);

    public static bool IsDistributedLikeAnother(JsonNode properties) => $"{properties["distributeShardsLike"]}".Length > 0;

    /// <summary>Returns an index without what changes by itself, such as the progress of a vector index's training.</summary>
    public static JsonObject GetIndexDefinition(JsonNode index) =>
        ResetPass.Omit(index, "id", "selectivityEstimate", "trainingState", "errorMessage");

    public async Task CaptureAsync(CancellationToken cancellationToken)
    {
        _properties = await ReadPropertiesAsync(cancellationToken).ConfigureAwait(false);
        _indexes = [.. (await ReadIndexesAsync(cancellationToken).ConfigureAwait(false)).Values];
        await _documents.CaptureAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc cref="StoredDocuments.IsLargeAndUntouchedAsync"/>
    public Task<bool> IsLargeAndUntouchedAsync(CancellationToken cancellationToken) =>
        _documents.IsLargeAndUntouchedAsync(cancellationToken);

    /// <summary>Creates the collection again, without indexes and documents.</summary>
    public Task CreateAsync(ResetPass pass, CancellationToken cancellationToken)
    {
        pass.ChangedObjects.Enqueue(Description);
        var body = new JsonObject();
        foreach (var property in _fixedProperties.Concat(_changeableProperties).Where(property => _properties[property] is not null))
        {
            body[property] = _properties[property]!.DeepClone();
        }

        if (IsInOneShardDatabase)
        {
            body.Remove("distributeShardsLike");
        }

        return database.SendAsync(HttpMethod.Post, "collection", body, cancellationToken);
    }

    /// <summary>Removes the inverted indexes that may have been built with another definition of an analyzer.</summary>
    public async Task RemoveUsersOfAsync(StaleAnalyzers analyzers, ResetPass pass, CancellationToken cancellationToken)
    {
        foreach (var (id, index) in await ReadIndexesAsync(cancellationToken).ConfigureAwait(false))
        {
            if ($"{index["type"]}" == "inverted" && analyzers.AreUsedBy(index) && !IsKept(id, index, pass))
            {
                var request = database.DeleteAsync(ApiRoute.Of("index", name, id), cancellationToken);
                await pass.ChangeAsync($"index {index["name"]} of {Description}", request).ConfigureAwait(false);
            }
        }
    }

    /// <param name="pass">The current pass.</param>
    /// <param name="count">The result of <see cref="StoredDocuments.CountAsync"/> for it; null if there is none.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public async Task RestoreAsync(ResetPass pass, int? count, CancellationToken cancellationToken)
    {
        if (pass.KnowsDefinitions && IsDescribedByPlan)
        {
            await _documents.RestoreAsync(pass, count, cancellationToken).ConfigureAwait(false);
            return;
        }

        // A new schema or index may reject the documents of the baseline, and an index of the baseline those of the test.
        await RestorePropertiesAsync(pass, cancellationToken).ConfigureAwait(false);
        var indexes = await ReadIndexesAsync(cancellationToken).ConfigureAwait(false);
        pass.AddInvertedIndexes(database.Name, name, indexes.Values);
        foreach (var (id, index) in indexes.Where(entry => !_indexes.Exists(stored => JsonNode.DeepEquals(stored, entry.Value))))
        {
            var description = $"index {index["name"]} of {Description}";
            if (IsKept(id, index, pass))
            {
                pass.KeptObjects.Enqueue(description);
                continue;
            }

            pass.ChangedObjects.Enqueue(description);
            await database.DeleteAsync(ApiRoute.Of("index", name, id), cancellationToken).ConfigureAwait(false);
        }

        await _documents.RestoreAsync(pass, count, cancellationToken).ConfigureAwait(false);
        foreach (var index in _indexes.Where(stored => !indexes.Values.Any(current => JsonNode.DeepEquals(stored, current))))
        {
            pass.ChangedObjects.Enqueue($"index {index["name"]} of {Description}");
            await database.SendAsync(HttpMethod.Post, IndexesPath, index, cancellationToken).ConfigureAwait(false);
        }
    }

    private bool IsKept(string id, JsonObject index, ResetPass pass) => pass.KeepsNewObjects
        && !_indexes.Exists(stored => JsonNode.DeepEquals(stored["name"], index["name"]))
        && !pass.IsOfTests(DeclaredObjects.Index(database.Name, $"{name}/{id}"));

    private async Task RestorePropertiesAsync(ResetPass pass, CancellationToken cancellationToken)
    {
        var current = await ReadPropertiesAsync(cancellationToken).ConfigureAwait(false);
        var differing = _properties.Concat(current).Select(property => property.Key).Distinct()
            .Where(property => !JsonNode.DeepEquals(_properties[property], current[property]))
            .ToList();
        if (differing.Count == 0)
        {
            return;
        }

        // The second is an older name of writeConcern.
        var unchangeable = differing.Except([.. _changeableProperties, "minReplicationFactor"]).ToList();
        if (unchangeable is [var first, ..])
        {
            // An autoincrement generator differs after any insert. Seeded documents would get new revisions although they are untouched.
            var hasOnlyGeneratedKeys = unchangeable is ["keyOptions"] && !_documents.IsEmpty;
            if (!pass.IsFirst || pass.KeepsNewObjects || hasOnlyGeneratedKeys)
            {
                throw new IrreversibleChangeException($"the test changed {first} of {Description}");
            }

            // Only a new collection has these properties again. The next pass checks the result.
            await DropAsync(first, cancellationToken).ConfigureAwait(false);
            await CreateAsync(pass, cancellationToken).ConfigureAwait(false);
            return;
        }

        pass.ChangedObjects.Enqueue(Description);
        var body = new JsonObject();
        foreach (var property in differing.Intersect(_changeableProperties))
        {
            body[property] = _properties[property]?.DeepClone();
        }

        await database.SendAsync(HttpMethod.Put, PropertiesPath, body, cancellationToken).ConfigureAwait(false);
    }

    private async Task DropAsync(string changedProperty, CancellationToken cancellationToken)
    {
        try
        {
            await database.DeleteAsync(ApiRoute.Of("collection", name), cancellationToken).ConfigureAwait(false);
        }
        catch (ArangoRequestException e) when (e.Response is { } refusal)
        {
            throw new IrreversibleChangeException(
                $"the test changed {changedProperty} of {Description}, which cannot be dropped: {refusal}");
        }
    }

    private async Task<JsonObject> ReadPropertiesAsync(CancellationToken cancellationToken)
    {
        var response = await keys.ReadPropertiesAsync(database, name, cancellationToken).ConfigureAwait(false);
        return ResetPass.Omit(response, "id", "globallyUniqueId", "objectId");
    }

    /// <returns>The definition of each index by its ID within the collection.</returns>
    private async Task<Dictionary<string, JsonObject>> ReadIndexesAsync(CancellationToken cancellationToken)
    {
        var response = await database.GetAsync(IndexesPath, cancellationToken).ConfigureAwait(false);
        return response["indexes"]!.AsArray()
            .Where(index => $"{index!["type"]}" is not ("primary" or "edge"))
            .ToDictionary(index => $"{index!["id"]}".Split('/')[^1], index => GetIndexDefinition(index!));
    }
}
