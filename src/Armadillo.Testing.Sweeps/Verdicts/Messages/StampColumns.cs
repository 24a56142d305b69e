using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>
/// Recognizes a finding in which only stamps differ: columns that get another value in each undisturbed run, as a concurrency token does.
/// An amount or a state is the same in all of those runs, and so is no stamp.
/// </summary>
internal static class StampColumns
{
    /// <returns>The patterns that ignore the columns; none when anything else differs.</returns>
    public static List<string> Find(Judgement judgement)
    {
        if (judgement.Level != SweepFindings.WrongData)
        {
            return [];
        }

        return Find(judgement.Differences) is [_, ..] columns ? columns : Find(judgement.ToComplete);
    }

    private static List<string> Find(List<RowDifference> differences)
    {
        var patterns = new List<string>();
        foreach (var rows in differences.GroupBy(difference => difference.Row.Source).Select(table => table.ToList()))
        {
            var fields = ListDifferingFields(rows);
            if (fields.Count == 0 || !fields.TrueForAll(name => rows.Exists(row => HasNewStamp(row, name))))
            {
                return [];
            }

            patterns.AddRange(IgnoreAdvice.NameFields(rows[0].Row.Table.Name, fields));
        }

        return patterns;
    }

    /// <returns>None when more differs than the values of records that existed before the run.</returns>
    private static List<string> ListDifferingFields(List<RowDifference> rows)
    {
        if (rows.Exists(row => row.IsAboutReferences || row.Row.Counterpart is null))
        {
            return [];
        }

        return IgnoreAdvice.HasSameRows(rows) ? DifferingFields.Find(rows) : [.. rows.SelectMany(row => row.Row.ListChangedFields())];
    }

    /// <summary>A new key is a reference. A time in place of NULL is a state, such as "shipped".</summary>
    private static bool HasNewStamp(RowDifference row, string name)
    {
        if (row.IsOldState || row.Masked.Find(name) is not { Masks: [_, ..] masks })
        {
            return false;
        }

        return masks.All(mask => mask switch
        {
            MaskKind.NewKey or MaskKind.Order => false,
            MaskKind.Time => row.Row.GetCounterpartValue(name) is not null,
            _ => true,
        });
    }
}
