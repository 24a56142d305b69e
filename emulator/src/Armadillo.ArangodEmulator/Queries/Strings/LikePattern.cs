using System.Text;

namespace Armadillo.ArangodEmulator.Queries.Strings;

/// <summary>Matches the patterns of LIKE, in which <c>%</c> stands for any text and <c>_</c> for one character.</summary>
internal static class LikePattern
{
    private const int AnyText = -1;
    private const int AnyCharacter = -2;

    public static bool IsMatch(string text, string pattern, bool ignoreCase)
    {
        var characters = CodePoints(text, ignoreCase);
        var parts = Parse(CodePoints(pattern, ignoreCase));
        var next = 0;
        var lastWildcard = -1;
        var wildcardEnd = 0;
        for (var i = 0; i < characters.Count;)
        {
            if (next < parts.Count && parts[next] == AnyText)
            {
                lastWildcard = next++;
                wildcardEnd = i;
            }
            else if (next < parts.Count && (parts[next] == AnyCharacter || parts[next] == characters[i]))
            {
                next++;
                i++;
            }
            else if (lastWildcard >= 0)
            {
                // Only the last wildcard ever needs to take more: it can take whatever an earlier one could.
                next = lastWildcard + 1;
                i = ++wildcardEnd;
            }
            else
            {
                return false;
            }
        }

        return parts.Skip(next).All(static part => part == AnyText);
    }

    private static List<int> CodePoints(string text, bool ignoreCase)
    {
        var codePoints = new List<int>(text.Length);
        foreach (var rune in text.EnumerateRunes())
        {
            codePoints.Add(ignoreCase ? Rune.ToLowerInvariant(Rune.ToUpperInvariant(rune)).Value : rune.Value);
        }

        return codePoints;
    }

    private static List<int> Parse(List<int> pattern)
    {
        var parts = new List<int>(pattern.Count);
        for (var i = 0; i < pattern.Count; i++)
        {
            if (pattern[i] != '\\')
            {
                parts.Add(pattern[i] switch { '%' => AnyText, '_' => AnyCharacter, var literal => literal });
            }
            else if (++i < pattern.Count)
            {
                // As in the source, a backslash stays unless it escapes a wildcard or a special character of regular expressions.
                if (pattern[i] > 127 || !"%_\\?+[(){}^$|.*".Contains((char)pattern[i], StringComparison.Ordinal))
                {
                    parts.Add('\\');
                }

                parts.Add(pattern[i]);
            }
        }

        return parts;
    }
}
