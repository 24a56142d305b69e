using System.Text.RegularExpressions;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Protocols;

/// <summary>Makes the names of requests the same in every run.</summary>
public static partial class RequestNames
{
    internal const int MaxLength = 80;

    /// <summary>Returns a key, a path or the name of a queue with <c>*</c> in place of each number and generated identifier.</summary>
    /// <param name="text">For example <c>/orders/17/lines</c>, which becomes <c>/orders/*/lines</c>.</param>
    public static string Generalize(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        var general = Identifier().Replace(text[..Math.Min(text.Length, 4 * MaxLength)], "*");
        return general[..Math.Min(general.Length, MaxLength)];
    }

    /// <summary>Limits the length of a text for reports. It marks the cut, so that the beginning of a secret is still masked.</summary>
    /// <param name="text">The text.</param>
    /// <param name="maxLength">The number of characters that are kept.</param>
    public static string Cut(string text, int maxLength)
    {
        ArgumentNullException.ThrowIfNull(text);
        return text.Length > maxLength ? text[..maxLength] + SecretMask.CutMark : text;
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
