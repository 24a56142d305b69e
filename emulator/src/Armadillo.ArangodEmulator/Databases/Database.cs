using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Collections;

namespace Armadillo.ArangodEmulator.Databases;

/// <summary>One database and its collections.</summary>
internal sealed class Database(string name, long id)
{
    public const string System = "_system";

    private readonly Dictionary<string, Collection> _byName = new(StringComparer.Ordinal);
    private readonly Dictionary<long, JsonObject> _views = [];

    public string Name { get; } = name;

    public long Id { get; } = id;

    public IEnumerable<Collection> Collections => _byName.Values.OrderBy(static c => c.Id);

    /// <summary>The definitions of the views. Not copies.</summary>
    public IEnumerable<JsonObject> Views => _views.OrderBy(static view => view.Key).Select(static view => view.Value);

    public void Add(Collection collection) => _byName.Add(collection.Properties.Name, collection);

    public void Remove(Collection collection) => _byName.Remove(collection.Properties.Name);

    public bool Has(string name) => _byName.ContainsKey(name);

    /// <summary>Whether a collection or a view has the name.</summary>
    public bool IsTaken(string name) => Has(name) || _views.Values.Any(view => (string?)view["name"] == name);

    /// <summary>Adds or replaces a view; null removes it.</summary>
    public void SetView(long id, JsonObject? definition)
    {
        _views.Remove(id);
        if (definition is not null)
        {
            _views.Add(id, definition);
        }
    }

    /// <summary>By name or by id, as arangod takes both.</summary>
    public Collection Get(string name)
    {
        if (_byName.TryGetValue(name, out var found))
        {
            return found;
        }

        return long.TryParse(name, out var id) && _byName.Values.FirstOrDefault(c => c.Id == id) is { } byId
            ? byId
            : throw DataError.NoCollection();
    }
}
