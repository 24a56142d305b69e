using System.Text.RegularExpressions;

namespace Armadillo.Testing.Secrets;

/// <summary>A value within a text, and the word before it; empty for none.</summary>
internal readonly record struct TextValue(string Name, string Text);

/// <summary>Finds the values in a text of any language by their form, for example in a comment, a script or a stored document.</summary>
internal static partial class TextValues
{
    /// <summary>A text may have been cut before the closing quote.</summary>
    private const string SingleQuoted = @"'(?<value>([^'\\]|''|\\.)*)'?";

    private const string DoubleQuoted = @"""(?<value>([^""\\]|\\.)*)";

    /// <summary>A number with up to so many digits between a key and its value is a lifetime.</summary>
    private const int MaxLifetimeDigits = 7;

    /// <summary>Returns the quoted values that a name and an operator precede, as in <c>a = 'b'</c> or <c>"a": "b"</c>.</summary>
    public static IEnumerable<TextValue> FindNamed(string text) =>
        NamedValue().Matches(text).Select(match => new TextValue(match.Groups["name"].Value, match.Groups["value"].Value));

    /// <summary>Returns all values in single quotes.</summary>
    public static IEnumerable<TextValue> FindQuoted(string text) =>
        QuotedValue().Matches(text).Select(match => new TextValue("", match.Groups["value"].Value));

    /// <summary>Returns each word with the one before it.</summary>
    public static IEnumerable<TextValue> FindWords(string text)
    {
        var words = text.Split(' ').Where(word => word.Length is 0 or > MaxLifetimeDigits || !word.All(char.IsAsciiDigit)).ToList();
        return words.Zip(words.Skip(1), (name, word) => new TextValue(name, word));
    }

    [GeneratedRegex(SingleQuoted, RegexOptions.ExplicitCapture)]
    private static partial Regex QuotedValue();

    [GeneratedRegex(
        @"\b(?<name>\w+)[""`']?(\s*(=>?|:=|<>|!=)|\s+(I?LIKE|IN))\s*(\w*\()?[NE]?" + SingleQuoted
        + @"|""(?<name>[\w.-]+)""\s*:\s*(\{\s*""\$\w+""\s*:\s*)?\[?" + DoubleQuoted,
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex NamedValue();
}
