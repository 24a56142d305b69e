using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>Optimistic concurrency refuses the loser of a race, although no serial order has a loser.</summary>
internal sealed class RefusedAction() : Tolerance(SweepTolerances.RefusedAction, SweepFindings.WrongResponse)
{
    /// <summary>Returns whether an action also writes with such an error in a serial order, as a wrong password does.</summary>
    public static bool WritesWithSameError(int action, Comparison comparison)
    {
        var (response, status) = (comparison.Seen.Responses[action]!, comparison.Seen.Result.Outcomes[action]!.Status);
        var form = new ResponseForm(response);
        return !IsSerialRefusal(action, comparison) && comparison.Allowed.GetResponses(action).Exists(serial =>
            serial.HasWritten && serial.Outcome.Status == status && !form.ListNewMarks(new ResponseForm(serial.Row)).Any());
    }

    /// <summary>Explains why an action counts as not having run.</summary>
    public Acceptance? Explain(int action, Comparison comparison)
    {
        var outcome = comparison.Seen.Result.Outcomes[action]!;
        var failsAlike = !outcome.IsSuccess
            && comparison.Allowed.GetResponses(action).Exists(serial => serial.Outcome.Status == outcome.Status);
        if (!outcome.IsRefusal && !failsAlike && !IsSerialRefusal(action, comparison))
        {
            return null;
        }

        return Accept($"{comparison.Name(action)} got {outcome.Status} and changed nothing, so its action counted as not having run");
    }

    /// <summary>Returns whether an action that can write gets this very response only when it writes nothing.</summary>
    private static bool IsSerialRefusal(int action, Comparison comparison)
    {
        var responses = comparison.Allowed.GetResponses(action);
        var equal = responses.FindAll(serial => serial.Row.CellText == comparison.Seen.Responses[action]!.CellText);
        return equal.Count > 0 && equal.TrueForAll(serial => !serial.HasWritten) && responses.Exists(serial => serial.HasWritten);
    }
}

/// <summary>Redirects, pages and GraphQL report errors with a status below 400.</summary>
internal sealed class OtherResponse() : Tolerance(SweepTolerances.OtherResponse, SweepFindings.WrongResponse)
{
    private const int MaxMarks = 3;

    /// <summary>Explains why an action counts as not having run.</summary>
    public Acceptance? ExplainAbsence(int action, Comparison comparison)
    {
        // An action whose write was overwritten has had an effect, and one that was turned away has not.
        var hasFurtherEffects = comparison.Seen.Result.Effects.Count() > comparison.Expected.Masked.Result.Effects.Count();
        var form = new ResponseForm(comparison.Seen.Responses[action]!);
        var marks = comparison.Allowed.GetResponses(action).FindAll(serial => serial.HasWritten)
            .ConvertAll(serial => form.ListNewMarks(new ResponseForm(serial.Row)).ToList());
        if (hasFurtherEffects || marks.Count == 0 || marks.Exists(added => added.Count == 0))
        {
            return null;
        }

        return Accept(Describe(action, comparison, marks[0], "and changed nothing"));
    }

    /// <summary>
    /// Explains the response of an action that has happened completely. After a retry, a response is a claim, and no error.
    /// </summary>
    public Acceptance? ExplainError(Comparison comparison)
    {
        var (form, expected) =
            (new ResponseForm(comparison.Seen.Responses[0]!), new ResponseForm(comparison.Expected.Masked.Responses[0]!));
        if (comparison.Seen.Result.HasRetried() || !form.Replaces(expected))
        {
            return null;
        }

        return Accept(Describe(0, comparison, form.ListNewMarks(expected), "although the action has happened"));
    }

    private static string Describe(int action, Comparison comparison, IEnumerable<string> marks, string circumstance) =>
        $"{comparison.Name(action)} got {comparison.Seen.Result.Outcomes[action]!.Status} with {string.Join(", ", marks.Take(MaxMarks))} "
        + $"{circumstance}; that counted as an error, unless the option {nameof(SweepOptions.IsRefusal)} says otherwise";
}

/// <summary>A correct application may tell a caller who repeats an action that it has already happened.</summary>
internal sealed class RepeatedAction() : Tolerance(SweepTolerances.RepeatedAction, SweepFindings.WrongResponse)
{
    /// <param name="differences">The differences of the response.</param>
    /// <param name="comparison">The comparison.</param>
    public Acceptance? Explain(List<RowDifference> differences, Comparison comparison)
    {
        var (seen, outcome) = (comparison.Seen.Result, comparison.Seen.Result.Outcomes[0]!);

        // A client that repeats a request by itself hides that from its caller, who takes a refusal at its word.
        var hasClientRepeated = !outcome.IsRefusal && CountCalls(seen) > CountCalls(comparison.Expected.Masked.Result);
        if (!seen.IsRepeated && !hasClientRepeated)
        {
            return null;
        }

        var fields = string.Join(", ", DifferingFields.Find(differences).DefaultIfEmpty("its generated values"));
        return Accept($"the repeated action got {outcome.Status}, and its response differs from that of a single call in {fields}");
    }

    private static int CountCalls(RunResult result) =>
        result.Requests.Count(logged => logged is { Request.Route: RequestRoute.Entry, WasDuringCheck: false });
}
