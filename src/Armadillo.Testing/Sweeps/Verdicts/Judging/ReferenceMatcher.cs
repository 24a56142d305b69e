using System.Security.Cryptography;
using System.Text;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>Compares which generated values are equal in two lists of rows that have the same texts.</summary>
internal static class ReferenceMatcher
{
    /// <summary>
    /// Gives each row a hash of the rows with which it shares generated values, until that tells no further rows apart. That is color
    /// refinement: https://en.wikipedia.org/wiki/Colour_refinement_algorithm.
    /// </summary>
    /// <returns>The rows that are linked differently, and those that share their values.</returns>
    public static List<RowDifference> Compare(IEnumerable<MaskedRow> expected, IEnumerable<MaskedRow> seen)
    {
        var (ones, others) = (ListLinked(expected), ListLinked(seen));
        if (NumberInOrder(ones).SequenceEqual(NumberInOrder(others)))
        {
            // Refinement takes a round for each link of a chain.
            return [];
        }

        var (colors, otherColors) = (ones.ConvertAll(row => row.Text), others.ConvertAll(row => row.Text));
        for (var count = 0; colors.Distinct().Count() > count;)
        {
            count = colors.Distinct().Count();
            (colors, otherColors) = (Refine(ones, colors), Refine(others, otherColors));
            if (ListDifferences() is [_, ..] differences)
            {
                return differences;
            }
        }

        (colors, otherColors) = (AddGroupSizes(ones, colors), AddGroupSizes(others, otherColors));
        return ListDifferences();

        List<RowDifference> ListDifferences()
        {
            var unequal = Multisets.FindUnequal([colors, otherColors]);
            var missing = ListUnequal(ones, colors, unequal, isExpected: true);
            return [.. missing, .. ListUnequal(others, otherColors, unequal, isExpected: false)];
        }
    }

    /// <summary>Is equal for two lists that have the same links, if equal rows also stand in the same order.</summary>
    private static IEnumerable<(string Text, int Number)> NumberInOrder(List<MaskedRow> rows)
    {
        var numbers = new Dictionary<string, int>();
        foreach (var row in rows.OrderBy(row => row.Text, StringComparer.Ordinal))
        {
            foreach (var symbol in row.Symbols)
            {
                numbers.TryAdd(symbol, numbers.Count);
                yield return (row.Text, numbers[symbol]);
            }
        }
    }

    /// <summary>
    /// Refinement takes two equal actions that have swapped a value for two that have not. Their rows are connected, though.
    /// </summary>
    private static List<string> AddGroupSizes(List<MaskedRow> rows, List<string> colors)
    {
        var users = rows.SelectMany(row => row.Symbols, (row, symbol) => (row, symbol)).ToLookup(use => use.symbol, use => use.row);
        var (groups, followed) = (new Dictionary<MaskedRow, List<MaskedRow>>(), new HashSet<string>());
        foreach (var first in rows.Where(row => !groups.ContainsKey(row)))
        {
            var group = groups[first] = [first];
            for (var index = 0; index < group.Count; index++)
            {
                group.AddRange([.. group[index].Symbols.Where(followed.Add).SelectMany(symbol => users[symbol])
                    .Where(row => groups.TryAdd(row, group))]);
            }
        }

        return [.. rows.Zip(colors, (row, color) => $"{color} {groups[row].Count}")];
    }

    private static List<MaskedRow> ListLinked(IEnumerable<MaskedRow> rows) => [.. rows.Where(row => row.Symbols.Count > 0)];

    private static List<string> Refine(List<MaskedRow> rows, List<string> colors)
    {
        var uses = rows.Zip(colors)
            .SelectMany(row => row.First.Symbols.Select((symbol, position) => (symbol, Use: $"{position} {row.Second}")));
        var symbols = uses.GroupBy(use => use.symbol, use => use.Use)
            .ToDictionary(equal => equal.Key, equal => Hash(equal.Order(StringComparer.Ordinal)));
        return [.. rows.Zip(colors, (row, color) => Hash(row.Symbols.Select(symbol => symbols[symbol]).Prepend(color)))];
    }

    private static IEnumerable<RowDifference> ListUnequal(
        List<MaskedRow> rows, List<string> colors, HashSet<string> unequal, bool isExpected) =>
        rows.Where((_, index) => unequal.Contains(colors[index]))
            .Select(row => new RowDifference(isExpected, row) { IsAboutReferences = true });

    private static string Hash(IEnumerable<string> parts) =>
        Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', parts))));
}
