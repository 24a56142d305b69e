using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Data;
using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.ArangoDb.Search;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Baselines;

/// <summary>One comparison of a server with its baseline, during which the differences are undone.</summary>
/// <param name="exclusions">What is left alone.</param>
/// <param name="keepsNewObjects">Whether new objects are emptied instead of deleted, because an application remembers them.</param>
internal sealed class ResetPass(ResetExclusions exclusions, bool keepsNewObjects)
{
    private const int MaxParallelRequests = 8;

    public ResetExclusions Exclusions => exclusions;

    public bool KeepsNewObjects => keepsNewObjects;

    /// <summary>Gets a name from <see cref="Wire.DeclaredObjects"/>, and returns whether only tests have declared the object.</summary>
    public required Predicate<string> IsOfTests { get; init; }

    /// <summary>Whether no earlier pass of this reset has written anything.</summary>
    public bool IsFirst { get; init; }

    /// <summary>
    /// Whether the properties and indexes of collections are known to be those of the baseline, from the plan of a cluster or from the pass
    /// before.
    /// </summary>
    public bool KnowsDefinitions { get; init; }

    /// <summary>Whether it has not read something again after an earlier pass, so that the next reset must.</summary>
    public bool HasSkippedCheck { get; set; }

    /// <summary>The large collections that were read, each with the time that this took.</summary>
    public ConcurrentQueue<(string Collection, TimeSpan Time)> Scans { get; } = [];

    /// <summary>The objects whose definition differed, for example <c>collection shop.orders</c>.</summary>
    public ConcurrentQueue<string> ChangedObjects { get; } = [];

    /// <summary>The collections whose documents differed.</summary>
    public ConcurrentQueue<string> ChangedCollections { get; } = [];

    /// <summary>The objects that are not in the baseline and have stayed.</summary>
    public ConcurrentQueue<string> KeptObjects { get; } = [];

    /// <summary>The views that remain, each with its database.</summary>
    public ConcurrentQueue<(string Database, string View)> Views { get; } = [];

    /// <summary>The inverted indexes that remain, each with its database.</summary>
    public ConcurrentQueue<(string Database, InvertedIndex Index)> InvertedIndexes { get; } = [];

    public static string DescribeDatabase(string database) => $"database {database}";

    public static string DescribeCollection(string database, string collection) => $"collection {database}.{collection}";

    public void AddInvertedIndexes(string database, string collection, IEnumerable<JsonNode?> indexes)
    {
        foreach (var index in SearchIndexes.FindInverted(collection, indexes))
        {
            InvertedIndexes.Enqueue((database, index));
        }
    }

    /// <summary>Notes a changed object, and waits for the request that restores it. A refusal ends the fast path.</summary>
    public async Task ChangeAsync(string description, Task request)
    {
        ChangedObjects.Enqueue(description);
        try
        {
            await request.ConfigureAwait(false);
        }
        catch (ArangoRequestException e) when (e.Response is { } refusal)
        {
            throw new IrreversibleChangeException($"the server refused to reset {description}: {refusal}");
        }
    }

    /// <summary>Removes all documents of a collection. A compaction afterwards would only slow down the next test.</summary>
    public Task TruncateAsync(DatabaseClient database, string collection, CancellationToken cancellationToken)
    {
        ChangedCollections.Enqueue(database.Qualify(collection));
        var path = $"{ApiRoute.Of("collection", collection)}/truncate?compact=false";
        return database.SendAsync(HttpMethod.Put, path, null, cancellationToken);
    }

    /// <summary>Returns a copy of an object with only some attributes.</summary>
    public static JsonObject Pick(JsonNode node, params string[] names) =>
        new(node.AsObject().Where(member => names.Contains(member.Key)).Select(m => KeyValuePair.Create(m.Key, m.Value?.DeepClone())));

    /// <summary>Returns a copy of an object without some attributes.</summary>
    public static JsonObject Omit(JsonNode node, params string[] names) =>
        new(node.AsObject().Where(member => !names.Contains(member.Key)).Select(m => KeyValuePair.Create(m.Key, m.Value?.DeepClone())));

    public static Task ForEachAsync<T>(IEnumerable<T> items, Func<T, CancellationToken, Task> actAsync, CancellationToken cancellationToken)
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = MaxParallelRequests, CancellationToken = cancellationToken };
        return Parallel.ForEachAsync(items, options, (item, token) => new ValueTask(actAsync(item, token)));
    }
}

/// <summary>Ends the fast path at a change that it cannot undo. The message is the reason for the slow path.</summary>
internal sealed class IrreversibleChangeException(string reason) : Exception(reason);
