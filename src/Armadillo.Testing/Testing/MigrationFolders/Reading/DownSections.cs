using System.Text;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.MigrationFolders.Reading;

/// <summary>Removes the parts of a file that undo its migration. Their lines stay, as empty ones.</summary>
internal static partial class DownSections
{
    /// <summary>The first line may have a byte order mark, also as the three bytes of UTF-8 read as Latin-1.</summary>
    private const string LineStart = @"(^|(?<=\r))(\uFEFF|\xEF\xBB\xBF)?";

    /// <summary>Removes what is between each down marker and the next up marker, or the end.</summary>
    public static string Remove(string text, Regex downMarker, Regex? upMarker = null) => Remove(text, downMarker.Matches(text), upMarker);

    /// <summary>Removes the down sections of a file whose tool is unknown.</summary>
    /// <exception cref="InvalidDataException">A line may be a marker or a comment.</exception>
    public static string RemoveAny(string text)
    {
        var rest = Remove(text, ToolDownMarker(), ToolUpMarker());
        return Remove(rest, FindMarkersInWords(rest), UpWords());
    }

    private static string Remove(string text, IEnumerable<Match> downMarkers, Regex? upMarker)
    {
        var result = new StringBuilder();
        var position = 0;
        foreach (var marker in downMarkers)
        {
            if (marker.Index < position)
            {
                continue;
            }

            var end = upMarker?.Match(text, marker.Index + marker.Length) is { Success: true } up ? up.Index : text.Length;
            result.Append(text, position, marker.Index - position).Append(ScriptText.Blank(text[marker.Index..end]));
            position = end;
        }

        return position == 0 ? text : result.Append(text, position, text.Length - position).ToString();
    }

    /// <summary>"-- Down migration" is a marker of node-pg-migrate, but also the beginning of an ordinary comment.</summary>
    private static IEnumerable<Match> FindMarkersInWords(string text)
    {
        var lines = DownWords().Matches(text);
        if (lines.Count == 0)
        {
            yield break;
        }

        var upMarkers = UpWords().Matches(text);
        var firstCode = ScriptText.FindCode(text, ByteOrderMark().Match(text).Length);
        var nextCode = 0;
        foreach (var line in lines.AsEnumerable())
        {
            var end = line.Index + line.Length;
            nextCode = ScriptText.FindCode(text, Math.Max(nextCode, end));
            var context = new DownLine
            {
                HasUpMarker = upMarkers.Count > 0,
                PrecedesUpMarker = upMarkers.Count > 0 && upMarkers[^1].Index > line.Index,
                FollowsCode = firstCode < line.Index,
                PrecedesCode = nextCode < text.Length,
                TouchesCode = text.AsSpan(end..nextCode).IsWhiteSpace(),
                PrecedesRemoval = Removal().IsMatch(text, nextCode),
                HasRemark = line.Groups["remark"].Success,
                IsSentence = line.Groups["sentence"].Success,
            };
            var meaning = context.Interpret();
            if (meaning == DownLineMeaning.Unclear)
            {
                throw ScriptText.CreateProblem(
                    text,
                    line.Index,
                    "'-- Down migration' may be a comment, or begin a section that must not run. For sections, write the lines "
                    + "'-- Up Migration' and '-- Down Migration' without further words. For a comment, begin it with other words.");
            }

            if (meaning == DownLineMeaning.Marker)
            {
                yield return line;
                if (!context.PrecedesUpMarker)
                {
                    yield break;
                }
            }
        }
    }

    [GeneratedRegex(@"\A(\uFEFF|\xEF\xBB\xBF)?", RegexOptions.ExplicitCapture)]
    private static partial Regex ByteOrderMark();

    [GeneratedRegex(
        LineStart + @"(--[ \t]*(migrate:down|\+goose[ \t]+down|\+migrate[ \t]+down)\b"
        + @"|[ \t]*--[ \t]*//[ \t]*@UNDO\b|---- create above / drop below ----)",
        ScriptText.MarkerOptions)]
    private static partial Regex ToolDownMarker();

    [GeneratedRegex(LineStart + @"--[ \t]*(migrate:up|\+goose[ \t]+up|\+migrate[ \t]+up)\b", ScriptText.MarkerOptions)]
    private static partial Regex ToolUpMarker();

    [GeneratedRegex(
        LineStart + @"--[ \t-]*down[ \t]+migration\b((?<sentence>(?<remark>[ \t]+\w))|[^\w\r\n]*(?<remark>\w))?[^\r\n]*",
        ScriptText.MarkerOptions)]
    private static partial Regex DownWords();

    [GeneratedRegex(LineStart + @"--[ \t-]*up[ \t]+migration\b", ScriptText.MarkerOptions)]
    private static partial Regex UpWords();

    [GeneratedRegex(@"\G(BEGIN\s*;\s*)?(DROP|DELETE|TRUNCATE|ALTER\s[^;]{1,200}\sDROP)\b", ScriptText.MarkerOptions)]
    private static partial Regex Removal();
}
