using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Diagnoses;

/// <summary>
/// Names the causes that lie in how an application turns exceptions into responses. One filter does that for many routes, and shows
/// itself by the same status and the same members in all of their responses.
/// </summary>
internal static class SharedCauses
{
    /// <param name="kind">The kind of bug.</param>
    /// <param name="trigger">What the application has met, such as <c>error 23505</c>.</param>
    /// <param name="outcome">What its caller got.</param>
    public static string Of(BugKind kind, string trigger, ActionOutcome outcome)
    {
        // The members further down may repeat the request, as on the page for developers.
        var members = ResponseRows.List([outcome])[0]!.Fields.Select(field => field.Name.Split('.', '[')[0])
            .Distinct().Order(StringComparer.Ordinal);
        return $"{kind.Section}\n{trigger}\n{outcome.Status}\n{string.Join(' ', members)}";
    }
}
