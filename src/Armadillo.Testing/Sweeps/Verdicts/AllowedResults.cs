using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>How a result differs from the nearest allowed one.</summary>
/// <param name="Level">How serious that is.</param>
/// <param name="Nearest">The letters of the actions in that undisturbed run; empty for the state before all.</param>
/// <param name="Expected">The result of that run.</param>
/// <param name="Differences">The rows that differ.</param>
internal sealed record Finding(SweepFindings Level, string Nearest, RunResult Expected, List<RowDifference> Differences);

/// <summary>
/// The results of the undisturbed runs, and the rules by which another result is allowed. After a race, data and responses equal those of
/// some serial order. After a failure, the action has happened completely or not at all, and completely if the caller was told so.
/// </summary>
internal sealed class AllowedResults
{
    private readonly Dictionary<string, RunResult> _results;
    private readonly ResultComparer _comparer;

    /// <summary>The entries of caches that the actions delete anyway, so that they may be missing.</summary>
    private readonly HashSet<string> _evicted = [];

    /// <param name="samples">For each beginning of a serial order, such as <c>A</c> and <c>AB</c>, the result of each run.</param>
    /// <param name="ignored">What is not compared.</param>
    /// <param name="areCopies">Whether all actions are the same, so that one order stands for all.</param>
    public AllowedResults(Dictionary<string, List<(int Run, RunResult Result)>> samples, ResetExclusions ignored, bool areCopies)
    {
        Generated = new GeneratedValues([.. samples.Values]);
        _comparer = new ResultComparer(Generated, ignored);
        _results = samples.ToDictionary(order => order.Key, order => order.Value[0].Result);
        Disagreement = samples
            .SelectMany(
                order => order.Value.Skip(1).Select(other => _comparer.Compare(ListAll(_results[order.Key]), ListAll(other.Result))))
            .FirstOrDefault(differences => differences.Count > 0);
        ChangesNothing = _results.Values.All(result => ResultComparer.Filter(result.Rows, ignored).Count == 0);

        var count = _results.Values.First().Outcomes.Count;
        _results[""] = new RunResult([], new ActionOutcome?[count]);
        foreach (var (order, result) in _results.Where(entry => entry.Key.Length > 0))
        {
            _evicted.UnionWith(ListKeys(result.Rows, RowKind.Removed).Concat(ListKeys(_results[order[..^1]].Rows, RowKind.Added))
                .Except(ListKeys(result.Rows, RowKind.Added)));
        }

        if (areCopies)
        {
            AddMirroredOrders(count);
        }
    }

    public GeneratedValues Generated { get; }

    /// <summary>How two undisturbed runs differ in more than generated values; null when none do.</summary>
    public List<RowDifference>? Disagreement { get; }

    public bool ChangesNothing { get; }

    /// <summary>Returns what is wrong with the result of a race; null for nothing.</summary>
    public Finding? JudgeRace(RunResult seen)
    {
        var findings = _results
            .Where(
                order => order.Value.Outcomes.Index().All(outcome => outcome.Item is not null || !seen.Outcomes[outcome.Index]!.IsSuccess))
            .Select(order => Judge(order.Key, order.Value, seen)).ToList();
        if (findings.Contains(null))
        {
            return null;
        }

        return findings.MinBy(finding => (finding!.Level, finding.Differences.Count, -finding.Nearest.Length));
    }

    /// <summary>Returns what is wrong with the result of a crash or a lost response; null for nothing.</summary>
    /// <param name="seen">The result.</param>
    /// <param name="callerRepeats">Whether a caller has repeated the action if it failed.</param>
    public Finding? JudgeFailure(RunResult seen, bool callerRepeats)
    {
        var (done, outcome) = (_results["A"], seen.Outcomes[0]!);
        var toDone = CompareData(done, seen, allowsCopies: true);
        if (toDone.Count == 0)
        {
            // Typically a retry within the application has met its own first attempt.
            if (outcome.IsRefusal && done.Outcomes[0]!.IsSuccess && !callerRepeats)
            {
                return new Finding(SweepFindings.WrongResponse, "A", done, _comparer.Compare(done.ListResponses(), seen.ListResponses()));
            }

            return null;
        }

        if (!outcome.IsSuccess && !callerRepeats && CompareData(_results[""], seen, allowsCopies: false).Count == 0)
        {
            return null;
        }

        return new Finding(SweepFindings.WrongData, "A", done, toDone);
    }

    private static IEnumerable<ResultRow> ListAll(RunResult result) => result.Rows.Concat(result.ListResponses());

    private Finding? Judge(string order, RunResult expected, RunResult seen)
    {
        if (CompareData(expected, seen, allowsCopies: false) is [_, ..] data)
        {
            return new Finding(SweepFindings.WrongData, order, expected, data);
        }

        var ran = order.Select(letter => letter - 'A').ToList();
        var (expectedRows, seenRows) = WithoutEvicted(expected, seen);
        var told = _comparer.Compare(expectedRows.Concat(ran.Select(expected.GetResponse)), seenRows.Concat(ran.Select(seen.GetResponse)));
        if (told.FindAll(difference => difference.Row.Kind == RowKind.Response) is [_, ..] responses)
        {
            return new Finding(SweepFindings.WrongResponse, order, expected, responses);
        }

        // An action that was refused counts as not having run. So does one that fails in a way in which it also fails in a serial order.
        var hasError = Enumerable.Range(0, seen.Outcomes.Count).Except(ran).Any(index => !seen.Outcomes[index]!.IsRefusal
            && !_results.Values.Any(result => result.Outcomes[index]?.Status == seen.Outcomes[index]!.Status));
        return hasError ? new Finding(SweepFindings.ServerError, order, expected, []) : null;
    }

    private List<RowDifference> CompareData(RunResult expected, RunResult seen, bool allowsCopies)
    {
        var (expectedRows, seenRows) = WithoutEvicted(expected, seen);
        var differences = _comparer.Compare(expectedRows, seenRows);
        if (differences.Count > 0 && allowsCopies && _comparer.Compare(expectedRows, ResultComparer.WithoutCopies(seenRows)) is var fewer
            && fewer.Count < differences.Count)
        {
            return fewer;
        }

        return differences;
    }

    /// <summary>Leaves out the entries of caches that the actions evict, if they are missing after the run.</summary>
    private (List<ResultRow> Expected, List<ResultRow> Seen) WithoutEvicted(RunResult expected, RunResult seen)
    {
        var neverThere = ListKeys(expected.Rows, RowKind.Added).Except(ListKeys(expected.Rows, RowKind.Removed));
        var missing = ListKeys(seen.Rows, RowKind.Removed).Concat(neverThere).Except(ListKeys(seen.Rows, RowKind.Added)).Intersect(_evicted)
            .ToHashSet();
        return ([.. expected.Rows.Where(IsKept)], [.. seen.Rows.Where(IsKept)]);

        bool IsKept(ResultRow row) => _comparer.GetCacheKey(row) is not { } key || !missing.Contains(key);
    }

    private IEnumerable<string> ListKeys(IEnumerable<ResultRow> rows, RowKind kind) =>
        rows.Where(row => row.Kind == kind).Select(_comparer.GetCacheKey).OfType<string>();

    private void AddMirroredOrders(int count)
    {
        var letters = string.Concat(Enumerable.Range(0, count).Select(SweepActions.GetLetter));
        foreach (var order in DerivedVerdict.Permute(letters))
        {
            for (var length = 1; length <= count; length++)
            {
                var original = _results[letters[..length]];
                var outcomes = letters.Select(letter => original.Outcomes[order.IndexOf(letter, StringComparison.Ordinal)]).ToList();
                _results.TryAdd(order[..length], original with { Outcomes = outcomes });
            }
        }
    }
}
