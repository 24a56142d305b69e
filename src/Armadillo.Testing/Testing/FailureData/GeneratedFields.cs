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

    /// <summary>Removes the fields from the records of a snapshot, and notes that as a gap.</summary>
    public void RemoveFrom(DataSnapshot snapshot)
    {
        foreach (var (name, fields) in _names)
        {
            if (!snapshot.Tables.TryGetValue(name, out var table))
            {
                continue;
            }

            snapshot.Gaps.AddRange(fields.Select(field => $"{table.Name}.{field} (the migrations generate new values each time)"));
            for (var index = 0; index < table.Records.Count; index++)
            {
                var record = Parse(table.Records[index]);
                fields.ForEach(field => record.Remove(field));
                table.Records[index] = record.ToJsonString();
            }
        }
    }

    private static List<string> FindDifferentFields(RecordTable one, RecordTable other)
    {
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
