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
        var (ones, others) = (LinkNode.List(expected), LinkNode.List(seen));
        if (NumberInOrder(ones).SequenceEqual(NumberInOrder(others)))
        {
            // Refinement takes a round for each link of a chain.
            return [];
        }

        var (colors, otherColors) = (ones.ConvertAll(node => node.Text), others.ConvertAll(node => node.Text));
        for (var count = 0; colors.Distinct().Count() > count;)
        {
            count = colors.Distinct().Count();
            (colors, otherColors) = (LinkNode.Refine(ones, colors), LinkNode.Refine(others, otherColors));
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

    /// <summary>Is equal for two lists that have the same links, if equal nodes also stand in the same order.</summary>
    private static IEnumerable<(string Text, int Number)> NumberInOrder(List<LinkNode> nodes)
    {
        var numbers = new Dictionary<string, int>();
        foreach (var node in nodes.OrderBy(node => node.Text, StringComparer.Ordinal))
        {
            foreach (var symbol in node.Symbols)
            {
                numbers.TryAdd(symbol, numbers.Count);
                yield return (node.Text, numbers[symbol]);
            }
        }
    }

    /// <summary>
    /// Refinement takes two equal actions that have swapped a value for two that have not. Their rows are connected, though.
    /// </summary>
    private static List<string> AddGroupSizes(List<LinkNode> nodes, List<string> colors)
    {
        var users = nodes.SelectMany(node => node.Symbols, (node, symbol) => (node, symbol)).ToLookup(use => use.symbol, use => use.node);
        var (groups, followed) = (new Dictionary<LinkNode, List<LinkNode>>(ReferenceEqualityComparer.Instance), new HashSet<string>());
        foreach (var first in nodes.Where(node => !groups.ContainsKey(node)))
        {
            var group = groups[first] = [first];
            for (var index = 0; index < group.Count; index++)
            {
                group.AddRange([.. group[index].Symbols.Where(followed.Add).SelectMany(symbol => users[symbol])
                    .Where(node => groups.TryAdd(node, group))]);
            }
        }

        return [.. nodes.Zip(colors, (node, color) => $"{color} {groups[node].Count}")];
    }

    private static IEnumerable<RowDifference> ListUnequal(
        List<LinkNode> nodes, List<string> colors, HashSet<string> unequal, bool isExpected) =>
        nodes.Where((_, index) => unequal.Contains(colors[index])).Select(node => node.Row).Distinct()
            .Select(row => new RowDifference(isExpected, row) { IsAboutReferences = true });
}
