using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Scripts;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.MigrationFolders.Reading;

/// <summary>Works on the bytes of a script as Latin-1, which maps each byte to one character and back.</summary>
internal static partial class ScriptText
{
    /// <summary>For the markers of tools, which are whole lines.</summary>
    public const RegexOptions MarkerOptions =
        RegexOptions.IgnoreCase | RegexOptions.Multiline | RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant;

    /// <summary>Removes everything but the line breaks, so that errors still name the right line.</summary>
    public static string Blank(string text) => LineContent().Replace(text, line => Omission.KeepLines(line.Value));

    /// <summary>Returns the position of the first character that is neither white space nor in a comment, or the length.</summary>
    public static int FindCode(string text, int position = 0)
    {
        while (position < text.Length)
        {
            var token = SqlLexer.Read(text, position, SqlQuoting.DollarQuotes);
            if (token.Kind != SqlTokenKind.Comment && text[position] > ' ')
            {
                break;
            }

            position = token.End;
        }

        return position;
    }

    /// <summary>Returns where the tokens of one kind are, in ascending order.</summary>
    public static IEnumerable<Range> FindTokens(string text, SqlTokenKind kind)
    {
        var position = 0;
        while (position < text.Length)
        {
            var token = SqlLexer.Read(text, position, SqlQuoting.DollarQuotes);
            if (token.Kind == kind)
            {
                yield return position..token.End;
            }

            position = token.End;
        }
    }

    /// <summary>Splits a text before each marker but the first, so that a header stays with the first section.</summary>
    public static IEnumerable<string> SplitBefore(string text, Regex marker)
    {
        var start = 0;
        foreach (var match in marker.Matches(text).Skip(1))
        {
            yield return text[start..match.Index];
            start = match.Index;
        }

        yield return text[start..];
    }

    public static InvalidDataException CreateProblem(string text, int position, string problem) =>
        new($"line {ScriptFile.GetLine(text, position)}: {problem}");

    /// <summary>A line up to its line feed, or up to a carriage return that stands alone.</summary>
    [GeneratedRegex(@"[^\r\n]*\r(?=\n)|[^\r\n]+")]
    private static partial Regex LineContent();
}
