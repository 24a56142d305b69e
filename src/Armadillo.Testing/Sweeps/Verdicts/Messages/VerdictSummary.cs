using System.Text;
using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>Collects what the verdicts of a sweep have accepted, and says what they have compared, masked and left out.</summary>
/// <param name="ignored">Knows what the option <c>Ignore</c> has matched.</param>
internal sealed class VerdictSummary(IgnoreList ignored)
{
    private readonly List<Acceptance> _accepted = [];
    private readonly Dictionary<string, string> _allowedFindings = [];
    private readonly HashSet<SweepGap> _notCompared = [];

    /// <summary>What a repetition of the action writes or sends again.</summary>
    public SortedSet<string> WrittenAgain { get; } = new(StringComparer.Ordinal);

    /// <summary>What the first line of a summary must add to its claim; empty when every result has equalled an allowed one.</summary>
    public string Reservation => _accepted.Count + _allowedFindings.Count > 0 ? ", apart from the differences below," : "";

    public void Add(IEnumerable<Acceptance> accepted) => _accepted.AddRange(accepted.Except(_accepted));

    /// <summary>Notes a finding that the option <c>Allow</c> lets pass, once for each level and set of tables.</summary>
    public void AddAllowed(FindingException finding, string step)
    {
        var subjects = string.Join(", ", finding.Judgement.Differences.Select(difference => difference.Row.Subject).Distinct().Order());
        var place = subjects.Length == 0 ? "" : $" (differences in {subjects})";
        _allowedFindings.TryAdd($"{finding.Level} {subjects}", $"{finding.Level}, first at {step}: {finding.Message}{place}");
    }

    public void AddNotCompared(GapKind kind, string text) => _notCompared.Add(new SweepGap(kind, text));

    /// <summary>Notes the requests of a run that leave no row in its result.</summary>
    public void AddUncomparedRequests(RunResult result)
    {
        foreach (var logged in result.Requests.Where(logged => !logged.WasDuringCheck && !SentRows.IsCompared(logged)))
        {
            var request = logged.Request;
            var isCall = request.Route is RequestRoute.Stub or RequestRoute.Service && !request.IsUnreadable;
            if (isCall || request.Footprint is { IsBroadcast: true })
            {
                AddNotCompared(GapKind.Data, logged.Name);
            }
        }
    }

    public void AppendTo(StringBuilder text, AllowedResults allowed, SweepSummary summary)
    {
        foreach (var table in UnmovedReferences.FindTables(allowed.Controls))
        {
            AddNotCompared(GapKind.Data, $"references to new rows of {table} that have no foreign key, because its sequence was not moved");
        }

        var masks = ListMasks(allowed).Distinct().ToList();
        var irregular = allowed.IrregularRows.Select(row => row.Row).Select(row =>
            new SweepGap(GapKind.IrregularWork, $"the rows of {row.Subject} that only some undisturbed runs have")
            {
                Table = row.Table.Name,
            });
        summary.Compared = [.. allowed.OwnRows.Select(row => row.Row.Table.Name).Distinct().Order(StringComparer.Ordinal)];
        summary.Masked = [.. masks.Select(mask => mask.Field).Distinct().Order(StringComparer.Ordinal)];
        summary.Tolerances = _accepted.Aggregate(SweepTolerances.None, (all, acceptance) => all | acceptance.Tolerance.Name);
        summary.Accepted = [.. _accepted.Select(acceptance => $"{acceptance}"), .. _allowedFindings.Values];
        summary.Gaps = [.. irregular.Distinct(), .. _notCompared.OrderBy(gap => gap.Text, StringComparer.Ordinal)];
        summary.WrittenAgain = [.. WrittenAgain];

        text.Append("\nCompared: ").AppendJoin(", ", summary.Compared).Append(", and what the callers were told.");
        AppendLine(
            text, "Masked", masks.GroupBy(mask => mask.Kind, mask => mask.Field).OrderBy(kind => kind.Key).Select(DescribeMask), "; ");
        AppendLine(text, "Ignored", ignored.Matched.Concat(ignored.Unmatched.Select(pattern => $"{pattern} (matches nothing)")), ", ");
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
            foreach (var (kind, field) in row.Cells.SelectMany(cell => cell.Masks, (cell, kind) => (kind, cell.Field)))
            {
                yield return (kind, $"{table}.{field.Column}");
            }

            foreach (var field in row.Row.Fields.Where(field => allowed.Masks.Omits(row.Row, field)))
            {
                yield return (MaskKind.WholeField, $"{table}.{field.Column}");
            }
        }

        foreach (var (table, header) in allowed.VaryingHeaders)
        {
            yield return (MaskKind.Header, $"{table}.{header}");
        }
    }

    private static string DescribeMask(IGrouping<MaskKind, string> fields)
    {
        var what = fields.Key switch
        {
            MaskKind.NewKey => "new keys in",
            MaskKind.Time => "times, to a minute, in",
            MaskKind.Identifier => "generated values in",
            MaskKind.VaryingPart => "varying values in",
            MaskKind.Header => "the varying headers",
            _ => "all of",
        };
        return $"{what} {string.Join(", ", fields.Order(StringComparer.Ordinal))}";
    }
}
