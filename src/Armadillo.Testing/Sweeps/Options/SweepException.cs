using Armadillo.Testing.Callbacks;

namespace Armadillo.Testing.FailurePoints;

/// <summary>A sweep has found points that break the invariant, or could prove nothing.</summary>
public sealed class SweepException : Exception, IExplainedFailure
{
    internal SweepException(string message, IReadOnlyList<string> brokenPoints, Exception? cause = null)
        : base(message, cause) => BrokenPoints = brokenPoints;

    /// <summary>The points that break the invariant, as <see cref="SweepOptions.Only"/> takes them.</summary>
    public IReadOnlyList<string> BrokenPoints { get; }

    /// <summary>What a sweep without an invariant has found. It is none when only an invariant is broken.</summary>
    public SweepFindings Findings { get; internal init; }

    /// <summary>Whether the sweep has refused because the action changes nothing.</summary>
    internal bool ChangesNothing { get; init; }

    bool IExplainedFailure.IsExplained => BrokenPoints.Count > 0;
}
