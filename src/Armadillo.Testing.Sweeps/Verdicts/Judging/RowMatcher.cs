using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>Pairs the rows of a result with those of one allowed result: first the data, and then the responses.</summary>
/// <param name="comparison">The two results.</param>
/// <param name="judgement">Gets each difference.</param>
internal sealed class RowMatcher(Comparison comparison, Judgement judgement)
{
    private static readonly CallOrder _callOrder = new();
    private static readonly KeyOrder _keyOrder = new();
    private static readonly SafeCall _safeCall = new();
    private static readonly UncomparedCall _uncomparedCall = new();
    private static readonly OtherHeaders _headers = new();
    private static readonly WorkAtStartup _workAtStartup = new();

    private readonly List<MaskedRow> _expected = [.. comparison.Expected.Masked.Rows];
    private readonly List<MaskedRow> _seen = [.. comparison.Seen.Rows];

    /// <returns>Whether each difference of the records, calls and messages was accepted.</returns>
    public bool MatchData()
    {
        var differences = Subtract(_expected, _seen);
        if (differences.Count == 0)
        {
            differences = SeparateFakes(CompareReferences([], []));
        }

        if (differences.Count > 0)
        {
            // Calls to fakes follow from wrong data. Leaving them out keeps the signature that such a finding has without fakes.
            var data = differences.FindAll(difference => !difference.Row.IsCallToFake);
            judgement.Reject(SweepFindings.WrongData, data.Count > 0 ? data : differences);
            return false;
        }

        judgement.Accept(_workAtStartup.Explain(comparison));
        var matched = new MatchedRows(_expected, _seen);
        foreach (var acceptance in _callOrder.Explain(matched).Concat(_keyOrder.Explain(matched)).Concat(_headers.Explain(matched)))
        {
            judgement.Accept(acceptance);
        }

        return true;
    }

    /// <summary>
    /// Returns the differences of the responses of the actions that the allowed result has run, once the data has matched.
    /// </summary>
    public List<RowDifference> MatchResponses()
    {
        var actions = comparison.Expected.Order.Select(letter => letter - 'A').Order().ToList();
        var expected = actions.ConvertAll(action => comparison.Expected.Masked.Responses[action]!);
        var seen = actions.ConvertAll(action => comparison.Seen.Responses[action]!);
        var differences = new List<RowDifference>();
        foreach (var (one, other) in expected.Zip(seen).Where(pair => pair.First.Text != pair.Second.Text))
        {
            differences.AddRange([new RowDifference(IsExpected: true, one), new RowDifference(IsExpected: false, other)]);
        }

        if (differences.Count == 0)
        {
            differences = CompareReferences(expected, seen);
        }

        var matched = new MatchedRows([.. _expected, .. expected], [.. _seen, .. seen]);
        foreach (var acceptance in differences.Count == 0 ? _headers.Explain(matched) : [])
        {
            judgement.Accept(acceptance);
        }

        return differences;
    }

    /// <summary>Returns the rows whose texts only one side has, and removes those that a tolerance accepts from their lists.</summary>
    private List<RowDifference> Subtract(List<MaskedRow> expected, List<MaskedRow> seen)
    {
        var (ones, others) = (expected.ToLookup(row => row.Text), seen.ToLookup(row => row.Text));
        return [.. Subtract(expected, ones, others, isExpected: true), .. Subtract(seen, others, ones, isExpected: false)];
    }

    private List<RowDifference> Subtract(
        List<MaskedRow> rows, ILookup<string, MaskedRow> own, ILookup<string, MaskedRow> other, bool isExpected)
    {
        var (rejected, accepted) = (new List<RowDifference>(), new HashSet<MaskedRow>());
        foreach (var equal in own)
        {
            var excess = equal.Count() - other[equal.Key].Count();
            var unexplained = new List<RowDifference>();
            foreach (var difference in equal.Reverse().TakeWhile(_ => excess > 0).Select(row => new RowDifference(isExpected, row)))
            {
                if (judgement.Accept(FindTolerance(difference)))
                {
                    accepted.Add(difference.Masked);
                    excess--;
                }
                else
                {
                    unexplained.Add(difference);
                }
            }

            rejected.AddRange(unexplained.Take(excess));
        }

        rows.RemoveAll(accepted.Contains);
        return rejected;
    }

    /// <summary>A tolerated row may link others differently. It is then left out, and the others are compared again.</summary>
    private List<RowDifference> CompareReferences(List<MaskedRow> expectedResponses, List<MaskedRow> seenResponses)
    {
        var differences = ReferenceMatcher.Compare(_expected.Concat(expectedResponses), _seen.Concat(seenResponses));
        var tolerated = new HashSet<string>();
        foreach (var difference in differences.Where(difference => difference.Row.Kind != RowKind.Response))
        {
            if (judgement.Accept(difference.Row.Kind == RowKind.Sent ? ExplainLink(difference) : FindTolerance(difference)))
            {
                tolerated.Add(difference.Masked.Text);
            }
        }

        if (tolerated.Count == 0)
        {
            return differences;
        }

        _expected.RemoveAll(row => tolerated.Contains(row.Text));
        _seen.RemoveAll(row => tolerated.Contains(row.Text));
        return CompareReferences(expectedResponses, seenResponses);
    }

    /// <summary>A call with another id also changes the links of the rows that it names, although the data itself is right.</summary>
    private List<RowDifference> SeparateFakes(List<RowDifference> differences)
    {
        if (differences.Count == 0 || !_seen.Exists(row => row.Row.IsCallToFake))
        {
            return differences;
        }

        var (expected, seen) = (_expected.ToLookup(row => row.Row.IsCallToFake), _seen.ToLookup(row => row.Row.IsCallToFake));
        if (ReferenceMatcher.Compare(expected[false], seen[false]) is [_, ..] ofData)
        {
            return ofData;
        }

        return differences.FindAll(difference => difference.Row.IsCallToFake) is [_, ..] ofCalls
            ? ofCalls
            : [.. ListLinked(expected[true], isExpected: true), .. ListLinked(seen[true], isExpected: false)];

        static IEnumerable<RowDifference> ListLinked(IEnumerable<MaskedRow> calls, bool isExpected) =>
            calls.Where(call => call.Symbols.Count > 0).Select(call => new RowDifference(isExpected, call) { IsAboutReferences = true });
    }

    /// <summary>The data may refer to any attempt of a call that is safe to repeat.</summary>
    private Acceptance? ExplainLink(RowDifference call)
    {
        if (_uncomparedCall.Explain(call, comparison) is { } uncompared)
        {
            return uncompared;
        }

        var attempts = comparison.Seen.Rows.Where(row => row.Text == call.Masked.Text).ToList();
        var isRepeated = attempts.Count > comparison.Expected.Masked.Rows.Count(row => row.Text == call.Masked.Text);
        if (!isRepeated && !call.Row.Delivery!.IsSafe)
        {
            return null;
        }

        return _safeCall.Explain(new RowDifference(IsExpected: false, attempts.LastOrDefault(call.Masked)), comparison);
    }

    private Acceptance? FindTolerance(RowDifference difference) =>
        RowTolerance.All.Select(tolerance => tolerance.Explain(difference, comparison))
            .FirstOrDefault(acceptance => acceptance is not null);
}
