using Armadillo.Testing.Secrets;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Diagnoses;

/// <summary>The rows in which a failed run differs from the nearest allowed result. A broken invariant names none.</summary>
/// <param name="differences">The rows; null after a broken invariant.</param>
internal sealed class WrongRows(IEnumerable<RowDifference>? differences)
{
    /// <summary>A longer value is left to the table of differences. It is not cut, so that the masks still recognize a secret.</summary>
    private const int MaxValueLength = 32;

    private readonly List<RowDifference> _rows = [.. differences?.Where(difference => !difference.IsOldState) ?? []];

    /// <summary>Whether the run was compared, so that a table without a wrong row is right.</summary>
    public bool AreKnown => differences is not null;

    /// <summary>Whether wrong data is known, as opposed to a wrong response or a broken invariant.</summary>
    public bool HasData => _rows.Exists(row => row.Row.Kind != RowKind.Response);

    public bool HasSurplus => _rows.Exists(row => !row.IsExpected);

    public static WrongRows Of(Exception failure) => new((failure as FindingException)?.Judgement.Differences);

    /// <summary>Returns whether a table is wrong, or nothing says which one is.</summary>
    public bool MayInclude(string table) => !HasData || ListRows(table).Count > 0;

    public bool Includes(string server, string table) => ListRows(table).Exists(row => row.Row.Server == server);

    /// <summary>Returns whether a record of a table has a wrong value in a column, or within it.</summary>
    public bool IsWrong(string table, string column) => ListFields(ListRows(table)).Exists(name => IsPartOf(name, column));

    /// <summary>Says in a few words how a table differs, or else another one; null when no row is known.</summary>
    /// <param name="table">The table that the bug is about.</param>
    /// <param name="column">The column that it is about, if any.</param>
    public string? Describe(string table, string? column = null)
    {
        if (_rows.Count == 0)
        {
            return null;
        }

        var rows = ListRows(table) is [_, ..] own ? own : _rows.FindAll(row => row.Row.Source == _rows[0].Row.Source);
        var surplus = rows.Sum(row => row.IsExpected == (row.Row.Kind == RowKind.Removed) ? 1 : -1);
        if (surplus != 0 && rows.TrueForAll(row => row.Row.Counterpart is null))
        {
            return DescribeCount(rows[0].Row, surplus);
        }

        var fields = ListFields(rows);
        var name = fields.Find(field => column is not null && IsPartOf(field, column))
            ?? fields.Find(field => field == ResponseRows.StatusField) ?? fields.FirstOrDefault();
        return name is null ? $"{rows[0].Row.Subject} has other rows" : DescribeField(rows, name);
    }

    private static bool IsPartOf(string field, string column) =>
        field.Split('.', '[')[0].Equals(column, StringComparison.OrdinalIgnoreCase) || field == column;

    /// <summary>Where only one result has changed a record, the other has its old state.</summary>
    private static List<string> ListFields(List<RowDifference> rows)
    {
        if (rows.DistinctBy(row => row.IsExpected).Count() == 2)
        {
            return DifferingFields.Find(rows);
        }

        var changed = rows.Where(row => row.Row.Counterpart is not null).SelectMany(row => row.Row.ListChangedFields()).Distinct();
        return [.. changed.OrderBy(name => rows[0].Masked.Find(name) is not { Generated.Count: 0 })];
    }

    private static string DescribeCount(ResultRow row, int surplus)
    {
        if (row.Kind == RowKind.Sent)
        {
            return surplus > 0 ? $"{row.Subject} is sent {SweepText.Count(surplus, "time")} too often" : $"{row.Subject} is missing";
        }

        var count = SweepText.Count(Math.Abs(surplus), row.Table.CacheKeyField is null ? "row" : "key");
        return surplus > 0 ? $"{row.Subject} has {count} too many" : $"{row.Subject} lacks {count}";
    }

    private static string DescribeField(List<RowDifference> rows, string name)
    {
        var (seen, expected) = (FindValue(rows, name, isExpected: false), FindValue(rows, name, isExpected: true));
        var hasValues = seen is not null && expected is not null && seen != expected;
        var row = rows[0].Row;
        if (row.Kind != RowKind.Response)
        {
            var place = $"{row.Table.Name}.{name}";
            return hasValues ? $"{place} is {seen} instead of {expected}" : $"{place} has a wrong value";
        }

        // The nearest serial order need not be the one in which the steps suggest that the actions have run.
        var caller = row.Server.Length == 0 ? "the caller" : "a caller";
        if (!hasValues)
        {
            return $"{caller} got another {name}";
        }

        var isWhole = name is ResponseRows.StatusField or ResponseRows.ValueField;
        return $"{caller} got {(isWhole ? "" : $"{name} ")}{seen} instead of {expected}";
    }

    /// <returns>Null unless it belongs to one record, is not generated, and is short.</returns>
    private static string? FindValue(List<RowDifference> rows, string name, bool isExpected)
    {
        var side = rows.FindAll(row => row.IsExpected == isExpected);
        if (side.Count > 1 || rows.Count - side.Count > 1)
        {
            return null;
        }

        if (rows.TrueForAll(row => row.Masked.Find(name) is not { Generated.Count: 0 }))
        {
            return null;
        }

        var value = (side is [var own] ? own.Row.GetValue(name) : rows[0].Row.GetCounterpartValue(name)) ?? "null";
        if (value.Length is 0 or > MaxValueLength || value.Any(char.IsControl))
        {
            return null;
        }

        return PossibleSecrets.Hide(name, value);
    }

    private List<RowDifference> ListRows(string table) =>
        _rows.FindAll(row => row.Row.Kind != RowKind.Response && row.Row.Table.Name.Equals(table, StringComparison.OrdinalIgnoreCase));
}
