namespace Armadillo.Testing.Sweeps.Diagnoses;

/// <summary>Finds the kind of bug in a failed order.</summary>
/// <remarks>
/// The evidence is the steps of the order, the rows that differ, and the serial orders. For example, a finding is a check-then-act race
/// only if the second action skips its write in a serial order.
/// </remarks>
internal static class RaceDiagnoses
{
    /// <summary>Each of these explains a wrong result by itself. An order can fit several, so the more specific come first.</summary>
    private static readonly Func<RaceEvidence, Diagnosis?>[] _rules =
    [
        StaleCacheRules.FindLateFill,
        StaleValueRules.FindLostUpdate,
        CheckRules.FindCheckOfWrittenTable,
        ConflictRules.FindIgnoredConflict,
    ];

    /// <returns>Null when the order fits no kind.</returns>
    public static Diagnosis? Find(RaceEvidence evidence)
    {
        if (ConflictRules.FindFailure(evidence) is { } failure)
        {
            return failure;
        }

        // Without rows, nothing says which of two bugs breaks the invariant, and one of them may be intended.
        var found = _rules.Select(rule => rule(evidence)).OfType<Diagnosis>().ToList();
        if (!evidence.Wrong.AreKnown && found.DistinctBy(diagnosis => diagnosis.Step.Pattern).Count() > 1)
        {
            return null;
        }

        // The writes that a check guards also fit these two.
        return found.FirstOrDefault() ?? StaleValueRules.FindWriteSkew(evidence) ?? CheckRules.FindCheckOfOtherTable(evidence);
    }
}
