using System.Text;
using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>Collects what the verdicts of a sweep have accepted, and says what they have compared, masked and left out.</summary>
/// <param name="ignored">Knows what the option <c>Ignore</c> has matched.</param>
/// <param name="calls">What the test says about calls.</param>
internal sealed class VerdictSummary(IgnoreList ignored, CallRules calls)
{
    private readonly List<Acceptance> _accepted = [];
    private readonly Dictionary<string, string> _allowedFindings = [];
    private readonly List<SweepGap> _notCompared = [];

    /// <summary>What a repetition of the action writes or sends again.</summary>
    public SortedSet<string> WrittenAgain { get; } = new(StringComparer.Ordinal);

    public BlindSpotList BlindSpots { get; } = new();

    /// <summary>Returns what the first line of a summary must add to its claim; empty when everything has equalled a control.</summary>
    public static string DescribeReservation(SweepSummary summary)
    {
        var reservations = new List<string>();
        if (summary.BlindSpots.Count > 0)
        {
            reservations.Add(BlindSpotList.Describe(summary.BlindSpots));
        }

        if (summary.Accepted.Count > 0)
        {
            reservations.Add("the differences below");
        }

        return reservations.Count == 0 ? "" : $", apart from {string.Join(" and ", reservations)},";
    }

    public void Add(IEnumerable<Acceptance> accepted) => _accepted.AddRange(accepted.Except(_accepted));

    /// <summary>Notes a finding that the option <c>Allow</c> lets pass, once for each level and set of tables.</summary>
    public void AddAllowed(FindingException finding, string step)
    {
        var subjects = string.Join(", ", finding.Judgement.Differences.Select(difference => difference.Row.Subject).Distinct().Order());
        var place = subjects.Length == 0 ? "" : $" (differences in {subjects})";
        _allowedFindings.TryAdd($"{finding.Level} {subjects}", $"{finding.Level}, first at {step}: {finding.Message}{place}");
    }

    public void AddNotCompared(GapKind kind, string text) => _notCompared.Add(new SweepGap(kind, text));

    /// <param name="allowed">What the controls show.</param>
    /// <param name="otherGaps">What the other parts of the sweep have left out.</param>
    public SweepSummary Complete(AllowedResults allowed, IEnumerable<SweepGap> otherGaps)
    {
        var uncompared = _accepted.Where(acceptance => acceptance.Tolerance is UncomparedCall)
            .Select(acceptance => new SweepGap(GapKind.Traffic, acceptance.Reason));
        List<SweepGap> gaps = [.. BlindSpots.List(allowed), .. _notCompared.UnionBy(uncompared, gap => gap.Text)];
        return new SweepSummary
        {
            Compared = [.. allowed.OwnRows.Select(row => row.Row.Table.Name).Distinct().Order(StringComparer.Ordinal)],
            Masked = [.. ListMasks(allowed).Select(mask => mask.Field).Distinct().Order(StringComparer.Ordinal)],
            Tolerances = _accepted.Aggregate(SweepTolerances.None, (all, acceptance) => all | acceptance.Tolerance.Name),
            Accepted = [.. _accepted.Select(acceptance => $"{acceptance}"), .. _allowedFindings.Values],
            Gaps = gaps,
            BlindSpots = BlindSpotList.Select(gaps.Concat(otherGaps), ignored),
            WrittenAgain = [.. WrittenAgain],
        };
    }

    /// <param name="text">The summary so far.</param>
    /// <param name="allowed">What the controls show.</param>
    /// <param name="summary">The result of <see cref="Complete"/>.</param>
    public void AppendTo(StringBuilder text, AllowedResults allowed, SweepSummary summary)
    {
        var blindFields = summary.BlindSpots.Select(spot => spot.Subject).ToHashSet();
        var masks = ListMasks(allowed).Distinct().Where(mask => !blindFields.Contains(mask.Field))
            .GroupBy(mask => mask.Kind, mask => mask.Field).OrderBy(kind => kind.Key);
        text.Append("\nCompared: ").AppendJoin(", ", summary.Compared).Append(", and what the callers were told.");
        AppendLine(text, "Masked", masks.Select(DescribeMask), "; ");
        AppendLine(text, "Ignored", ignored.Matched.Concat(ignored.Unmatched.Select(pattern => $"{pattern} (matches nothing)")), ", ");
        AppendLine(text, "Declared, but never sent", calls.ListUnused(allowed.Controls.SelectMany(control => control.Result.Rows)), ", ");
        AppendLine(text, "Not compared", summary.NotCovered, "; ");
        AppendLine(text, "A repetition of the action writes again", WrittenAgain, ", ");
        if (_accepted.Count > 0)
        {
            text.AppendList("Accepted, although no undisturbed run has it:", _accepted.Select(acceptance => $"{acceptance}"));
        }

        if (_allowedFindings.Count > 0)
        {
            text.AppendList("Found and allowed:", _allowedFindings.Values);
        }
    }

    private static void AppendLine(StringBuilder text, string heading, IEnumerable<string> items, string separator)
    {
        if (items.ToList() is [_, ..] list)
        {
            text.Append('\n').Append(heading).Append(": ").AppendJoin(separator, list).Append('.');
        }
    }

    private static IEnumerable<(MaskKind Kind, string Field)> ListMasks(AllowedResults allowed)
    {
        var rows = allowed.All.SelectMany(result => result.Masked.AllRows).Where(row => JobTables.FindLibrary(row.Row) is null);
        foreach (var row in rows.Concat(allowed.OwnRows).Distinct())
        {
            var table = row.Row.Table.Name;
            foreach (var cell in row.Cells.Concat(row.Headers))
            {
                foreach (var kind in cell.Masks)
                {
                    yield return (kind, $"{table}.{cell.Field.Column}");
                }
            }

            foreach (var field in allowed.Masks.ListOmitted(row.Row))
            {
                yield return (MaskKind.WholeField, $"{table}.{field.Column}");
            }

            foreach (var array in UnorderedArrays.ListArrays(row).Intersect(allowed.Masks.Sets.Arrays))
            {
                yield return (MaskKind.Order, $"{table}.{array.Column}");
            }
        }
    }

    private static string DescribeMask(IGrouping<MaskKind, string> fields)
    {
        var what = fields.Key switch
        {
            MaskKind.NewKey => "new keys in",
            MaskKind.Time => "times, to a minute, in",
            MaskKind.Identifier => "generated values in",
            MaskKind.Revision => "revisions in",
            MaskKind.VaryingPart => "varying values in",
            MaskKind.Signature => "signatures in",
            MaskKind.Order => "the order of",
            _ => "all of",
        };
        return $"{what} {string.Join(", ", fields.Order(StringComparer.Ordinal))}";
    }
}
