using System.Collections;
using Armadillo.Testing.Sweeps;

namespace Armadillo.Testing.FailurePoints;

/// <summary>
/// What a sweep that has passed has compared, masked, accepted and left out. As a list, it has the points that were tried, or the orders of
/// a race sweep.
/// </summary>
/// <remarks><c>NotCovered</c> does not include a missing effect or retry, which is reported under <c>Decided by a timer</c>.</remarks>
public sealed class SweepSummary : IReadOnlyList<string>
{
    internal SweepSummary()
    {
    }

    /// <summary>The number of points or orders that were tried.</summary>
    public int Count => Tried.Count;

    /// <summary>The tables, and the servers of calls and messages. It is empty when an invariant decides alone.</summary>
    public IReadOnlyList<string> Compared { get; internal set; } = [];

    /// <summary>The fields whose generated values were masked, such as <c>orders.created</c>.</summary>
    public IReadOnlyList<string> Masked { get; internal set; } = [];

    /// <summary>The tolerances that were used.</summary>
    public SweepTolerances Tolerances { get; internal set; }

    /// <summary>The differences that a tolerance or the option <c>Allow</c> has accepted, each with its reason.</summary>
    public IReadOnlyList<string> Accepted { get; internal set; } = [];

    /// <summary>What the sweep could not compare, and has left to the option <c>Invariant</c> or taken as harmless.</summary>
    public IReadOnlyList<BlindSpot> BlindSpots { get; internal set; } = [];

    /// <summary>What the sweep could not see, try or compare.</summary>
    public IReadOnlyList<string> NotCovered => [.. Gaps.Select(gap => gap.Text)];

    /// <summary>What the action writes or sends again when it is repeated. It is empty for a race of different actions.</summary>
    public IReadOnlyList<string> WrittenAgain { get; internal set; } = [];

    internal IReadOnlyList<string> Tried { get; set; } = [];

    internal IReadOnlyList<SweepGap> Gaps { get; set; } = [];

    /// <summary>The shapes of the effects that the actions have had in all undisturbed runs but the first.</summary>
    internal IReadOnlySet<string> RegularEffects { get; set; } = new HashSet<string>();

    internal string Text { get; set; } = "";

    /// <summary>A point or an order that was tried, as the option <c>Only</c> takes it.</summary>
    /// <param name="index">The position, from 0.</param>
    public string this[int index] => Tried[index];

    /// <inheritdoc/>
    public IEnumerator<string> GetEnumerator() => Tried.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>Returns the summary as the sweep writes it to the output of the test.</summary>
    public override string ToString() => Text;
}
