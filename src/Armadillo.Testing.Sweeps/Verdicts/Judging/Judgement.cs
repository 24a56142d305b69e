using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>How a result compares with one allowed result. Each difference is either accepted with a reason, or rejected.</summary>
/// <param name="nearest">The allowed result.</param>
/// <param name="disallowed">The tolerances that are findings.</param>
internal sealed class Judgement(AllowedResult nearest, SweepTolerances disallowed)
{
    public AllowedResult Nearest => nearest;

    /// <summary>The level of the finding; none when the result is allowed.</summary>
    public SweepFindings Level { get; private set; }

    public List<RowDifference> Differences { get; } = [];

    public List<Acceptance> Accepted { get; } = [];

    /// <summary>What a tolerance would have accepted, had the test not disallowed it.</summary>
    public List<Acceptance> Disallowed { get; } = [];

    /// <summary>After a failure, the differences from a complete run.</summary>
    public List<RowDifference> ToComplete { get; set; } = [];

    public bool IsExact => Level == SweepFindings.None && Accepted.Count == 0;

    /// <summary>The judgement with the lowest rank is reported. A changed record counts once.</summary>
    public (SweepFindings Level, bool IsBeyondFakes, int Differences, int Accepted) Rank => (
        Level,
        Differences.Exists(difference => !difference.Row.IsCallToFake),
        Differences.Count(difference => !difference.IsOldState),
        Accepted.Count(acceptance => acceptance.Tolerance is not (UnsentCall or UncomparedCall)));

    /// <returns>Whether there was anything to accept.</returns>
    public bool Accept(Acceptance? acceptance)
    {
        if (acceptance is null)
        {
            return false;
        }

        var isDisallowed = disallowed.HasFlag(acceptance.Tolerance.Name);
        var list = isDisallowed ? Disallowed : Accepted;
        if (!list.Contains(acceptance))
        {
            list.Add(acceptance);
        }

        if (isDisallowed)
        {
            Reject(acceptance.Tolerance.Level, []);
        }

        return true;
    }

    public void Reject(SweepFindings level, IEnumerable<RowDifference> differences)
    {
        Level = level > Level ? level : Level;
        Differences.AddRange(differences);
    }
}
