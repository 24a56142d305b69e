using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>
/// Judges results. After a race, data and responses equal those of some serial order. After a failure, the action has happened
/// completely or not at all, and completely if the caller was told so.
/// </summary>
/// <param name="allowed">What the controls show.</param>
/// <param name="rules">What the test says.</param>
internal sealed class Judge(AllowedResults allowed, VerdictRules rules)
{
    private static readonly RefusedAction _refusedAction = new();
    private static readonly OtherResponse _otherResponse = new();
    private static readonly RepeatedAction _repeatedAction = new();
    private static readonly AssumedKey _assumedKey = new();

    private readonly CallRules _calls = new(rules);

    /// <summary>Returns the judgement by the nearest allowed result.</summary>
    public Judgement Decide(RunResult result)
    {
        var seen = allowed.Masks.Apply(result);
        var exact = FindNearest(allowed.All, seen);
        if (exact.Level == SweepFindings.None || allowed.Masks.FindAssumedKeys(result) is not { Count: > 0 } assumedKeys)
        {
            return exact;
        }

        var withKeys = allowed.Masks.Apply(result, assumedKeys);
        var assumed = FindNearest(allowed.WithAssumedKeys(assumedKeys), withKeys);
        assumed.Accept(_assumedKey.Explain(seen, withKeys));
        return assumed.Level < exact.Level ? assumed : exact;
    }

    private Judgement FindNearest(IEnumerable<AllowedResult> results, MaskedResult seen)
    {
        var judgements = new List<Judgement>();
        foreach (var expected in results)
        {
            var judgement = Compare(new Comparison(expected, seen, allowed, _calls));
            if (judgement is { IsExact: true })
            {
                return judgement;
            }

            if (judgement is not null)
            {
                judgements.Add(judgement);
            }
        }

        if (seen.Responses.Count > 1)
        {
            return judgements.MinBy(judgement => judgement.Rank)!;
        }

        // What a failed action has left behind says more than what it has not yet done.
        var nearest = judgements.MinBy(judgement => (judgement.Rank, judgement.Nearest.Order.Length))!;
        nearest.ToComplete = judgements.Where(judgement => judgement.Nearest.Order.Length > 0)
            .MinBy(judgement => judgement.Rank)!.Differences;
        return nearest;
    }

    /// <returns>Null when the allowed result lacks an action that has run.</returns>
    private Judgement? Compare(Comparison comparison)
    {
        var judgement = new Judgement(comparison.Expected, rules.Disallow);
        for (var action = 0; action < comparison.Seen.Responses.Count; action++)
        {
            if (comparison.Expected.Masked.Responses[action] is null && !JudgeAbsence(action, comparison, judgement))
            {
                return null;
            }
        }

        var matcher = new RowMatcher(comparison, judgement);
        if (matcher.MatchData() && matcher.MatchResponses() is [_, ..] differences && !ExcusesResponse(differences, comparison, judgement))
        {
            judgement.Reject(SweepFindings.WrongResponse, differences);
        }

        return judgement;
    }

    /// <returns>Whether the action can count as not having run.</returns>
    private bool JudgeAbsence(int action, Comparison comparison, Judgement judgement)
    {
        var outcome = comparison.Seen.Result.Outcomes[action]!;
        if (rules.CallerRepeats)
        {
            return false;
        }

        if (comparison.IsAfterFailure && outcome.HasFailed)
        {
            return true;
        }

        if (!outcome.IsSuccess && RefusedAction.WritesWithSameError(action, comparison))
        {
            return false;
        }

        if (judgement.Accept(_refusedAction.Explain(action, comparison)))
        {
            return true;
        }

        if (outcome.HasFailed)
        {
            judgement.Reject(SweepFindings.ServerError, []);
            return true;
        }

        return rules.IsRefusal is null && judgement.Accept(_otherResponse.ExplainAbsence(action, comparison));
    }

    /// <summary>Returns whether an action that has happened completely, in spite of a failure, may have another response.</summary>
    private bool ExcusesResponse(List<RowDifference> differences, Comparison comparison, Judgement judgement)
    {
        if (!comparison.IsAfterFailure)
        {
            return false;
        }

        // An error does not say whether the action has happened.
        var outcome = comparison.Seen.Result.Outcomes[0]!;
        if (outcome.HasFailed || judgement.Accept(_repeatedAction.Explain(differences, comparison)))
        {
            return true;
        }

        return outcome.IsSuccess && rules.IsRefusal is null && judgement.Accept(_otherResponse.ExplainError(comparison));
    }
}
