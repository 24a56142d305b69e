namespace Armadillo.Testing.Records;

/// <summary>Finds the records that differ between two states of a table.</summary>
internal static class RecordChanges
{
    /// <param name="before">The earlier state; null if the table did not exist.</param>
    /// <param name="after">The later state; null if it no longer exists.</param>
    /// <param name="keepsNames">As for <see cref="FieldParser.Parse"/>.</param>
    /// <returns>The removed and the added records. A changed record is both.</returns>
    public static List<DifferentRecord> List(RecordTable? before, RecordTable? after, bool keepsNames = false)
    {
        var counts = new Dictionary<string, int>();
        foreach (var record in before?.ExceptPartsOf(after) ?? [])
        {
            counts[record] = counts.GetValueOrDefault(record) - 1;
        }

        foreach (var record in after?.ExceptPartsOf(before) ?? [])
        {
            counts[record] = counts.GetValueOrDefault(record) + 1;
        }

        var records = new List<DifferentRecord>();
        foreach (var (record, count) in counts)
        {
            for (var copy = 0; copy < Math.Abs(count); copy++)
            {
                records.Add(new DifferentRecord(IsAdded: count > 0, FieldParser.Parse("value", record, keepsNames)));
            }
        }

        return [.. records.GroupBy(record => GetKey((after ?? before)!, record)).SelectMany(equal => Pair([.. equal]))];
    }

    /// <summary>All rows of a table without a key have the same one, so they are paired only if a single record has changed.</summary>
    private static string GetKey(RecordTable table, DifferentRecord record) =>
        string.Join('\n', table.KeyFields.Select(name => record.Fields.FirstOrDefault(field => field.Name == name).Value));

    private static List<DifferentRecord> Pair(List<DifferentRecord> records)
    {
        if (records is [var one, var other] && one.IsAdded != other.IsAdded)
        {
            return [one with { Counterpart = other.Fields }, other with { Counterpart = one.Fields }];
        }

        return records;
    }
}

/// <summary>A record that only one of two states of a table has.</summary>
/// <param name="IsAdded">Whether the later state has it.</param>
/// <param name="Fields">Its values.</param>
internal sealed record DifferentRecord(bool IsAdded, IReadOnlyList<Field> Fields)
{
    /// <summary>The other state of a changed record: the old one for an added record, and the new one for a removed record.</summary>
    public IReadOnlyList<Field>? Counterpart { get; init; }
}
