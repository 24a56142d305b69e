using System.Security.Cryptography;
using System.Text;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>A row, or an element of one of its sets, in the graph whose edges are equal generated values.</summary>
/// <param name="Row">The row.</param>
/// <param name="Text">Is equal for nodes that differ only in generated values.</param>
/// <param name="Symbols">Its generated values, in a fixed order.</param>
internal sealed record LinkNode(MaskedRow Row, string Text, IReadOnlyList<string> Symbols)
{
    /// <summary>Reaches from an element through its row to the rows that refer to that one.</summary>
    private const int IdentifyingRounds = 3;

    /// <summary>Returns the nodes that have generated values. The node of a row comes before those of its elements.</summary>
    public static List<LinkNode> List(IEnumerable<MaskedRow> rows)
    {
        var nodes = new List<LinkNode>();
        foreach (var row in rows.Where(row => row.Symbols.Count > 0))
        {
            if (row.Cells.All(cell => cell.SetElement is null))
            {
                nodes.Add(new LinkNode(row, row.Text, row.Symbols));
                continue;
            }

            // No generated value begins with this character.
            var (rowSymbol, rowHash) = ($"\0{nodes.Count}", Hash([row.Text]));
            var elements = row.Cells.OrderBy(cell => cell.Name, StringComparer.Ordinal).ToLookup(cell => cell.SetElement);
            nodes.Add(new LinkNode(row, row.Text, [rowSymbol, .. elements[null].SelectMany(cell => cell.Symbols)]));
            foreach (var element in elements.Where(element => element.Key is not null))
            {
                var text = string.Join('\n', element.Select(cell => $"{cell.Field.Column}\0{cell.Text}").Prepend(rowHash));
                nodes.Add(new LinkNode(row, text, [rowSymbol, .. element.SelectMany(cell => cell.Symbols)]));
            }
        }

        return nodes;
    }

    /// <summary>Returns for each row a text that the same row has in another run, if it is linked in the same way.</summary>
    public static Dictionary<MaskedRow, string> Identify(IReadOnlyList<MaskedRow> rows)
    {
        var nodes = List(rows);
        var colors = nodes.ConvertAll(node => node.Text);
        for (var round = 0; round < IdentifyingRounds; round++)
        {
            colors = Refine(nodes, colors);
        }

        var identities = new Dictionary<MaskedRow, string>();
        foreach (var (node, color) in nodes.Zip(colors))
        {
            identities.TryAdd(node.Row, color);
        }

        foreach (var row in rows)
        {
            identities.TryAdd(row, row.Text);
        }

        return identities;
    }

    /// <summary>Returns for each node a hash of its color and the colors of the nodes with which it shares generated values.</summary>
    public static List<string> Refine(List<LinkNode> nodes, List<string> colors)
    {
        var uses = nodes.Zip(colors)
            .SelectMany(node => node.First.Symbols.Select((symbol, position) => (symbol, Use: $"{position} {node.Second}")));
        var symbols = uses.GroupBy(use => use.symbol, use => use.Use)
            .ToDictionary(equal => equal.Key, equal => Hash(equal.Order(StringComparer.Ordinal)));
        return [.. nodes.Zip(colors, (node, color) => Hash(node.Symbols.Select(symbol => symbols[symbol]).Prepend(color)))];
    }

    private static string Hash(IEnumerable<string> parts) =>
        Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', parts))));
}
