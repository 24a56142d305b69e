using System.Text;

namespace Armadillo.Testing.ArangoDb.Wire;

/// <summary>Writes a query without its comments and values, for recordings.</summary>
internal static class AqlShape
{
    public static string Write(AqlText query)
    {
        var text = new StringBuilder();
        for (var index = 0; index < query.Count; index++)
        {
            if (index > 0 && !AreAdjacent(query[index - 1], query[index]))
            {
                text.Append(' ');
            }

            text.Append(IsValue(query[index]) ? "?" : query[index].Text);

            // The length of an array is data.
            var beginsArray = index > 0 && query[index - 1].Is("[") && IsValue(query[index]);
            while (beginsArray && query[index + 1].Is(",") && IsValue(query[index + 2]))
            {
                index += 2;
            }
        }

        return text.ToString();
    }

    private static bool IsValue(AqlToken token) => token.IsValue || token.Kind == AqlTokenKind.Parameter;

    private static bool AreAdjacent(AqlToken left, AqlToken right) =>
        left.Is("(", "[", ".", "..", "::") || right.Is(")", "]", ",", ".", "..", ":", "::") || (left.IsName && right.Is("(", "["));
}
