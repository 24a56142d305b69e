namespace Armadillo.Testing.Sweeps.Diagnoses;

/// <summary>Finds the kind of bug in a failed order.</summary>
internal static class RaceDiagnoses
{
    /// <summary>An order can fit several rules, so those with the more specific evidence come first.</summary>
    private static readonly Func<RaceEvidence, Diagnosis?>[] _rules =
    [
        ConflictRules.FindFailure,
        CacheRules.FindLateFill,
        StaleValueRules.FindLostUpdate,
        CheckRules.FindCheckOfWrittenTable,
        ConflictRules.FindIgnoredConflict,
        StaleValueRules.FindWriteSkew,
        CheckRules.FindCheckOfOtherTable,
    ];

    /// <returns>Null when the order fits no kind.</returns>
    public static Diagnosis? Find(RaceEvidence evidence) =>
        _rules.Select(rule => rule(evidence)).FirstOrDefault(found => found is not null);
}
