using System.Security.Cryptography;
using System.Text;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>Compares which generated values are equal in two lists of rows that have the same texts.</summary>
internal static class References
{
    /// <summary>
    /// Gives each row a hash of the rows with which it shares generated values, until that tells no further rows apart. That is color
    /// refinement: https://en.wikipedia.org/wiki/Colour_refinement_algorithm.
    /// </summary>
    /// <returns>The rows that are linked differently, and those that share their values.</returns>
    public static List<RowDifference> Compare(IEnumerable<MaskedRow> expected, IEnumerable<MaskedRow> seen)
    {
        var (ones, others) = (ListLinked(expected), ListLinked(seen));
        var (colors, otherColors) = (ones.ConvertAll(row => row.Text), others.ConvertAll(row => row.Text));
        for (var count = 0; colors.Distinct().Count() > count;)
        {
            count = colors.Distinct().Count();
            (colors, otherColors) = (Refine(ones, colors), Refine(others, otherColors));
            if (Multisets.FindUnequal([colors, otherColors]) is { Count: > 0 } unequal)
            {
                return [.. ListUnequal(ones, colors, unequal, isExpected: true), .. ListUnequal(others, otherColors, unequal, isExpected: false)];
            }
        }

        return [];
    }

    private static List<MaskedRow> ListLinked(IEnumerable<MaskedRow> rows) => [.. rows.Where(row => row.Symbols.Count > 0)];

    private static List<string> Refine(List<MaskedRow> rows, List<string> colors)
    {
        var uses = rows.Zip(colors).SelectMany(row => row.First.Symbols.Select((symbol, position) => (symbol, Use: $"{position} {row.Second}")));
        var symbols = uses.GroupBy(use => use.symbol, use => use.Use)
            .ToDictionary(equal => equal.Key, equal => Hash(equal.Order(StringComparer.Ordinal)));
        return [.. rows.Zip(colors, (row, color) => Hash(row.Symbols.Select(symbol => symbols[symbol]).Prepend(color)))];
    }

    private static IEnumerable<RowDifference> ListUnequal(List<MaskedRow> rows, List<string> colors, HashSet<string> unequal, bool isExpected) =>
        rows.Where((_, index) => unequal.Contains(colors[index])).Select(row => new RowDifference(isExpected, row) { IsAboutReferences = true });

    private static string Hash(IEnumerable<string> parts) =>
        Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', parts))));
}
