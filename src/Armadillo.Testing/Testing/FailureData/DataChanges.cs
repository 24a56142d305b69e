using Armadillo.Testing.Records;

namespace Armadillo.Testing.FailureData;

/// <summary>What a test has changed on one server, or in its isolated resource.</summary>
/// <param name="Source">For example <c>postgres</c> or <c>its TestDatabase</c>.</param>
/// <param name="Tables">The tables with changes, by name.</param>
/// <param name="Gaps">What was not compared, each with its reason.</param>
internal sealed record DataChanges(string Source, IReadOnlyList<TableChanges> Tables, IReadOnlyList<string> Gaps)
{
    /// <summary>Compares the tables that both snapshots have read completely, or that one of them lacks.</summary>
    public static DataChanges Find(string source, DataSnapshot before, DataSnapshot after)
    {
        var names = before.Tables.Keys.Union(after.Tables.Keys).Except(before.Unread).Except(after.Unread);
        var pairs = names.Select(name => (Before: before.Tables.GetValueOrDefault(name), After: after.Tables.GetValueOrDefault(name)));
        var tables = new List<TableChanges>();
        foreach (var namesakes in pairs.GroupBy(pair => (pair.After ?? pair.Before)!.Name))
        {
            var isAmbiguous = namesakes.Count() > 1;
            foreach (var pair in namesakes)
            {
                var table = (pair.After ?? pair.Before)!;
                if (ListRows(pair.Before, pair.After) is { Count: > 0 } rows)
                {
                    tables.Add(new TableChanges(isAmbiguous ? table.QualifiedName : table.Name, table, rows));
                }
            }
        }

        tables.Sort((one, other) => string.CompareOrdinal(one.Name, other.Name));
        return new DataChanges(source, tables, [.. after.Gaps.Union(before.Gaps)]);
    }

    private static List<ChangedRow> ListRows(RecordTable? before, RecordTable? after) =>
    [
        .. RecordChanges.List(before, after)
            .Where(record => record.IsAdded || record.Counterpart is null)
            .Select(record => record.IsAdded ? new ChangedRow(record.Counterpart, record.Fields) : new ChangedRow(record.Fields, null))
            .OrderBy(row => row.Change),
    ];
}

/// <summary>The rows of one table that a test has changed.</summary>
/// <param name="Name">The name in reports.</param>
/// <param name="Table">Says which fields are the key.</param>
/// <param name="Rows">Ordered by the kind of change.</param>
internal sealed record TableChanges(string Name, RecordTable Table, IReadOnlyList<ChangedRow> Rows);

/// <summary>What has happened to a row, in the order of the report.</summary>
internal enum RowChange
{
    Changed,

    Added,

    Removed,
}

/// <summary>A row before and after a test.</summary>
/// <param name="Before">Null for an added row.</param>
/// <param name="After">Null for a removed row.</param>
internal sealed record ChangedRow(IReadOnlyList<Field>? Before, IReadOnlyList<Field>? After)
{
    public RowChange Change => (Before, After) switch
    {
        (null, _) => RowChange.Added,
        (_, null) => RowChange.Removed,
        _ => RowChange.Changed,
    };
}
