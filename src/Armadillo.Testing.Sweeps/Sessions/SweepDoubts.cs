using Armadillo.Testing.Callbacks;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps;

/// <summary>Fails a sweep without a finding if one of its gaps may hide a bug, and the test has not accepted that gap.</summary>
/// <param name="host">Has the invariant of the test.</param>
/// <param name="ignored">The option <c>Ignore</c>.</param>
/// <param name="allowed">What the controls show; null when only the test's invariant decides.</param>
internal sealed class SweepDoubts(SweepHost host, IgnoreList ignored, AllowedResults? allowed)
{
    /// <exception cref="SweepException">There is such a gap.</exception>
    public void ThrowIfAny(IEnumerable<SweepGap> gaps)
    {
        var open = gaps.Where(MayHideBug).Where(gap => gap.Subjects.Count == 0 || ListUnaccepted(gap).Any()).ToList();
        Doubt.ThrowIfAny(open.Select(ToDoubt), text => new SweepException(host.Mask(text + OfferIgnore(open)), []));
    }

    private static Doubt ToDoubt(SweepGap gap) => gap.Advice is { } advice
        ? new Doubt($"The sweep has not covered {gap.Text.TrimEnd('.')}.", advice)
        : new Doubt($"The sweep has a blind spot: it cannot compare {gap.Text}.", $"To find a bug there, {gap.Remedy}.");

    private bool MayHideBug(SweepGap gap) =>
        gap.Advice is not null || (gap is { IsBlindSpot: true, IsHarmless: false } && host.Invariant is null);

    private IEnumerable<string> ListUnaccepted(SweepGap gap) => gap.Subjects.Where(subject => !ignored.Covers(subject));

    /// <returns>Empty if the line would not make the sweep pass, because it refuses actions that change nothing else.</returns>
    private string OfferIgnore(List<SweepGap> gaps)
    {
        var entries = gaps.SelectMany(ListUnaccepted).ToList();
        var wider = new IgnoreList([.. ignored.Patterns.Union(entries)]);
        if (entries.Count == 0 || allowed?.Controls.Any(control => HasOwnRows(wider.Apply(control.Result))) == false)
        {
            return "";
        }

        return "\nTo accept that a bug there goes unnoticed, set this option: "
            + $"{nameof(SweepOptions.Ignore)} = [{string.Join(", ", wider.Patterns.Select(SweepText.Quote))}]";

        bool HasOwnRows(RunResult result) => result.Rows.Any(allowed!.Background.GetFilter(result));
    }
}
