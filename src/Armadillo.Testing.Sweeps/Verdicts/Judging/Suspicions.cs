namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>Says which further controls a finding deserves. That decides only how much time is spent, and never the verdict.</summary>
internal static class Suspicions
{
    /// <summary>Returns whether a finding looks like something that few runs have, so that it takes many controls to meet it.</summary>
    public static bool MayBeChance(Judgement judgement, AllowedResults allowed)
    {
        var differences = judgement.Differences;
        var known = allowed.OwnRows.Select(row => row.Row.Source).ToHashSet();
        var isUpkeep = differences.TrueForAll(difference => !difference.IsExpected && difference.Row.Kind != RowKind.Response
            && !known.Contains(difference.Row.Source));
        return differences.Count > 0
            && (isUpkeep || differences[0].IsAboutReferences || DifferInSingleWords(differences) || DifferInOrigins(differences)
                || DifferingFields.AreOnlyPositions(differences));
    }

    /// <summary>Returns the effects of a run that not all controls have, and that background work may have caused.</summary>
    /// <param name="result">The run.</param>
    /// <param name="allowed">The controls.</param>
    /// <param name="isAnyTime">Whether those before the end of the actions count too, as the work of a slow timer can.</param>
    public static IEnumerable<string> FindLateEffects(RunResult result, AllowedResults allowed, bool isAnyTime = false)
    {
        var end = result.Outcomes.Max(outcome => outcome?.EndTimestamp ?? 0);
        var complete = allowed.Controls.Where(control => control.Result.Outcomes.All(outcome => outcome is not null) && !control.HasRestart)
            .GroupBy(control => control.Order, control => control.Result.Effects.Select(logged => logged.Name).ToHashSet()).ToList();
        return result.Effects.Where(logged => isAnyTime || logged.Timestamp > end).Select(logged => logged.Name).Distinct()
            .Where(name => !complete.Exists(order => order.All(names => names.Contains(name))));
    }

    /// <summary>Returns the effects that earlier controls have, and that a further one has more often than any of them.</summary>
    public static List<string> FindRepeatedEffects(Control control, AllowedResults allowed)
    {
        var earlier = allowed.Controls.Where(other => (other.Order, other.HasRestart) == (control.Order, control.HasRestart))
            .SelectMany(CountEffects).ToLookup(effect => effect.Key, effect => effect.Value);
        var repeated = CountEffects(control).Where(effect => earlier.Contains(effect.Key) && effect.Value > earlier[effect.Key].Max());
        return [.. repeated.Select(effect => effect.Key)];

        static IEnumerable<KeyValuePair<string, int>> CountEffects(Control run) => run.Result.Effects.CountBy(logged => logged.Name);
    }

    /// <summary>A flag that <c>Arrange</c> sets at random is the same in a few controls now and then.</summary>
    private static bool DifferInOrigins(List<RowDifference> differences)
    {
        var fields = DifferingFields.Find(differences);
        return 2 * differences.Count(difference => difference.IsExpected) == differences.Count
            && differences.Exists(difference => difference.Masked.Cells.Any(cell => cell.HasOrigin && fields.Contains(cell.Name)));
    }

    /// <summary>A duration or a random choice is in a response or a new row, and a lost update is in a changed one.</summary>
    private static bool DifferInSingleWords(List<RowDifference> differences)
    {
        var fields = DifferingFields.Find(differences);
        var values = differences.SelectMany(difference => fields.Select(difference.Row.GetValue));
        return differences.TrueForAll(difference => difference.Row.Counterpart is null) && !fields.Contains(ResponseRows.StatusField)
            && 2 * differences.Count(difference => difference.IsExpected) == differences.Count
            && values.All(value => value?.Contains(' ', StringComparison.Ordinal) == false);
    }
}
