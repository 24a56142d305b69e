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
        var names = before.Tables.Keys.Union(after.Tables.Keys).Except(before.Unread.Keys).Except(after.Unread.Keys);
        var pairs = names.Select(name => (Before: before.Tables.GetValueOrDefault(name), After: after.Tables.GetValueOrDefault(name)));
        var tables = new List<TableChanges>();
        foreach (var namesakes in pairs.GroupBy(pair => (pair.After ?? pair.Before)!.Name))
        {
            var isAmbiguous = namesakes.Count() > 1;
            var ofNamesakes = new SeededValues(namesakes.SelectMany(pair => pair.Before?.Records ?? [])
                .Select(record => FieldParser.Parse("value", record, keepsNames: true)));
            foreach (var pair in namesakes)
            {
                var table = (pair.After ?? pair.Before)!;
                if (ListRows(pair.Before, pair.After) is { Count: > 0 } rows)
                {
                    tables.Add(new TableChanges(isAmbiguous ? table.QualifiedName : table.Name, table, rows)
                    {
                        IsInNewDatabase = isAmbiguous && pair.Before is null,
                        Seeded = pair.Before is null
                            ? ofNamesakes
                            : new SeededValues(rows.Where(row => row.Change == RowChange.Removed).Select(row => row.Before!)),
                    });
                }
            }
        }

        tables.Sort((one, other) => string.CompareOrdinal(one.Name, other.Name));
        return new DataChanges(source, tables, [.. after.AllGaps.Union(before.AllGaps)]);
    }

    private static List<ChangedRow> ListRows(RecordTable? before, RecordTable? after)
    {
        var rows = new List<ChangedRow>();
        foreach (var record in RecordChanges.List(before, after, keepsNames: true))
        {
            // Without a key, only a common value suggests that two records are the same row.
            var counterpart = record.Counterpart?.Intersect(record.Fields).Any() is true ? record.Counterpart : null;
            if (record.IsAdded)
            {
                rows.Add(new ChangedRow(counterpart, record.Fields));
            }
            else if (counterpart is null)
            {
                rows.Add(new ChangedRow(record.Fields, After: null));
            }
        }

        return [.. rows.OrderBy(row => row.Change)];
    }
}

/// <summary>The rows of one table that a test has changed.</summary>
/// <param name="Name">The name in reports.</param>
/// <param name="Table">Says which fields are the key.</param>
/// <param name="Rows">Ordered by the kind of change.</param>
internal sealed record TableChanges(string Name, RecordTable Table, IReadOnlyList<ChangedRow> Rows)
{
    /// <summary>Whether the baseline has the table only in another database or schema, so that a seed looks like added rows.</summary>
    public bool IsInNewDatabase { get; init; }

    /// <summary>What its added rows may have from the baseline.</summary>
    public required SeededValues Seeded { get; init; }
}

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
