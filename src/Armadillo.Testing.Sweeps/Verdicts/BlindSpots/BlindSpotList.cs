using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>Collects what the actions do and no verdict compares: masked fields, irregular rows, and effects without rows.</summary>
internal sealed class BlindSpotList
{
    private const int MaxNamed = 6;

    private readonly HashSet<RowlessEffect> _effects = [];
    private readonly HashSet<RowlessEffect> _unreadCalls = [];
    private readonly SortedSet<string> _serviceCalls = new(StringComparer.Ordinal);

    /// <summary>Returns the blind spots among some gaps, except those that the test has acknowledged with <c>Ignore</c>.</summary>
    public static List<BlindSpot> Select(IEnumerable<SweepGap> gaps, IgnoreList ignored)
    {
        var spots =
            from gap in gaps
            where gap.IsBlindSpot
            from subject in gap.Subjects
            where !ignored.Covers(subject)
            select new BlindSpot(subject, gap.Observation, gap.Remedy);
        return [.. spots.DistinctBy(spot => spot.Subject)];
    }

    /// <summary>Returns a phrase such as <c>1 blind spot (wallets.cents: use fixed test data or an invariant)</c>.</summary>
    public static string Describe(IReadOnlyList<BlindSpot> spots)
    {
        var groups = spots.Take(MaxNamed).GroupBy(spot => spot.Remedy, spot => spot.Subject)
            .Select(subjects => $"{string.Join(", ", subjects)}: {subjects.Key}");
        return $"{SweepText.Count(spots.Count, "blind spot")} ({string.Join("; ", groups)}{(spots.Count > MaxNamed ? "; …" : "")})";
    }

    /// <summary>Notes the requests of a run that leave no row in its result.</summary>
    public void AddRequests(RunResult result)
    {
        _effects.UnionWith(result.EffectsWithoutRows);
        foreach (var logged in result.Requests.Where(logged => logged is { WasDuringCheck: false, Request.IsUnreadable: false }))
        {
            if (logged.Request.Route == RequestRoute.Service)
            {
                _serviceCalls.Add(logged.Name);
            }
            else if (logged is { Request.Route: RequestRoute.Stub, HasArrived: true, Content: null })
            {
                _unreadCalls.Add(new RowlessEffect(logged.Request.Pattern.Name, logged.Request.Pattern.Server));
            }
        }
    }

    /// <summary>Returns what is not compared. A call between two applications is no blind spot, because its effects are compared.</summary>
    public IEnumerable<SweepGap> List(AllowedResults allowed)
    {
        foreach (var field in BlindFields.Find(allowed))
        {
            yield return new SweepGap(GapKind.Data, $"{field.Subject}, which {field.Blindness.Reason}")
            {
                Subjects = [field.Subject],
                Remedy = field.Blindness.Remedy,
                IsHarmless = field.IsHarmless,
            };
        }

        foreach (var row in allowed.IrregularRows.Select(row => row.Row).DistinctBy(row => row.Subject))
        {
            // A call to a fake is always the work of the request, because those of the background leave no row.
            var kind = row.IsCallToFake ? GapKind.Data : GapKind.IrregularWork;
            yield return new SweepGap(kind, $"the rows of {row.Subject} that only some undisturbed runs have")
            {
                Table = row.Table.Name,
                Subjects = [row.Subject],
                Remedy = "use fixed test data or an invariant, or raise Tests:QuietPeriod if the action causes those rows late",
                IsHarmless = ListRuns(allowed).All(runs => DifferOnlyByFirstUse(runs, row.Source)),
            };
        }

        if (UnmovedReferences.Find(allowed).ToList() is [_, ..] references)
        {
            // The text names no field, because a field may contain such a number by chance.
            var tables = string.Join(" and ", references.Select(reference => reference.Table).Distinct().Order(StringComparer.Ordinal));
            var text = $"whether the ids of new rows in {tables} are copied correctly to responses and to columns without a foreign key";
            yield return new SweepGap(GapKind.Data, text)
            {
                Subjects = [.. references.Select(reference => reference.Field).Distinct()],
                IsHarmless = true,
            };
        }

        foreach (var effect in _effects.Union(_unreadCalls).OrderBy(effect => effect.Name, StringComparer.Ordinal))
        {
            // The others come from a first use, a reconnection or a timer.
            var isRegular = _unreadCalls.Contains(effect)
                || ListRuns(allowed).Any(runs => runs.Count > 1 && runs.TrueForAll(run => run.Result.EffectsWithoutRows.Contains(effect)));
            yield return new SweepGap(GapKind.Data, $"{effect.Name} to {effect.Server}")
            {
                Subjects = [effect.Name],
                IsHarmless = !isRegular,
            };
        }

        foreach (var call in _serviceCalls)
        {
            yield return new SweepGap(GapKind.Traffic, call);
        }
    }

    /// <summary>Returns the controls of each order, the oldest first.</summary>
    private static IEnumerable<List<MaskedResult>> ListRuns(AllowedResults allowed) => allowed.MaskedControls
        .GroupBy(entry => (entry.Control.Order, entry.Control.HasRestart), entry => entry.Masked).Select(runs => runs.ToList());

    /// <summary>Returns whether all runs have the same rows in a table, except that the first may have more.</summary>
    private static bool DifferOnlyByFirstUse(List<MaskedResult> runs, string source)
    {
        var texts = runs.ConvertAll(run => run.Rows.Where(row => row.Row.Source == source).Select(row => row.Text));
        var firstHasMore = texts.Count > 1 && texts[0].Count() > texts[1].Count();
        return Multisets.FindUnequal(firstHasMore ? texts[1..] : texts).Count == 0;
    }
}
