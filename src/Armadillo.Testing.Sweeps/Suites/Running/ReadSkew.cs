using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>
/// Recognizes a reader whose statements see the data before and after a write that is itself atomic. Each list with a count does that
/// under the default isolation level, so it is one warning for each reader.
/// </summary>
internal static class ReadSkew
{
    private const string Warning = "The write is atomic, and comes between two statements of the reader. That is harmless for the count of "
        + "a paged list, so this is a warning, and does not fail the run. If the values must agree, read them in one statement, or in one "
        + "transaction with the isolation level RepeatableRead.";

    /// <param name="sweep">A finding of a race.</param>
    /// <param name="findings">Its runs.</param>
    /// <param name="requests">Its requests.</param>
    /// <returns>The same finding unless it is read skew.</returns>
    public static RouteSweep Classify(RouteSweep sweep, List<FindingException> findings, List<LiveRequest> requests)
    {
        var reader = requests.Count == 1 ? -1 : requests.FindIndex(request => !request.Original.HasEffect);
        if (reader < 0 || findings.Count == 0 || !findings.TrueForAll(finding => IsSkew(finding, SweepActions.GetLetter(reader))))
        {
            return sweep;
        }

        var title = $"read skew in {requests[reader].Route}, whose response mixes old and new data";
        return sweep with { Title = title, Cause = title, Warning = Warning };
    }

    private static bool IsSkew(FindingException finding, char reader) => finding.Level == SweepFindings.WrongResponse
        && finding.Seen.Outcomes.All(outcome => outcome!.IsSuccess) && finding.Seen.Effects.Count() == 1
        && finding.Judgement.Differences.TrueForAll(difference => difference.Row.Server == $"{reader}");
}
