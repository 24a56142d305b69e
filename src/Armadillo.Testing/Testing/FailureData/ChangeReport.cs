using System.Globalization;
using Armadillo.Testing.Bundles;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.FailureData;

/// <summary>Shows the changes of a failed test: the first few rows in its output, and more of them in its bundle.</summary>
internal sealed class ChangeReport(DataChanges changes, SecretMask mask)
{
    private const int MaxRowsInOutput = 8;
    private const int MaxRowsInBundle = 1000;
    private const int MaxNamesInOutput = 6;
    private const int MaxLineLength = 300;
    private const int MaxColumns = 40;

    private readonly RowCells _cells = new(mask);

    private int RowCount => changes.Tables.Sum(table => table.Rows.Count);

    /// <param name="hasBundle">Whether a bundle is written, which has more rows.</param>
    public string ToOutput(bool hasBundle)
    {
        var lines = ListLines(MaxRowsInOutput, MaxNamesInOutput, hasBundle ? "; see the failure bundle" : "");
        return string.Join('\n', lines.Select(line => line.StartsWith(' ') ? mask.Shorten(line, MaxLineLength) : mask.Apply(line)));
    }

    public BundleSection ToSection() =>
        new($"Changed rows of {changes.Source}", string.Join('\n', ListLines(MaxRowsInBundle, int.MaxValue, advice: "")))
        {
            Tables = [.. SelectRows(MaxRowsInBundle).Select(part => ToTable(part.Table, part.Rows))],
            Note = changes.Gaps.Count == 0 ? null : mask.Apply($"Not compared: {Join(changes.Gaps, int.MaxValue)}"),
        };

    private static string Count(int count, string text) => string.Create(CultureInfo.InvariantCulture, $"{count:N0} {text}");

    private static string Name(RowChange change) => change.ToString().ToLowerInvariant();

    private static string Summarize(TableChanges table)
    {
        var counts = table.Rows.CountBy(row => row.Change).Select(count => Count(count.Value, Name(count.Key)));
        return $"{table.Name} ({string.Join(", ", counts)}{(table.IsInNewDatabase ? ", all rows of a new table" : "")})";
    }

    private static string Join(IReadOnlyList<string> items, int maxCount)
    {
        var text = RowCells.Escape(string.Join(", ", items.Take(maxCount)));
        return items.Count > maxCount ? $"{text} and {Count(items.Count - maxCount, "more")}" : text;
    }

    private static string Describe(RowCell cell) =>
        cell.Content.Before is { } before ? $"{cell.Column}: {before} -> {cell.Content.Value}" : $"{cell.Column}={cell.Content.Value}";

    private IEnumerable<string> ListLines(int maxRows, int maxNames, string advice)
    {
        var tables = Join([.. changes.Tables.Select(Summarize)], maxNames);
        yield return RowCount switch
        {
            0 => $"the test has changed no row of {changes.Source}",
            1 => $"the test has changed 1 row of {changes.Source}: {tables}",
            _ => $"the test has changed {Count(RowCount, "rows")} of {changes.Source}: {tables}",
        };
        foreach (var (table, rows) in SelectRows(maxRows))
        {
            foreach (var row in rows)
            {
                var cells = _cells.List(table, row).Take(MaxColumns).Select(Describe);
                yield return $"  {Name(row.Change),-7} {RowCells.Escape(table.Name)}  {string.Join(", ", cells)}".TrimEnd();
            }
        }

        if (RowCount > maxRows)
        {
            yield return $"  and {Count(RowCount - maxRows, "more")}{advice}";
        }

        if (changes.Gaps.Count > 0)
        {
            yield return $"  not compared: {Join(changes.Gaps, maxNames)}";
        }
    }

    /// <summary>Takes rows from each table and each kind of change in turn, so that a mass update does not hide a single insert.</summary>
    private IEnumerable<(TableChanges Table, IEnumerable<ChangedRow> Rows)> SelectRows(int maxCount)
    {
        var ranked =
            from table in changes.Tables
            from rows in table.Rows.GroupBy(row => row.Change)
            from entry in rows.Take(maxCount).Index()
            orderby entry.Index
            select (Table: table, Row: entry.Item);
        return ranked.Take(maxCount).GroupBy(entry => entry.Table, entry => entry.Row)
            .Select(rows => (rows.Key, rows.OrderBy(row => row.Change).AsEnumerable()));
    }

    private BundleTable ToTable(TableChanges table, IEnumerable<ChangedRow> selected)
    {
        var rows = selected.Select(row => (row.Change, Cells: _cells.List(table, row).Take(MaxColumns + 1).ToList())).ToList();
        var all = rows.SelectMany(row => row.Cells).OrderBy(cell => !cell.IsKey).ThenBy(cell => cell.Content.Before is null)
            .Select(cell => cell.Column).Distinct().ToList();
        var columns = all.Take(MaxColumns).ToList();
        string[] limits =
        [
            .. rows.Count < table.Rows.Count ? [$"{Count(rows.Count, "of")} {Count(table.Rows.Count, "rows")}"] : Array.Empty<string>(),
            .. all.Count > MaxColumns ? [$"the first {Count(MaxColumns, "columns")}"] : Array.Empty<string>(),
        ];
        var title = limits.Length == 0 ? Summarize(table) : $"{Summarize(table)}, showing {string.Join(" and ", limits)}";
        return new BundleTable(mask.Apply(title), columns, rows.ConvertAll(row => new BundleRow(Name(row.Change), Align(row.Cells))));

        List<BundleCell?> Align(List<RowCell> cells) => columns.ConvertAll(column => cells.Find(cell => cell.Column == column)?.Content);
    }
}
