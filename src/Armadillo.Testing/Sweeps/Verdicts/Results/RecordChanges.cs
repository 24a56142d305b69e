using Armadillo.Testing.Records;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>Finds the records that differ between two states of a table.</summary>
internal static class RecordChanges
{
    public static List<ResultRow> List(string server, RecordTable? before, RecordTable? after)
    {
        var counts = new Dictionary<string, int>();
        before?.Records.ForEach(record => counts[record] = counts.GetValueOrDefault(record) - 1);
        after?.Records.ForEach(record => counts[record] = counts.GetValueOrDefault(record) + 1);
        var rows = new List<ResultRow>();
        foreach (var (record, count) in counts)
        {
            var kind = count < 0 ? RowKind.Removed : RowKind.Added;
            for (var copy = 0; copy < Math.Abs(count); copy++)
            {
                rows.Add(new ResultRow(kind, server, (after ?? before)!, FieldParser.Parse("value", record)));
            }
        }

        return [.. rows.GroupBy(GetKey).SelectMany(equal => Pair([.. equal]))];
    }

    /// <summary>All rows of a table without a key have the same one, so they are paired only if a single record has changed.</summary>
    private static string GetKey(ResultRow row) => string.Join('\n', row.Table.KeyFields.Select(row.GetValue));

    private static List<ResultRow> Pair(List<ResultRow> rows)
    {
        if (rows is [var one, var other] && one.Kind != other.Kind)
        {
            return [one with { Counterpart = other.Fields }, other with { Counterpart = one.Fields }];
        }

        return rows;
    }
}
