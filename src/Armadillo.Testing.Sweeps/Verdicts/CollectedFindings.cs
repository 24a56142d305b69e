using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>
/// Lets a sweep go on after a finding as if it had been accepted, so that one run also shows the findings behind it.
/// </summary>
/// <param name="describe">Returns a text that is equal for findings that are accepted together.</param>
internal sealed class CollectedFindings(Func<FindingException, string> describe)
{
    private readonly HashSet<string> _known = [];
    private readonly HashSet<string> _skipped = [];

    /// <summary>The reports of a race sweep, one for each description.</summary>
    public List<SweepException> Reports { get; } = [];

    /// <summary>What the sweep has left out, so that further findings may be missing.</summary>
    public List<SweepGap> Gaps { get; } = [];

    /// <summary>Has the verdict pass over such findings.</summary>
    /// <returns>False when it does so already.</returns>
    public bool Skip(FindingException finding)
    {
        _known.Add(describe(finding));
        return _skipped.Add(describe(finding));
    }

    public bool IsSkipped(FindingException finding) => _skipped.Count > 0 && _skipped.Contains(describe(finding));

    /// <summary>Returns whether the sweep has had such a finding, even if the verdict no longer passes over it.</summary>
    public bool IsKnown(FindingException finding) => _known.Contains(describe(finding));

    public void SkipNone() => _skipped.Clear();

    public void AddGaps(SweepCoverage coverage) =>
        Gaps.AddRange(coverage.Gaps.Where(gap => gap.Kind is GapKind.Orders or GapKind.Points or GapKind.UnfinishedRun));
}
