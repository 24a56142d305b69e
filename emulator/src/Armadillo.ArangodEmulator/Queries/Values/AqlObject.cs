using System.Text.Json.Nodes;

namespace Armadillo.ArangodEmulator.Queries.Values;

internal abstract class AqlObject : Compound
{
    public abstract int Count { get; }

    public abstract IEnumerable<(string Name, AqlValue Value)> Attributes { get; }

    public IEnumerable<string> Names => Attributes.Select(static attribute => attribute.Name);

    public abstract bool TryGet(string name, out AqlValue value);

    /// <summary>Returns a copy that the caller owns.</summary>
    public abstract JsonObject ToJson();
}

/// <summary>An object that a query has put together.</summary>
internal sealed class ComputedObject : AqlObject
{
    private readonly OrderedDictionary<string, AqlValue> _attributes = new(StringComparer.Ordinal);

    public ComputedObject(IEnumerable<(string Name, AqlValue Value)> attributes)
    {
        foreach (var (name, value) in attributes)
        {
            if (_attributes.TryAdd(name, value))
            {
                Size += name.Length;
                Include(value);
            }
        }
    }

    public override int Count => _attributes.Count;

    public override IEnumerable<(string Name, AqlValue Value)> Attributes => _attributes.Select(static pair => (pair.Key, pair.Value));

    public override bool TryGet(string name, out AqlValue value) => _attributes.TryGetValue(name, out value);

    public override JsonObject ToJson()
    {
        var json = new JsonObject();
        foreach (var (name, value) in _attributes)
        {
            json.Add(name, value.ToJson());
        }

        return json;
    }
}

/// <summary>A document or a bind parameter. Most queries read few attributes, so each is converted at its first use.</summary>
internal sealed class StoredObject(JsonObject json) : AqlObject
{
    private AqlValue[]? _converted;
    private long? _size;

    public override long Size => _size ??= json.ToJsonString().Length;

    public override int Count => json.Count;

    public override IEnumerable<(string Name, AqlValue Value)> Attributes => json.Select((pair, index) => (pair.Key, ValueAt(index)));

    public override bool TryGet(string name, out AqlValue value)
    {
        var index = json.IndexOf(name);
        value = index < 0 ? AqlValue.Null : ValueAt(index);
        return index >= 0;
    }

    public override JsonObject ToJson() => (JsonObject)json.DeepClone();

    private AqlValue ValueAt(int index)
    {
        _converted ??= new AqlValue[json.Count];
        if (_converted[index].IsNull)
        {
            _converted[index] = JsonValues.FromJson(json.GetAt(index).Value);
        }

        return _converted[index];
    }
}
