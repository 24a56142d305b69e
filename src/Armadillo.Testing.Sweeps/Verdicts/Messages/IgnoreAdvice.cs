using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Records;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>
/// Finds the narrowest value of the option <c>Ignore</c> that accepts a finding. It offers none that would take the actions' own work
/// out of the comparison, because that would hide every bug in it.
/// </summary>
/// <param name="allowed">What the controls show.</param>
/// <param name="seen">The result of the run.</param>
internal sealed class IgnoreAdvice(AllowedResults allowed, RunResult seen)
{
    private const int MaxPatterns = 4;

    private readonly List<MaskedRow> _ownRows = [.. allowed.OwnRows];

    /// <returns>Null when no pattern is safe.</returns>
    public List<string>? Suggest(Judgement judgement)
    {
        var patterns = new List<string>();
        foreach (var table in judgement.Differences.GroupBy(difference => difference.Row.Source))
        {
            if (Suggest([.. table], judgement) is not [_, ..] found)
            {
                return null;
            }

            patterns.AddRange(found.Except(patterns));
        }

        return patterns.Count is > 0 and <= MaxPatterns ? patterns : null;
    }

    public static string Format(IEnumerable<string> patterns) =>
        $"{nameof(SweepOptions.Ignore)} = [{string.Join(", ", patterns.Select(SweepText.Quote))}]";

    /// <summary>Returns whether each missing row has a surplus one of its table and kind, so that only values differ.</summary>
    public static bool HasSameRows(List<RowDifference> rows) => rows.Count > 0
        && rows.GroupBy(row => (row.Row.Source, row.Row.Kind)).All(kind => 2 * kind.Count(row => row.IsExpected) == kind.Count());

    /// <summary>Returns the only field of a new record that differs, if it has another word; null for any other finding.</summary>
    public static string? FindChoice(Judgement judgement)
    {
        var rows = judgement.Differences;
        if (!HasSameRows(rows) || rows.Exists(row => row.Row is not { Kind: RowKind.Added, Counterpart: null })
            || DifferingFields.Find(rows) is not [var field])
        {
            return null;
        }

        var isWord = rows.TrueForAll(row => row.Row.GetValue(field)?.All(char.IsLetter) == true);
        return isWord ? NameFields(rows[0].Row.Table.Name, [field])[0] : null;
    }

    public static List<string> NameFields(string table, IEnumerable<string> fields) =>
        [.. fields.Select(field => $"{table}.{new Field(field, null).Column.Replace("[]", "[*]", StringComparison.Ordinal)}").Distinct()];

    private static List<string>? SuggestForResponse(List<RowDifference> rows)
    {
        var fields = DifferingFields.Find(rows);
        var isOutcome = fields.Exists(name => name is ResponseRows.StatusField or ResponseRows.LocationField or ResponseRows.ValueField);
        return isOutcome ? null : NameFields(ResponseRows.TableName, fields);
    }

    private List<string>? Suggest(List<RowDifference> rows, Judgement judgement)
    {
        var first = rows[0].Row;
        if (rows[0].IsAboutReferences || first.Kind == RowKind.Sent)
        {
            return null;
        }

        if (first.Kind == RowKind.Response)
        {
            return SuggestForResponse(rows);
        }

        var own = _ownRows.FindAll(row => row.Row.Source == first.Source);
        if (own.Count == 0)
        {
            return SuggestForOtherTable(rows);
        }

        if (HasSameRows(rows))
        {
            return SuggestFields(rows, own);
        }

        if (judgement.Nearest.Order.Length == 0 && own.Count < _ownRows.Count && rows.TrueForAll(IsTouch))
        {
            return NameFields(first.Table.Name, rows.SelectMany(row => row.Row.ListChangedFields()));
        }

        if (judgement.Nearest.Order.Length == 0 && IsLog(own))
        {
            return [first.Table.Name];
        }

        return SuggestRows(rows, own);
    }

    /// <summary>Returns whether a record has only got the current time in place of an earlier one, as for "last seen".</summary>
    private static bool IsTouch(RowDifference row) => BackgroundRows.HasOnlyNewTimes(row.Row)
        && (row.IsOldState || row.Row.ListChangedFields().All(name => row.Masked.Find(name)?.Text == $"{MaskedCell.Unlinked}(now)"));

    /// <summary>No undisturbed run writes the table, so it holds what only a failure or a conflict causes.</summary>
    private static List<string> SuggestForOtherTable(List<RowDifference> rows)
    {
        var table = rows[0].Row.Table.Name;
        if (rows.TrueForAll(row => row.Row.Counterpart is not null))
        {
            return NameFields(table, rows.SelectMany(row => row.Row.ListChangedFields()));
        }

        return [table];
    }

    /// <summary>A count of attempts is one of several fields that a job changes. A balance is all that its action changes.</summary>
    private List<string>? SuggestFields(List<RowDifference> rows, List<MaskedRow> own)
    {
        var (fields, table) = (DifferingFields.Find(rows), rows[0].Row.Table.Name);
        var added = rows.FindAll(row => row.Row.Kind == RowKind.Added);
        var changesMore = added.TrueForAll(row => row.Row.Counterpart is not null && ChangesOtherField(row.Masked));
        var isNewRowOfJob = added.TrueForAll(row => row.Row.Counterpart is null) && own.Count < _ownRows.Count;
        if (seen.Outcomes.Count > 1 || !IsWrittenByJob(table) || fields.Count > 1 || !(changesMore || isNewRowOfJob))
        {
            return null;
        }

        return NameFields(table, fields);

        bool ChangesOtherField(MaskedRow row) => row.Row.ListChangedFields().Except(fields).Any(name => row.Find(name) is { Masks: [] });
    }

    private bool IsWrittenByJob(string table) => allowed.Controls.Any(control =>
    {
        var end = control.Result.Outcomes.Max(outcome => outcome?.EndTimestamp ?? 0);
        var late = control.Result.Requests.Where(logged => logged.Timestamp > end);
        return late.Any(logged => logged.Request.Footprint?.Writes.Contains(table.ToLowerInvariant()) == true);
    });

    /// <summary>Returns whether the action only appends unrelated rows to a table, and then changes existing ones elsewhere.</summary>
    private bool IsLog(List<MaskedRow> own)
    {
        var others = _ownRows.Except(own).ToList();
        var linked = others.Concat(allowed.Responses).SelectMany(row => row.Symbols);
        return own.TrueForAll(row => row.Row is { Kind: RowKind.Added, Counterpart: null })
            && others.Exists(row => row.Row.Counterpart is not null) && !own.SelectMany(row => row.Symbols).Intersect(linked).Any();
    }

    /// <summary>Names changed rows by their keys, if no undisturbed run touches them.</summary>
    private static List<string>? SuggestRows(List<RowDifference> rows, List<MaskedRow> own)
    {
        if (rows[0].Row.Table.KeyFields is not [var key] || rows.Exists(row => row.Masked.Find(key) is not { Masks: [] }))
        {
            return null;
        }

        var keys = rows.Select(row => row.Row.GetValue(key)).Distinct().ToList();
        if (own.Select(row => row.Row.GetValue(key)).Intersect(keys).Any() || rows.Exists(row => row.Row.Counterpart is null))
        {
            return null;
        }

        return keys.ConvertAll(value => IgnoreList.NameRow(rows[0].Row.Table.Name, new Field(key, value)));
    }
}
