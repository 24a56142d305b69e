using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>Puts a finding into words.</summary>
/// <param name="judgement">The judgement.</param>
/// <param name="seen">The result of the run.</param>
internal sealed class FindingMessage(Judgement judgement, RunResult seen)
{
    private bool IsRace => seen.Outcomes.Count > 1;

    private string Options => IsRace ? nameof(RaceOptions) : nameof(SweepOptions);

    /// <param name="allowed">What the controls show.</param>
    /// <param name="mask">Hides secrets.</param>
    /// <param name="namesOptions">Whether the message says which options accept the finding.</param>
    public FindingException ToException(AllowedResults allowed, SecretMask mask, bool namesOptions = true)
    {
        var details = new List<string>();
        var missing = judgement.ToComplete.Where(difference => difference.IsExpected).Select(difference => difference.Row.Subject);
        if (judgement.Level == SweepFindings.WrongData && judgement.Nearest.Order.Length == 0 && missing.Any())
        {
            details.Add($"Missing from a complete run: {string.Join(", ", missing.Distinct())}");
        }

        var calls = new CallAdvice(judgement, allowed.Masks.Apply(seen));
        details.AddRange(calls.ListRemarks());
        if (judgement.Differences.Find(difference => difference.Row.IsCallToFake) is { Row.Server: var service })
        {
            details.Add($"No transaction covers a call to {service}. Make it after the write that decides, or from an outbox.");
        }

        details.AddRange(judgement.Disallowed.Select(acceptance => $"The option {nameof(SweepOptions.Disallow)} rejects {acceptance}"));
        details.AddRange(namesOptions ? calls.ListAdvice(Options).Concat(ListAdvice(allowed)) : []);
        var exceptions = seen.Outcomes.Select((outcome, index) =>
            ServerException.Find(outcome, IsRace ? $"{SweepActions.GetLetter(index)}" : "the caller", mask));
        var writeOrder = seen.Requests.SelectMany(logged => logged.Request.Footprint?.Writes ?? []).Distinct().ToList();
        var allRows = seen.Rows.Concat(judgement.Nearest.Masked.Result.Rows);
        return new FindingException(Summarize(allowed), judgement, seen, details)
        {
            Comparison = $"Compared with {DescribeNearest()}",
            Differences = judgement.Differences.Count == 0
                ? []
                : new DifferenceTable(judgement.Differences, writeOrder, allRows, mask).List("expected", "but found"),
            Exceptions = [.. exceptions.OfType<ServerException>()],
        };
    }

    private IEnumerable<string> ListAdvice(AllowedResults allowed)
    {
        if (judgement.Differences.Count == 0 && judgement.Disallowed.Count > 0)
        {
            yield break;
        }

        // A generated value that the data does not have, such as the id of a session that was never stored, is never intended.
        var isDangling = judgement.Differences.Exists(difference => difference.IsAboutReferences);
        if (new IgnoreAdvice(allowed, seen).Suggest(judgement) is { } patterns)
        {
            yield return $"If that is intended: new {Options} {{ {IgnoreAdvice.Format(patterns)} }}";
        }
        else if (IgnoreAdvice.FindChoice(judgement) is { } choice)
        {
            yield return $"If the action chooses that at random: new {Options} {{ {IgnoreAdvice.Format([choice])} }}";
        }
        else if (judgement.Level == SweepFindings.WrongData && DifferingFields.AreOnlyPositions(judgement.Differences))
        {
            yield return "Only the order of a list differs. If that does not matter, sweep with an invariant that checks its elements.";
        }
        else if (judgement.Level != SweepFindings.WrongData && !isDangling)
        {
            var option = $"{nameof(SweepOptions.Allow)} = {nameof(SweepFindings)}.{judgement.Level}";
            yield return $"If that is intended: new {Options} {{ {option} }}";
        }

        if (seen is { Outcomes: [{ IsSuccess: false }], IsRepeated: false } && judgement.Level == SweepFindings.WrongData)
        {
            yield return $"If callers repeat a failed action: new {Options} {{ {nameof(SweepOptions.CallerRepeats)} = true }}";
        }
    }

    private string DescribeNearest()
    {
        var order = judgement.Nearest.Order;
        if (order.Length == 0)
        {
            return IsRace ? "the data before the actions" : "the data before the action";
        }

        if (!IsRace)
        {
            return judgement.Nearest.HasRestart ? "an undisturbed run and a restart" : "an undisturbed run";
        }

        return order.Length == 1 ? $"{order} alone" : SerialOrders.Describe(order);
    }

    private string Summarize(AllowedResults allowed)
    {
        if (!IsRace)
        {
            return $"the caller got {seen.Outcomes[0]!.Status}, but {DescribeState(seen.Outcomes[0]!, allowed)}";
        }

        var told = string.Join(", ", seen.Outcomes.Select((outcome, index) => $"{SweepActions.GetLetter(index)} got {outcome!.Status}"));
        return judgement.Level switch
        {
            SweepFindings.WrongData => $"{told}, and no serial order leaves this data",
            SweepFindings.WrongResponse => $"{told}, and no serial order with this data has these responses",
            _ => $"{told}, although no serial order fails like that",
        };
    }

    private string DescribeState(ActionOutcome outcome, AllowedResults allowed)
    {
        if (judgement.Level == SweepFindings.WrongData)
        {
            if (judgement.Nearest.Order.Length > 0 && IgnoreAdvice.HasSameRows(judgement.Differences))
            {
                return "the action has left other values than an undisturbed run";
            }

            return ActionExtent.Describe(judgement, seen, allowed);
        }

        if (judgement.Nearest.Order.Length == 0)
        {
            return "the action has not happened";
        }

        return outcome.IsSuccess ? "not the response of an undisturbed run" : "the action has happened";
    }
}
