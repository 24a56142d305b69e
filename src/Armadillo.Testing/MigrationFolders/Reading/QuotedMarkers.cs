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
        var next = 0;
        var scanner = new Scanner(text, quoting);
        foreach (var (start, end) in scanner.ListQuotedRanges())
        {
            for (; next < positions.Count && positions[next] < end; next++)
            {
                if (positions[next] >= start)
                {
                    quoted.Add(positions[next]);
                }
            }
        }

        return scanner.HasUnclosedQuote ? [] : quoted;
    }

    [GeneratedRegex(
        @"(^|(?<=\r))[ \t]*(?<hyphens>--)[ \t-]*"
        + @"(migrate:(up|down)|\+(goose|migrate)[ \t]+(up|down)|//[ \t]*@UNDO|create above|!?(up|down)s?)\b",
        ScriptText.MarkerOptions)]
    private static partial Regex MarkerLine();

    [GeneratedRegex(@"standard_conforming_strings\W+(TO\W+)?(off|false|0)|NO_BACKSLASH_ESCAPES", ScriptText.MarkerOptions)]
    private static partial Regex EscapeSetting();

    [GeneratedRegex(@"`|\\'|#|^\s*DELIMITER\s", ScriptText.MarkerOptions)]
    private static partial Regex BackticksSign();

    [GeneratedRegex(@"\A\\copy\s.*\sfrom\s+stdin\b", ScriptText.MarkerOptions)]
    private static partial Regex CopyCommand();

    [GeneratedRegex(@"^\\\.\r?$", ScriptText.MarkerOptions)]
    private static partial Regex CopyEnd();

    /// <summary>Follows the statements of a script far enough to know where its data and its bodies are.</summary>
    private sealed class Scanner(string text, SqlQuoting quoting)
    {
        private int _position;
        private string _firstWord = "";
        private string _previousWord = "";
        private bool _readsInput;
        private bool _definesRoutine;
        private int _blockDepth;
        private int _bodyStart;

        public bool HasUnclosedQuote { get; private set; }

        /// <summary>Returns the ranges in ascending order.</summary>
        public IEnumerable<(int Start, int End)> ListQuotedRanges()
        {
            while (_position < text.Length)
            {
                if (ReadNext() is { } range)
                {
                    yield return range;
                }
            }

            HasUnclosedQuote |= _blockDepth > 0;
        }

        private (int Start, int End)? ReadNext()
        {
            var start = _position;
            if (text[start] == '\\' && quoting == SqlQuoting.DollarQuotes)
            {
                // A command of psql ends with its line.
                SkipLine();
                return CopyCommand().IsMatch(text.AsSpan(start.._position)) ? ReadCopyData() : null;
            }

            var token = SqlLexer.Read(text, start, quoting);
            _position = token.End;
            HasUnclosedQuote |= token is { IsUnclosed: true, Kind: not SqlTokenKind.Comment };
            switch (token.Kind)
            {
                case SqlTokenKind.String or SqlTokenKind.QuotedName:
                    return _blockDepth == 0 ? (start, token.End) : null;
                case SqlTokenKind.Word when start == 0 || text[start - 1] is not ('.' or '@'):
                    return ReadWord(start);
                case SqlTokenKind.Symbol when text[start] == ';':
                    return EndStatement();
                default:
                    return null;
            }
        }

        private (int Start, int End)? ReadWord(int start)
        {
            // A delimiter such as $$ may follow END without a space.
            var (previous, word) = (_previousWord, text[start.._position].TrimEnd('$').ToUpperInvariant());
            _previousWord = word;
            _firstWord = _firstWord.Length == 0 ? word : _firstWord;
            _readsInput |= (_firstWord, previous, word) is ("COPY", "FROM", "STDIN");
            _definesRoutine |= _firstWord is "CREATE" or "DELIMITER" && word is "FUNCTION" or "PROCEDURE" or "TRIGGER" or "EVENT";
            var beginsBlock = quoting == SqlQuoting.Backticks ? word == "BEGIN" : (previous, word) is ("BEGIN", "ATOMIC");
            if ((beginsBlock && (_definesRoutine || _blockDepth > 0)) || (_blockDepth > 0 && word == "CASE" && previous != "END"))
            {
                _bodyStart = _blockDepth++ == 0 ? start : _bodyStart;
            }
            else if (_blockDepth > 0 && word == "END" && !EndsLoopOrCondition() && --_blockDepth == 0)
            {
                return (_bodyStart, _position);
            }

            return null;
        }

        private bool EndsLoopOrCondition()
        {
            var start = ScriptText.FindCode(text, _position);
            var end = start < text.Length ? SqlLexer.Read(text, start, quoting).End : start;
            return text[start..end].ToUpperInvariant() is "IF" or "LOOP" or "WHILE" or "REPEAT" or "FOR";
        }

        private (int Start, int End)? EndStatement()
        {
            var readsInput = _readsInput && quoting == SqlQuoting.DollarQuotes;
            (_firstWord, _previousWord, _readsInput, _definesRoutine) = ("", "", false, false);
            if (!readsInput)
            {
                return null;
            }

            SkipLine();
            return ReadCopyData();
        }

        /// <summary>Without the line that ends the data, a marker may be what ends it.</summary>
        private (int Start, int End)? ReadCopyData()
        {
            var start = _position;
            var end = CopyEnd().Match(text, start);
            _position = end.Success ? end.Index + end.Length : text.Length;
            return end.Success ? (start, _position) : null;
        }

        private void SkipLine() => _position = text.IndexOf('\n', _position) is >= 0 and var end ? end : text.Length;
    }
}
