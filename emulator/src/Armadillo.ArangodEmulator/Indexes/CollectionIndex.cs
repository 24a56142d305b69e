using System.Text.Json;
using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Databases;

namespace Armadillo.ArangodEmulator.Indexes;

/// <summary>An index of a collection on this server: for a unique one, which document has which values.</summary>
internal sealed class CollectionIndex(IndexDefinition definition)
{
    private readonly IReadOnlyList<string> _fields = definition.Fields;
    private readonly IndexField[] _held = [.. definition.PrefixFields.Concat(definition.Fields).Select(static f => new IndexField(f))];
    private readonly bool _isMultiDimensional = IndexTypes.IsMultiDimensional(definition.Type);
    private Dictionary<string, string> _keysByValues = new(StringComparer.Ordinal);

    public IndexDefinition Definition { get; } = definition;

    /// <exception cref="DataError">Another document has the values already, or they are not numbers where they must be.</exception>
    public void Check(JsonObject document)
    {
        if (_isMultiDimensional && !Definition.Sparse && !HasNumbers(document))
        {
            throw new DataError(400, 1561, "invalid arithmetic value");
        }

        var key = (string)document["_key"]!;
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (var values in UniqueEntries(document))
        {
            var owner = KeyOf(values) ?? key;
            if (owner != key || (!seen.Add(values) && !Definition.Deduplicates))
            {
                var index = $"{Definition.Name} of type {Definition.Type} over '{string.Join(", ", _fields)}'";
                throw new DataError(409, 1210, $"unique constraint violated - in index {index}; conflicting key: {owner}");
            }
        }
    }

    public void Add(JsonObject document)
    {
        foreach (var values in UniqueEntries(document))
        {
            _keysByValues[values] = (string)document["_key"]!;
        }
    }

    public void Remove(JsonObject document)
    {
        // A copy that catches up gets the new owner of some values before the old one goes.
        foreach (var values in UniqueEntries(document).Where(values => KeyOf(values) == (string?)document["_key"]))
        {
            _keysByValues.Remove(values);
        }
    }

    /// <summary>The key of the document that has the values; null for none.</summary>
    public string? KeyOf(string values) => _keysByValues.GetValueOrDefault(values);

    public CollectionIndex Copy() => new(Definition) { _keysByValues = new(_keysByValues, StringComparer.Ordinal) };

    public void Clear() => _keysByValues.Clear();

    /// <summary>How many different values there are for each document.</summary>
    public double Selectivity(IEnumerable<JsonObject> documents)
    {
        if (Definition.Unique)
        {
            return 1;
        }

        var values = documents.SelectMany(Entries).ToList();
        return values.Count == 0 ? 1 : values.Distinct(StringComparer.Ordinal).Count() / (double)values.Count;
    }

    /// <summary>Each combination of indexed values as one text; none for a document that the index does not hold.</summary>
    public List<string> Entries(JsonObject document)
    {
        if (_isMultiDimensional && !HasNumbers(document))
        {
            return [];
        }

        List<string> entries = [""];
        foreach (var field in _held)
        {
            if (field.Read(document, Definition.Sparse) is not { } values)
            {
                // As in the source, the fields before a missing array still make an entry.
                return field == _held[0] ? [] : entries;
            }

            entries = [.. entries.SelectMany(_ => values, static (prefix, value) => $"{prefix}{ToText(value)},")];
        }

        return entries;
    }

    /// <summary>Equal values have equal texts, whatever the order of their attributes.</summary>
    private static string ToText(JsonNode? value) => value switch
    {
        null => "null",
        JsonArray items => $"[{string.Join(',', items.Select(ToText))}]",
        JsonObject members =>
            $"{{{string.Join(',', members.Select(static m => $"{ToText(m.Key)}:{ToText(m.Value)}").Order(StringComparer.Ordinal))}}}",
        _ when value.GetValueKind() == JsonValueKind.Number => Numbers.Canonical(value.AsValue()).ToJsonString(),
        _ => value.ToJsonString(),
    };

    private List<string> UniqueEntries(JsonObject document) => Definition.Unique ? Entries(document) : [];

    private bool HasNumbers(JsonObject document) =>
        _fields.All(f => At(document, f) is JsonValue v && v.GetValueKind() == JsonValueKind.Number);

    private static JsonNode? At(JsonObject document, string field)
    {
        JsonNode? value = document;
        foreach (var part in field.Split('.'))
        {
            value = (value as JsonObject)?[part];
        }

        return value;
    }
}
