using System.Text.RegularExpressions;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.MigrationFolders.Reading;

/// <summary>A string, the body of a routine, or the data of <c>COPY</c>.</summary>
/// <param name="Start">Its position.</param>
/// <param name="End">The position after it.</param>
/// <param name="HasDistinctEnds">Whether no apostrophe or word elsewhere can be mistaken for one of its ends.</param>
internal readonly record struct QuotedRange(int Start, int End, bool HasDistinctEnds);

/// <summary>Follows the statements of a script far enough to know where its strings, its bodies and its data are.</summary>
internal sealed partial class QuotedRanges(string text, SqlQuoting quoting)
{
    private int _position;
    private string _firstWord = "";
    private string _previousWord = "";
    private bool _readsInput;
    private bool _hasParenthesis;
    private bool _definesRoutine;
    private int _blockDepth;
    private int _bodyStart;

    /// <summary>Whether something shows that the server reads the quotes differently. It is final after the last range.</summary>
    public bool IsInDoubt { get; private set; }

    /// <summary>Returns the ranges in ascending order.</summary>
    public IEnumerable<QuotedRange> List()
    {
        while (_position < text.Length)
        {
            if (ReadNext() is { } range)
            {
                yield return range;
            }
        }

        IsInDoubt |= _blockDepth > 0;
    }

    [GeneratedRegex(@"\A\\copy\s.*\sfrom\s+stdin\b", ScriptText.MarkerOptions)]
    private static partial Regex CopyCommand();

    [GeneratedRegex(@"^\\\.\r?$", ScriptText.MarkerOptions)]
    private static partial Regex CopyEnd();

    /// <summary>MariaDB's loop ends with END FOR, but a CASE may stand before FOR UPDATE.</summary>
    [GeneratedRegex(@"\G\s+(IF|LOOP|WHILE|REPEAT|FOR(?!\s+(UPDATE|SHARE|NO|KEY)\b))\b", ScriptText.MarkerOptions)]
    private static partial Regex LoopOrCondition();

    /// <summary>PostgreSQL joins a string to the one on the line before, with the rules of that one.</summary>
    [GeneratedRegex(@"\G[ \t]*\r?\n\s*'", ScriptText.MarkerOptions)]
    private static partial Regex Continuation();

    private QuotedRange? ReadNext()
    {
        var start = _position;
        if (text[start] == '\\' && quoting == SqlQuoting.DollarQuotes)
        {
            // A command of psql ends with its line.
            SkipLine();
            return CopyCommand().IsMatch(text.AsSpan(start.._position)) ? ReadCopyData() : null;
        }

        if (_firstWord.Length == 0 && quoting == SqlQuoting.Backticks && text.AsSpan(start).StartsWith("--"))
        {
            // Between statements, MySQL's client needs no space after the hyphens.
            SkipLine();
            return null;
        }

        var token = SqlLexer.Read(text, start, quoting);
        _position = token.End;
        _hasParenthesis |= text[start] == '(';
        return token.Kind switch
        {
            SqlTokenKind.String or SqlTokenKind.QuotedName => ReadQuoted(start, token),
            SqlTokenKind.Word when start == 0 || text[start - 1] is not ('.' or '@') => ReadWord(start),
            SqlTokenKind.Symbol when text[start] == ';' => EndStatement(),
            _ => null,
        };
    }

    private QuotedRange? ReadQuoted(int start, SqlToken token)
    {
        // The apostrophe of "don't" ends such a string if another one was mistaken for its beginning.
        var hasDollars = text[start] == '$';
        var endsWithinWord = !hasDollars && token.End < text.Length && char.IsAsciiLetter(text[token.End])
            && text.AsSpan(start..token.End).Contains('\n');
        IsInDoubt |= token.IsUnclosed || endsWithinWord || (text[start] is 'E' or 'e' && Continuation().IsMatch(text, token.End));
        return _blockDepth == 0 ? new QuotedRange(start, token.End, HasDistinctEnds: hasDollars) : null;
    }

    private QuotedRange? ReadWord(int start)
    {
        // A delimiter such as $$ may follow END without a space.
        var (previous, word) = (_previousWord, text[start.._position].TrimEnd('$').ToUpperInvariant());
        _previousWord = word;
        _firstWord = _firstWord.Length == 0 ? word : _firstWord;
        _readsInput |= (_firstWord, previous, word) is ("COPY", "FROM", "STDIN");
        _definesRoutine |= _firstWord is "CREATE" or "DELIMITER" && word is "FUNCTION" or "PROCEDURE" or "TRIGGER" or "EVENT"
            && previous is not ("TABLE" or "VIEW" or "EXISTS" or "INDEX" or "ON" or "INTO" or "FROM") && !_hasParenthesis;
        var beginsBlock = quoting == SqlQuoting.Backticks ? word == "BEGIN" : (previous, word) is ("BEGIN", "ATOMIC");
        if ((beginsBlock && (_definesRoutine || _blockDepth > 0)) || (_blockDepth > 0 && word == "CASE" && previous != "END"))
        {
            _bodyStart = _blockDepth++ == 0 ? start : _bodyStart;
        }
        else if (_blockDepth > 0 && word == "END" && previous != "AS" && !LoopOrCondition().IsMatch(text, _position) && --_blockDepth == 0)
        {
            _hasParenthesis = false;
            return new QuotedRange(_bodyStart, _position, HasDistinctEnds: false);
        }

        return null;
    }

    private QuotedRange? EndStatement()
    {
        var readsInput = _readsInput && quoting == SqlQuoting.DollarQuotes;
        (_firstWord, _previousWord, _readsInput, _hasParenthesis, _definesRoutine) = ("", "", false, false, false);
        if (!readsInput)
        {
            return null;
        }

        SkipLine();
        return ReadCopyData();
    }

    /// <summary>Without the line that ends the data, a marker may be what ends it.</summary>
    private QuotedRange? ReadCopyData()
    {
        var start = _position;
        var end = CopyEnd().Match(text, start);
        _position = end.Success ? end.Index + end.Length : text.Length;
        return end.Success ? new QuotedRange(start, _position, HasDistinctEnds: true) : null;
    }

    private void SkipLine() => _position = text.IndexOf('\n', _position) is >= 0 and var end ? end : text.Length;
}
