using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.MigrationFolders.Reading;

/// <summary>Removes the parts of a file that undo its migration. Their lines stay, as empty ones.</summary>
internal static partial class DownSections
{
    /// <summary>The first line may have a byte order mark, also as the three bytes of UTF-8 read as Latin-1.</summary>
    private const string LineStart = @"(^|(?<=\r))(\uFEFF|\xEF\xBB\xBF)?";

    private const string ObjectName =
        @"(\s+(OR|REPLACE|UNIQUE|MATERIALIZED|TABLE|INDEX|VIEW|FUNCTION|PROCEDURE|TYPE|TRIGGER|POLICY|SEQUENCE|SCHEMA|EXTENSION|COLUMN"
        + @"|CONSTRAINT|CONCURRENTLY|IF|NOT|EXISTS))*\s+(?<name>[^\s;(,]+)";

    /// <summary>Removes what is between each down marker and the next up marker, or the end.</summary>
    public static string Remove(string text, Regex downMarker, Regex? upMarker = null) => Remove(text, downMarker.Matches(text), upMarker);

    /// <summary>Removes the down sections of a file whose tool is unknown.</summary>
    /// <param name="text">The file.</param>
    /// <param name="getAdvice">Returns a further sentence for the exception.</param>
    /// <exception cref="InvalidDataException">A line may be a marker or a comment.</exception>
    public static string RemoveAny(string text, Func<string>? getAdvice = null)
    {
        var rest = Remove(text, ToolDownMarker(), ToolUpMarker());
        rest = Remove(rest, FindShortMarkers(rest), ShortUpMarker());
        return Remove(rest, FindMarkersInWords(rest, getAdvice), UpWords());
    }

    /// <summary>Whether a file has a down section, and no line that may be a comment instead.</summary>
    public static bool HasAny(string text)
    {
        try
        {
            return RemoveAny(text) != text;
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }

    /// <summary>In a file that only inserts rows, "-- up" and "-- down" describe the data.</summary>
    private static IEnumerable<Match> FindShortMarkers(string text)
    {
        var upMarker = FindIndex(ShortUpMarker(), text, 0);
        return ShortDownMarker().Matches(text, upMarker)
            .Where(marker => !Inserts(upMarker) || !Inserts(marker.Index) || Change().IsMatch(text));

        bool Inserts(int position) => Insertion().IsMatch(text, ScriptText.FindCode(text, position));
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
    private static IEnumerable<Match> FindMarkersInWords(string text, Func<string>? getAdvice)
    {
        var lines = DownWords().Matches(text);
        if (lines.Count == 0)
        {
            yield break;
        }

        var blockComments = ScriptText.FindTokens(text, SqlTokenKind.Comment).Where(range => text[range.Start] == '/').ToList();
        var firstUpMarker = FindIndex(UpWords(), text, 0);
        var firstCode = FindChange(text, ByteOrderMark().Match(text).Length);
        var firstRemoval = ScriptText.FindTokens(text, SqlTokenKind.Word).Where(range => RemovalWord().IsMatch(text, range.Start.Value))
            .Select(range => range.Start.Value).FirstOrDefault(text.Length);
        var creations = Creation().Matches(text).ToLookup(GetName, match => match.Index, StringComparer.OrdinalIgnoreCase);
        var nextCode = 0;
        foreach (var line in lines.Where(line => !blockComments.Exists(range => Contains(range, line.Index))))
        {
            var end = line.Index + line.Length;
            var nextUpMarker = FindIndex(UpWords(), text, end);
            nextCode = FindChange(text, Math.Max(nextCode, end));
            var comments = text.AsSpan(end..ScriptText.FindCode(text, end));
            var removal = Removal().Match(text, nextCode);
            var context = new DownLine
            {
                FollowsUpMarker = firstUpMarker < line.Index,
                PrecedesUpMarker = nextUpMarker < text.Length,
                FollowsCode = firstCode < line.Index,
                PrecedesCode = nextCode < nextUpMarker,
                TouchesCode = !Letter().IsMatch(comments),
                QuotesStatements = QuotedStatement().IsMatch(comments),
                PrecedesRemoval = removal.Success,
                UndoesCreation = creations[GetName(removal)].Any(index => index < line.Index),
                KeepsAdding = firstRemoval > line.Index && Addition().IsMatch(text, nextCode),
                HasRemark = line.Groups["remark"].Success,
                IsSentence = line.Groups["sentence"].Success,
                DeniesSection = Denial().IsMatch(line.Value) && !Restriction().IsMatch(line.Value),
            };
            var meaning = context.Interpret();
            if (meaning == DownLineMeaning.Unclear)
            {
                throw ScriptText.CreateProblem(
                    text,
                    line.Index,
                    "'-- Down migration' may be a comment, or begin a section that must not run. For sections, write the lines "
                    + "'-- Up Migration' and '-- Down Migration' without further words. For a comment, begin it with other words."
                    + getAdvice?.Invoke());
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

    /// <summary>Returns the position of the next statement that may change the database, or the length.</summary>
    private static int FindChange(string text, int position)
    {
        position = ScriptText.FindCode(text, position);
        while (Preamble().Match(text, position) is { Success: true } statement)
        {
            position = ScriptText.FindCode(text, position + statement.Length);
        }

        return position;
    }

    private static int FindIndex(Regex regex, string text, int start) =>
        regex.Match(text, start) is { Success: true } match ? match.Index : text.Length;

    private static bool Contains(Range range, int index) => range.Start.Value < index && index < range.End.Value;

    private static string GetName(Match statement) => statement.Groups["name"].Value;

    [GeneratedRegex(@"\A(\uFEFF|\xEF\xBB\xBF)?", RegexOptions.ExplicitCapture)]
    private static partial Regex ByteOrderMark();

    [GeneratedRegex(
        LineStart + @"(--[ \t]*(migrate:down|\+goose[ \t]+down|\+migrate[ \t]+down)\b"
        + @"|[ \t]*--[ \t]*//[ \t]*@UNDO\b|---- create above / drop below ----)",
        ScriptText.MarkerOptions)]
    private static partial Regex ToolDownMarker();

    [GeneratedRegex(LineStart + @"--[ \t]*(migrate:up|\+goose[ \t]+up|\+migrate[ \t]+up)\b", ScriptText.MarkerOptions)]
    private static partial Regex ToolUpMarker();

    /// <summary>The lines "-- Up" and "-- Down", or "-- !Ups" and "-- !Downs". They are markers only as a pair.</summary>
    [GeneratedRegex(LineStart + @"--[ \t]*(up|!ups)[ \t]*\r?$", ScriptText.MarkerOptions)]
    private static partial Regex ShortUpMarker();

    [GeneratedRegex(LineStart + @"--[ \t]*(down|!downs)[ \t]*\r?$", ScriptText.MarkerOptions)]
    private static partial Regex ShortDownMarker();

    [GeneratedRegex(
        LineStart + @"--[ \t-]*down[ \t]+migration\b((?<sentence>(?<remark>[ \t]+\w))|[^\w\r\n]*(?<remark>\w))?[^\r\n]*",
        ScriptText.MarkerOptions)]
    private static partial Regex DownWords();

    [GeneratedRegex(LineStart + @"--[ \t-]*up[ \t]+migration\b", ScriptText.MarkerOptions)]
    private static partial Regex UpWords();

    [GeneratedRegex(@"\G(BEGIN|START\s+TRANSACTION|COMMIT|SELECT\s+1|SET\s[^;]{1,200})\s*;", ScriptText.MarkerOptions)]
    private static partial Regex Preamble();

    [GeneratedRegex(@"\G(DELETE\b|TRUNCATE\b|(ALTER\s[^;]{1,200}?\s)?DROP\b(" + ObjectName + ")?)", ScriptText.MarkerOptions)]
    private static partial Regex Removal();

    [GeneratedRegex(@"\G(DROP|DELETE\s+FROM|TRUNCATE)\b", ScriptText.MarkerOptions)]
    private static partial Regex RemovalWord();

    [GeneratedRegex(@"\b(CREATE|ADD)" + ObjectName, ScriptText.MarkerOptions)]
    private static partial Regex Creation();

    [GeneratedRegex(@"\G(CREATE(?!\s+OR\b)|INSERT|ALTER\s((?!\sDROP\s)[^;]){1,200}\sADD)\b", ScriptText.MarkerOptions)]
    private static partial Regex Addition();

    [GeneratedRegex(@"\b(DROP|DELETE|TRUNCATE|ALTER|UPDATE|REVOKE|CREATE|INSERT)\s[^;]{1,500};", ScriptText.MarkerOptions)]
    private static partial Regex QuotedStatement();

    [GeneratedRegex("[A-Za-z]")]
    private static partial Regex Letter();

    [GeneratedRegex(@"\b(by hand|none|not|no|n/a|irreversible|impossible|see)\b|migration:\s*manual", ScriptText.MarkerOptions)]
    private static partial Regex Denial();

    /// <summary>"Do not run" and "for rollback only" speak of a section that exists.</summary>
    [GeneratedRegex(@"\b((do|must) not|not (run|executed|applied)|(rollback|reference) only)\b", ScriptText.MarkerOptions)]
    private static partial Regex Restriction();

    [GeneratedRegex(@"\GINSERT\b", ScriptText.MarkerOptions)]
    private static partial Regex Insertion();

    [GeneratedRegex(@"\b(?<!\bON\s+)(DROP|DELETE|TRUNCATE|UPDATE|ALTER)\b", ScriptText.MarkerOptions)]
    private static partial Regex Change();
}
