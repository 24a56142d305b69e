namespace Armadillo.Testing.FailurePoints;

/// <summary>What a race sweep that has passed has covered.</summary>
public sealed class RaceSweepResult
{
    internal RaceSweepResult(bool isComplete, SweepSummary summary) => (IsComplete, Summary) = (isComplete, summary);

    /// <summary>What the sweep has compared, masked, accepted and left out.</summary>
    public SweepSummary Summary { get; }

    /// <summary>The orders that were tried, as <see cref="RaceOptions.Only"/> takes them. The serial ones come first.</summary>
    public IReadOnlyList<string> Orders => Summary.Tried;

    /// <summary>
    /// Whether these are all within <see cref="RaceOptions.MaxPreemptions"/>, except those that only swap steps without a conflict,
    /// nothing is listed under <c>Not covered</c>, and there is no blind spot.
    /// </summary>
    public bool IsComplete { get; }

    /// <summary>Returns the summary, which also says what is not covered.</summary>
    public override string ToString() => Summary.Text;
}
