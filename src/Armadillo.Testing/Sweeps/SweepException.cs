using Armadillo.Testing.Callbacks;

namespace Armadillo.Testing.FailurePoints;

/// <summary>A sweep has found points that break the invariant, or could prove nothing.</summary>
public sealed class SweepException : Exception, IExplainedFailure
{
    internal SweepException(string message, IReadOnlyList<string> brokenPoints, Exception? cause = null)
        : base(message, cause) => BrokenPoints = brokenPoints;

    /// <summary>The points that break the invariant, as <see cref="SweepOptions.Only"/> takes them.</summary>
    public IReadOnlyList<string> BrokenPoints { get; }

    bool IExplainedFailure.IsExplained => BrokenPoints.Count > 0;
}
