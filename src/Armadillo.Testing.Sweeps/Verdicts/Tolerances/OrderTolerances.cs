using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>The rows of two results that have the same texts and links.</summary>
/// <param name="expected">Those of the allowed result.</param>
/// <param name="seen">Those of the run.</param>
internal sealed class MatchedRows(IReadOnlyList<MaskedRow> expected, IReadOnlyList<MaskedRow> seen)
{
    private Dictionary<MaskedRow, string>? _expectedIdentities;
    private Dictionary<MaskedRow, string>? _seenIdentities;

    public IReadOnlyList<MaskedRow> Expected => expected;

    public IReadOnlyList<MaskedRow> Seen => seen;

    /// <summary>Returns a text that a row shares with its partner in the other result.</summary>
    public string Identify(MaskedRow row)
    {
        _expectedIdentities ??= LinkNode.Identify(expected);
        _seenIdentities ??= LinkNode.Identify(seen);
        return _seenIdentities.GetValueOrDefault(row) ?? _expectedIdentities[row];
    }
}

/// <summary>Concurrent actions send their calls in any order. Only the last PUT or DELETE to each address is compared.</summary>
internal sealed class CallOrder() : Tolerance(SweepTolerances.CallOrder, SweepFindings.WrongData)
{
    public IEnumerable<Acceptance> Explain(MatchedRows rows)
    {
        var (ones, others) = (ListCalls(rows.Expected), ListCalls(rows.Seen));
        return ones.Where(calls => calls.Count() > 1 && !calls.Select(rows.Identify).SequenceEqual(others[calls.Key].Select(rows.Identify)))
            .Select(calls => Accept($"{calls.Key} got the same calls or messages in another order"));

        static ILookup<string, MaskedRow> ListCalls(IEnumerable<MaskedRow> rows) =>
            rows.Where(row => row.Row.Delivery is { IsSafe: false }).ToLookup(row => row.Row.Server);
    }
}

/// <summary>
/// An action takes its keys and reads the clock before it waits for a lock, so correct races reorder them. An application that takes the
/// highest for the latest has a bug that looks the same.
/// </summary>
internal sealed class KeyOrder() : Tolerance(SweepTolerances.KeyOrder, SweepFindings.WrongData)
{
    public IEnumerable<Acceptance> Explain(MatchedRows rows)
    {
        var (expected, seen) = (ListRanked(rows.Expected), ListRanked(rows.Seen));
        var others = seen.ToLookup(value => value.Column);
        var reordered = expected.GroupBy(value => value.Column).Where(column => !HasSameOrder([.. column], [.. others[column.Key]], rows));
        foreach (var table in reordered.GroupBy(column => column.Key.Subject, column => column.Key))
        {
            var columns = string.Join(", ", table.Select(column => column.Name).Distinct().Order(StringComparer.Ordinal));
            var references = DescribeReferences([.. table.SelectMany(column => others[column])], rows.Seen);
            yield return Accept($"the rows of {table.Key} have another order by {columns}{references}");
        }

        foreach (var (column, newest) in ListLatest(expected).Except(ListLatest(seen)).Where(fact => others.Contains(fact.Column)))
        {
            yield return Accept($"{column.Subject}.{column.Name} is earlier than the latest {newest.Subject}.{newest.Name}");
        }
    }

    private static List<RankedValue> ListRanked(IEnumerable<MaskedRow> rows)
    {
        var values = new List<RankedValue>();
        foreach (var row in rows.Where(row => row.Row.Kind != RowKind.Removed && row.Row.Delivery is not { IsSafe: true }))
        {
            var before = new OtherState(row.Row.Counterpart ?? []);
            foreach (var cell in row.Cells.Where(cell => cell.Generated.Count == 1 && !before.Has(cell.Field)))
            {
                if (CreationOrder.GetRank(cell, row.Row) is { } rank)
                {
                    values.Add(new RankedValue(new RankedColumn(row.Row.Source, row.Row.Subject, cell.Field.Column), row, cell, rank));
                }
            }
        }

        return values;
    }

    /// <summary>Equal values have no order, so each side sorts them as the other side does.</summary>
    private static bool HasSameOrder(List<RankedValue> expected, List<RankedValue> seen, MatchedRows rows)
    {
        if (expected.Count < 2 || expected.Count != seen.Count)
        {
            return true;
        }

        return Sort(expected, seen).SequenceEqual(Sort(seen, expected));

        IEnumerable<string> Sort(List<RankedValue> values, List<RankedValue> others)
        {
            var otherRanks = others.ToLookup(Identify, value => value.Rank);
            var pairs =
                from ranks in values.GroupBy(Identify, value => value.Rank)
                from pair in ranks.Order().Zip(otherRanks[ranks.Key].Order())
                select (Own: pair.First, Other: pair.Second, ranks.Key);
            return pairs.OrderBy(pair => (pair.Own, pair.Other)).ThenBy(pair => pair.Key, StringComparer.Ordinal).Select(pair => pair.Key);
        }

        string Identify(RankedValue value) => $"{rows.Identify(value.Row)} {value.Cell.Name}";
    }

    /// <summary>Returns each time of a changed record with the columns of times that have no later one.</summary>
    private static IEnumerable<(RankedColumn Column, RankedColumn Other)> ListLatest(List<RankedValue> values)
    {
        var times = values.FindAll(value => value.Cell.Masks is [MaskKind.Time]);
        var latest = times.Where(time => time.Row.Row.Counterpart is null).GroupBy(time => time.Column, time => time.Rank)
            .Where(column => column.Count() > 1).ToDictionary(column => column.Key, column => column.Max());
        return
            from column in times.Where(time => time.Row.Row.Counterpart is not null).GroupBy(time => time.Column, time => time.Rank)
            let highest = column.Max()
            from other in latest
            where highest >= other.Value
            select (column.Key, other.Key);
    }

    /// <summary>Names the fields of changed records that point at one of the reordered rows, as "the last message" does.</summary>
    private static string DescribeReferences(List<RankedValue> reordered, IEnumerable<MaskedRow> rows)
    {
        var symbols = reordered.SelectMany(value => value.Cell.Symbols).ToHashSet();
        var fields =
            from row in rows
            where row.Row is { Kind: RowKind.Added, Counterpart: not null } && row.Row.Source != reordered[0].Column.Source
            from cell in row.Cells
            where cell.Symbols.Any(symbols.Contains)
            select $"{row.Row.Subject}.{cell.Field.Column}";
        var names = string.Join(", ", fields.Distinct().Order(StringComparer.Ordinal));
        return names.Length == 0 ? "" : $", so {names} may not refer to the latest";
    }

    private readonly record struct RankedColumn(string Source, string Subject, string Name);

    private sealed record RankedValue(RankedColumn Column, MaskedRow Row, MaskedCell Cell, decimal Rank);
}
