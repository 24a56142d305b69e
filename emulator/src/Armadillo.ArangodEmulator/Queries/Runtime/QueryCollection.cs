using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Documents;
using Armadillo.ArangodEmulator.Queries.Values;
using Armadillo.ArangodEmulator.Users;

namespace Armadillo.ArangodEmulator.Queries.Runtime;

/// <summary>A collection as one query sees it: what the query has read once stays the same, also after its own writes.</summary>
internal sealed class QueryCollection(IDocuments documents, StoreLock store, CancellationToken cancellationToken)
{
    /// <summary>From here on, one scan is taken to be cheaper than further requests for single documents.</summary>
    private const int MaxLookups = 200;

    private readonly Dictionary<string, AqlValue> _lookedUp = new(StringComparer.Ordinal);
    private readonly HashSet<string> _changedKeys = new(StringComparer.Ordinal);
    private List<AqlValue>? _snapshot;
    private Dictionary<string, AqlValue>? _snapshotByKey;
    private int _lookups;

    public string Name { get; } = documents.CollectionName;

    public bool IsEdge { get; } = documents.IsEdge;

    public bool WaitForSync { get; } = documents.WaitForSync;

    /// <summary>Where reads and writes go. The query's own transaction replaces it.</summary>
    public IDocuments Source { get; set; } = documents;

    public IReadOnlyList<AqlValue> Scan() =>
        _snapshot ??= [.. store.Wait(Source.AllAsync(cancellationToken)).Select(JsonValues.FromJson)];

    /// <summary>Returns the documents that exist, in the order of the keys.</summary>
    public List<AqlValue> FindAll(List<string> keys)
    {
        Load(keys);
        var documents = keys.ConvertAll(Find);
        documents.RemoveAll(static document => document.IsNull);
        return documents;
    }

    /// <summary>Returns a document, or null.</summary>
    public AqlValue Find(string key)
    {
        Load([key]);
        return _lookedUp.TryGetValue(key, out var known) || _snapshot is null ? known : FindInSnapshot(key);
    }

    /// <summary>Returns a document, or null. For many documents, one scan is faster than a request for each.</summary>
    public AqlValue FindInSnapshot(string key)
    {
        if (_snapshotByKey is null)
        {
            _snapshotByKey = new Dictionary<string, AqlValue>(Scan().Count, StringComparer.Ordinal);
            foreach (var document in Scan())
            {
                _snapshotByKey[document["_key"].ToText()] = document;
            }
        }

        return _snapshotByKey.GetValueOrDefault(key);
    }

    /// <summary>
    /// Returns an item that changes a document only if it still has the revision that the query has read. The new content may depend
    /// on that revision, so a change by somebody else in between is a conflict.
    /// </summary>
    /// <param name="verb">What is done to the document.</param>
    /// <param name="key">The key of the document.</param>
    /// <param name="content">The new attributes.</param>
    /// <param name="requiredRevision">The revision that the query itself demands, if any.</param>
    public DocumentItem Guard(DocumentVerb verb, string key, JsonObject content, string? requiredRevision)
    {
        content.Remove("_key");
        content.Remove("_rev");
        if (verb == DocumentVerb.Update && content.Count == 0 && requiredRevision is null)
        {
            // It changes nothing, not even the revision.
            return new DocumentItem(key, content);
        }

        var isFirstChange = _changedKeys.Add(key);
        var wasRead = _snapshot is not null || _lookedUp.ContainsKey(key);
        var revision = requiredRevision ?? (isFirstChange && wasRead ? Find(key)["_rev"].AsString : null);
        if (revision is not null)
        {
            content["_rev"] = revision;
        }

        return new DocumentItem(key, content);
    }

    public IReadOnlyList<DocumentOutcome> Apply(DocumentCommand command) => store.Wait(Source.ApplyAsync(command, cancellationToken));

    private void Load(IEnumerable<string> keys)
    {
        if (_snapshot is not null
            || keys.Where(key => !_lookedUp.ContainsKey(key) && DocumentKeys.IsKey(key)).ToList() is not [_, ..] missing)
        {
            return;
        }

        if (++_lookups > MaxLookups || Source is UserDocuments)
        {
            Scan();
            return;
        }

        var items = missing.ConvertAll(static key => new DocumentItem(key, null));
        foreach (var (key, outcome) in missing.Zip(Apply(new DocumentCommand(DocumentVerb.Read, new DocumentOptions(), items))))
        {
            _lookedUp[key] = outcome.Error is { Number: 1202 } ? AqlValue.Null : JsonValues.FromJson(outcome.Get());
        }
    }
}
