using System.Text.Json;
using System.Text.Json.Nodes;
using Armadillo.Testing.Records;

namespace Armadillo.Testing.FailureData;

/// <summary>
/// The fields in which two new resources differ from each other, such as the keys and times that their migrations generate. Compared with
/// a new resource, all seeded rows would otherwise look as if the test had changed them.
/// </summary>
internal sealed class GeneratedFields
{
    private static readonly JsonDocumentOptions _json = new() { MaxDepth = 200 };

    /// <summary>The names of the fields for each qualified name of a table.</summary>
    private readonly Dictionary<string, List<string>> _names = [];

    public GeneratedFields(DataSnapshot one, DataSnapshot other)
    {
        foreach (var (name, table) in one.Tables)
        {
            if (other.Tables.TryGetValue(name, out var otherTable) && FindDifferentFields(table, otherTable) is { Count: > 0 } fields)
            {
                _names[name] = fields;
            }
        }
    }

    public bool IsEmpty => _names.Count == 0;

    /// <summary>Returns a snapshot whose records lack the fields, and that names them as gaps.</summary>
    public DataSnapshot RemoveFrom(DataSnapshot snapshot)
    {
        var result = snapshot.Select(static _ => true);
        foreach (var (name, fields) in _names)
        {
            if (!snapshot.Tables.TryGetValue(name, out var table))
            {
                continue;
            }

            result.Gaps.AddRange(fields.Select(field => $"{table.Name}.{field} (the migrations generate new values each time)"));
            var reduced = result.Tables[name] = new RecordTable(table.Name, name) { KeyFields = table.KeyFields };
            foreach (var record in table.Records.Select(Parse))
            {
                fields.ForEach(field => record.Remove(field));
                reduced.Add(record.ToJsonString());
            }
        }

        return result;
    }

    private static List<string> FindDifferentFields(RecordTable one, RecordTable other)
    {
        if (one.Records.SequenceEqual(other.Records))
        {
            return [];
        }

        var counts = new Dictionary<(string Field, string? Value), int>();
        foreach (var (table, step) in new[] { (one, 1), (other, -1) })
        {
            foreach (var (field, value) in table.Records.SelectMany(Parse))
            {
                var key = (field, value?.ToJsonString());
                counts[key] = counts.GetValueOrDefault(key) + step;
            }
        }

        return [.. counts.Where(count => count.Value != 0).Select(count => count.Key.Field).Distinct()];
    }

    private static JsonObject Parse(string record) => JsonNode.Parse(record, documentOptions: _json)!.AsObject();
}
