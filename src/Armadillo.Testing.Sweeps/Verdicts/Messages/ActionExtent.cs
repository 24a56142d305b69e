namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>Says how much of an action has happened in a run with a failure and wrong data: nothing, a part, or too much.</summary>
internal static class ActionExtent
{
    public static string Describe(Judgement judgement, RunResult seen, AllowedResults allowed)
    {
        var differences = judgement.ToComplete.FindAll(difference => !difference.IsOldState);
        var ownSources = allowed.OwnRows.Select(row => row.Row.Source).ToHashSet();
        var missingCount = differences.Count(difference => difference.IsExpected);
        if (missingCount > 0 && !seen.Rows.Any(row => ownSources.Contains(row.Source)) && judgement.Nearest.Order.Length > 0)
        {
            return "the action has not happened at all";
        }

        if (missingCount > 0 && (!seen.Outcomes[0]!.IsSuccess || missingCount == differences.Count))
        {
            return "the action is half done";
        }

        var tables = differences.GroupBy(difference => difference.Row.Source).ToList();
        var repetitions = tables.Where(table => ownSources.Contains(table.Key))
            .Select(table => CountRepetitions([.. table], seen, allowed)).DefaultIfEmpty().Max();
        if (repetitions <= 0)
        {
            return "the action has left other data than an undisturbed run";
        }

        var isWhole = repetitions >= 1 && ownSources.IsSubsetOf(tables.Select(table => table.Key));
        return $"{(isWhole ? "the action" : "a part of the action")} has happened {(repetitions > 1 ? "more than twice" : "twice")}";
    }

    /// <summary>Returns the surplus rows of a table as a multiple of its usual ones. Without a retry, only equal rows count.</summary>
    private static double CountRepetitions(List<RowDifference> rows, RunResult seen, AllowedResults allowed)
    {
        var usual = allowed.All.Select(result => result.Masked.Rows.Where(IsInTable).ToList()).MaxBy(written => written.Count)!;
        var wasRetried = seen.IsRepeated || seen.HasRetried();
        var surplus = rows.Count(row => !row.IsExpected && (wasRetried || usual.Exists(other => other.Text == row.Masked.Text)));
        return (double)(surplus - rows.Count(row => row.IsExpected)) / Math.Max(1, usual.Count);

        bool IsInTable(MaskedRow row) => row.Row.Source == rows[0].Row.Source && row.Row is not { Kind: RowKind.Removed, Counterpart: { } };
    }
}
