using System.Text.RegularExpressions;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.MigrationFolders.Reading;

/// <summary>
/// Hides the lines that look like up or down markers, but are part of a string, the body of a routine, or the data of <c>COPY</c>.
/// </summary>
/// <remarks>Hiding a real marker would run a down section. So a script whose quotes are in doubt keeps all its markers.</remarks>
internal static partial class QuotedMarkers
{
    /// <summary>Takes the place of the first hyphen. Unicode reserves it for internal use.</summary>
    private const char Substitute = '\uFDD0';

    /// <summary>Returns a text of the same length, in which no rule of a tool finds those lines.</summary>
    /// <param name="text">The script.</param>
    /// <param name="quoting">Null if the server is unknown.</param>
    public static string Hide(string text, SqlQuoting? quoting)
    {
        var positions = MarkerLine().Matches(text).Select(line => line.Groups["hyphens"].Index).ToList();
        if (positions.Count == 0 || text.Contains(Substitute, StringComparison.Ordinal) || MayChangeEscapes(text))
        {
            return text;
        }

        var quoted = FindQuoted(text, positions, quoting ?? SqlQuoting.DollarQuotes);
        if (quoting is null && BackticksSign().IsMatch(text))
        {
            quoted.IntersectWith(FindQuoted(text, positions, SqlQuoting.Backticks));
        }

        if (quoted.Count == 0)
        {
            return text;
        }

        var characters = text.ToCharArray();
        foreach (var position in quoted)
        {
            characters[position] = Substitute;
        }

        return new string(characters);
    }

    /// <summary>Puts the hidden lines back into a part of the result of <see cref="Hide"/>.</summary>
    public static string Restore(string part, string original) =>
        original.Contains(Substitute, StringComparison.Ordinal) ? part : part.Replace(Substitute, '-');

    private static bool MayChangeEscapes(string text) => text.Contains(@"\'", StringComparison.Ordinal) && EscapeSetting().IsMatch(text);

    private static HashSet<int> FindQuoted(string text, List<int> positions, SqlQuoting quoting)
    {
        var quoted = new HashSet<int>();
        var (next, lastUnsure) = (0, -1);
        var scanner = new QuotedRanges(text, quoting);
        foreach (var range in scanner.List())
        {
            for (; next < positions.Count && positions[next] < range.End; next++)
            {
                if (positions[next] >= range.Start)
                {
                    quoted.Add(positions[next]);
                    lastUnsure = range.HasDistinctEnds || !IsDown(positions[next]) ? lastUnsure : positions[next];
                }
            }
        }

        // A file with an up section that would lose its last down marker is more likely misread than without a down section.
        var visible = positions.FindAll(position => !quoted.Contains(position));
        var losesDownSection = lastUnsure >= 0 && visible.FindLastIndex(position => position < lastUnsure) is >= 0 and var before
            && !IsDown(visible[before]) && !visible.Exists(position => position > lastUnsure && IsDown(position));

        // The files of MyBatis and tern have no up marker.
        var losesSeparator = !visible.Exists(IsDown) && quoted.Any(position => Separator().IsMatch(text, position));
        return scanner.IsInDoubt || losesDownSection || losesSeparator ? [] : quoted;

        bool IsDown(int position) => !UpWord().IsMatch(text, position);
    }

    [GeneratedRegex(@"\G--[ \t-]*(migrate:|\+\w+[ \t]+|!)?up", ScriptText.MarkerOptions)]
    private static partial Regex UpWord();

    [GeneratedRegex(@"\G--[ \t-]*(//|create above)", ScriptText.MarkerOptions)]
    private static partial Regex Separator();

    [GeneratedRegex(
        @"(^|(?<=\r))[ \t]*(?<hyphens>--)[ \t-]*"
        + @"(migrate:(up|down)|\+(goose|migrate)[ \t]+(up|down)|//[ \t]*@UNDO|create above|!?(up|down)s?)\b",
        ScriptText.MarkerOptions)]
    private static partial Regex MarkerLine();

    [GeneratedRegex(@"standard_conforming_strings\W+(TO\W+)?(off|false|0)|NO_BACKSLASH_ESCAPES", ScriptText.MarkerOptions)]
    private static partial Regex EscapeSetting();

    [GeneratedRegex(@"`|\\'|#|^\s*DELIMITER\s", ScriptText.MarkerOptions)]
    private static partial Regex BackticksSign();
}
