using System.Text.RegularExpressions;

namespace Armadillo.Testing.Secrets;

/// <summary>Rewrites a key or a path for the name of a request. A mask must know how, because a key may contain a secret.</summary>
internal static partial class GeneralText
{
    public const int MaxLength = 80;

    /// <summary>Returns the beginning of a text, with <c>*</c> in place of each number and generated identifier.</summary>
    public static string Of(string text)
    {
        var general = Identifier().Replace(text[..Math.Min(text.Length, 4 * MaxLength)], "*");
        return general[..Math.Min(general.Length, MaxLength)];
    }

    /// <summary>A GUID, a name that a broker has made, a long word with a digit, a hexadecimal word, a number, or binary data.</summary>
    [GeneratedRegex("""
        [0-9A-Fa-f]{8}(-[0-9A-Fa-f]{4}){3}-[0-9A-Fa-f]{12}
        | (?<=amq\.gen-)[\w-]+
        | (?<![A-Za-z0-9]) ( (?=[A-Za-z]*[0-9])[A-Za-z0-9]{16,} | (?=[A-Fa-f]*[0-9])[0-9A-Fa-f]{6,} | [0-9]+ ) (?![A-Za-z0-9])
        | [\p{Cc}\uFFFD][\s\S]*
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Identifier();
}
