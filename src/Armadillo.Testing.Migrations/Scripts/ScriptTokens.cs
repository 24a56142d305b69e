using System.Buffers;
using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.MigrationFolders.Scripts;

/// <summary>Reads SQL by the rules of <c>SqlLexer</c>, but from a stream, so that a token may be larger than the memory.</summary>
/// <param name="cursor">The script.</param>
/// <param name="dialect">How the script quotes.</param>
/// <param name="placeholder">Matches at the start of a placeholder, which begins with a dollar sign or a brace; null for none.</param>
internal sealed class ScriptTokens(ScriptCursor cursor, SqlDialect dialect, Regex? placeholder)
{
    private static readonly SearchValues<byte> _stops = SearchValues.Create("\0\n\\'\"`${/*"u8);
    private static readonly SearchValues<byte> _digits = SearchValues.Create("0123456789"u8);
    private static readonly SearchValues<byte> _hexDigits = SearchValues.Create("0123456789abcdefABCDEF"u8);
    private static readonly SearchValues<byte> _tagEnds = AllExcept(IsLetterOrDigit);
    private static readonly SearchValues<byte> _wordEnds = AllExcept(value => IsLetterOrDigit(value) || value == '$');
    private static readonly string[] _valueWords = ["NULL", "TRUE", "FALSE", "_binary"];
    private static readonly string[] _relativeTimes = ["'now'", "'today'", "'yesterday'", "'tomorrow'"];

    private readonly bool _hasBackticks = dialect.Quoting == SqlQuoting.Backticks;
    private readonly byte[] _text = new byte[ScriptCursor.Lookahead];
    private int _textLength;

    /// <summary>The beginning of the last token.</summary>
    public ReadOnlySpan<byte> Text => _text.AsSpan(0, _textLength);

    /// <summary>Whether the last token has content that a rule must see, such as a placeholder.</summary>
    public bool IsSignificant { get; private set; }

    public bool Is(string word) => _textLength == word.Length && Ascii.EqualsIgnoreCase(Text, word);

    public bool Is(char symbol) => _textLength == 1 && _text[0] == symbol;

    public ScriptToken Read()
    {
        IsSignificant = false;
        var rest = cursor.Peek();
        if (rest.IsEmpty)
        {
            return ScriptToken.End;
        }

        // These are most of the tokens of a dump.
        if ((char)rest[0] is ',' or '(' or ')' or '.' or ' ')
        {
            (_text[0], _textLength) = (rest[0], 1);
            cursor.Skip(1);
            return Is(' ') ? ScriptToken.Space : ScriptToken.Code;
        }

        var start = cursor.Position.Offset;
        rest = rest[..Math.Min(rest.Length, _text.Length)];
        rest.CopyTo(_text);
        var token = (_hasBackticks ? ReadWithBackticks(rest) : ReadWithDollarQuotes(rest)) ?? ReadUnquoted(rest);
        _textLength = (int)Math.Min(cursor.Position.Offset - start, _text.Length);

        // PostgreSQL reads these as the current time, which decides whether the result can be cached.
        return token == ScriptToken.Value && IsAny(Text.TrimStart("EeNn"u8), _relativeTimes) ? ScriptToken.Code : token;
    }

    /// <summary>Stops before the next line feed.</summary>
    public void ReadLine()
    {
        IsSignificant = false;
        while (cursor.SkipTo(_stops) is [not (byte)'\n', ..] rest)
        {
            SkipByte(rest);
        }
    }

    private static bool IsLetterOrDigit(byte value) => char.IsAsciiLetterOrDigit((char)value) || value is (byte)'_' or > 0x7F;

    private static SearchValues<byte> AllExcept(Func<byte, bool> isExcluded) =>
        SearchValues.Create([.. Enumerable.Range(0, 256).Select(value => (byte)value).Where(value => !isExcluded(value))]);

    private static bool IsAny(ReadOnlySpan<byte> text, string[] words)
    {
        foreach (var word in words)
        {
            if (text.Length == word.Length && Ascii.EqualsIgnoreCase(text, word))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Every marker has words, unlike a rule in Markdown or the line above a signature.</summary>
    private static bool MayBeMarker(ReadOnlySpan<byte> line) =>
        line.StartsWith("--"u8) && line.TrimStart("- \t\r"u8) is not [(byte)'\n', ..];

    /// <summary>The sign, the decimal point and what follows them are further tokens.</summary>
    private static bool IsNumber(ReadOnlySpan<byte> word)
    {
        if (word.StartsWith("0x"u8))
        {
            return !word[2..].ContainsAnyExcept(_hexDigits);
        }

        var letter = word.IndexOfAnyExcept(_digits);
        return letter < 0 || (letter > 0 && word[letter] == 'e' && !word[(letter + 1)..].ContainsAnyExcept(_digits));
    }

    private ScriptToken? ReadWithBackticks(ReadOnlySpan<byte> rest) => (char)rest[0] switch
    {
        '#' => ReadLineAs(ScriptToken.Comment),
        '-' when rest is [_, (byte)'-', <= (byte)' ', ..] => ReadLineAs(ScriptToken.Comment),
        '/' when rest.StartsWith("/*"u8) && !rest.StartsWith("/*!"u8) && !rest.StartsWith("/*M!"u8) => ReadComment(),
        '\'' => ReadQuoted(ScriptToken.Value, 1, "'"u8, hasEscapes: true),

        // With ANSI_QUOTES, this is a name.
        '"' => ReadQuoted(ScriptToken.Code, 1, "\""u8, hasEscapes: true),
        '`' => ReadQuoted(ScriptToken.Code, 1, "`"u8, hasEscapes: false),
        _ => null,
    };

    private ScriptToken? ReadWithDollarQuotes(ReadOnlySpan<byte> rest) => (char)rest[0] switch
    {
        '\\' => ReadLineAs(ScriptToken.Command),
        '-' when rest.StartsWith("--"u8) => ReadLineAs(ScriptToken.Comment),
        '/' when rest.StartsWith("/*"u8) => ReadComment(),
        '\'' => ReadQuoted(ScriptToken.Value, 1, "'"u8, hasEscapes: false),
        'E' or 'e' when rest is [_, (byte)'\'', ..] => ReadQuoted(ScriptToken.Value, 2, "'"u8, hasEscapes: true),
        '"' => ReadQuoted(ScriptToken.Code, 1, "\""u8, hasEscapes: false),
        '$' => ReadDollarQuote(rest),
        _ => null,
    };

    private ScriptToken ReadUnquoted(ReadOnlySpan<byte> rest)
    {
        var first = rest[0];
        if (!IsLetterOrDigit(first))
        {
            SkipByte(rest);
            return first <= ' ' ? ScriptToken.Space : ScriptToken.Code;
        }

        var length = rest.IndexOfAny(_wordEnds);
        var word = length < 0 ? rest : rest[..length];
        var isValue = IsNumber(word) || IsAny(word, _valueWords);
        IsSignificant = placeholder is not null && word.Contains((byte)'$');
        cursor.SkipTo(_wordEnds);
        return isValue ? ScriptToken.Value : ScriptToken.Code;
    }

    private ScriptToken ReadLineAs(ScriptToken token)
    {
        ReadLine();
        return token;
    }

    private ScriptToken ReadComment()
    {
        cursor.Skip(2);
        var depth = 1;
        while (depth > 0 && cursor.SkipTo(_stops) is { IsEmpty: false } rest)
        {
            var isEnd = rest.StartsWith("*/"u8);
            if (isEnd || (!_hasBackticks && rest.StartsWith("/*"u8)))
            {
                depth += isEnd ? -1 : 1;
                cursor.Skip(1);
            }

            cursor.Skip(1);
        }

        return ScriptToken.Comment;
    }

    private ScriptToken? ReadDollarQuote(ReadOnlySpan<byte> rest)
    {
        var length = rest[1..].IndexOfAny(_tagEnds) + 2;
        if (length > 2 && _digits.Contains(rest[1]))
        {
            // A parameter ends before a dollar sign, unlike a word.
            IsSignificant = IsPlaceholder(rest);
            cursor.Skip(length - 1);
            return ScriptToken.Code;
        }

        if (length < 2 || rest[length - 1] != '$')
        {
            return null;
        }

        // A variable of DbUp looks like such a quote.
        IsSignificant = IsPlaceholder(rest) || IsPlaceholder(rest[(length - 1)..]);
        return ReadQuoted(ScriptToken.Value, length, _text.AsSpan(0, length), hasEscapes: false);
    }

    private ScriptToken ReadQuoted(ScriptToken token, int openingLength, ReadOnlySpan<byte> closing, bool hasEscapes)
    {
        cursor.Skip(openingLength);
        while (cursor.SkipTo(_stops) is { IsEmpty: false } rest)
        {
            var isClosing = rest.StartsWith(closing);
            var isDoubled = isClosing && closing.Length == 1 && rest[1..].StartsWith(closing);
            if (isDoubled || (hasEscapes && rest is [(byte)'\\', _, ..]))
            {
                cursor.Skip(1);
                SkipByte(rest[1..]);
            }
            else if (isClosing)
            {
                cursor.Skip(closing.Length);
                return token;
            }
            else
            {
                SkipByte(rest);
            }
        }

        // What follows an unclosed quote may be code.
        IsSignificant = true;
        return token;
    }

    /// <summary>psql cannot read a zero byte, and the marker of a migration tool may begin any line.</summary>
    private void SkipByte(ReadOnlySpan<byte> rest)
    {
        IsSignificant |= (char)rest[0] switch
        {
            '\0' => !_hasBackticks,
            '\n' => MayBeMarker(rest[1..]),
            '$' or '{' => IsPlaceholder(rest),
            _ => false,
        };
        cursor.Skip(1);
    }

    private bool IsPlaceholder(ReadOnlySpan<byte> rest)
    {
        if (placeholder is null)
        {
            return false;
        }

        Span<char> text = stackalloc char[Math.Min(rest.Length, ScriptCursor.Lookahead)];
        Encoding.Latin1.GetChars(rest[..text.Length], text);
        return placeholder.IsMatch(text);
    }
}

internal enum ScriptToken
{
    End,
    Space,
    Comment,

    /// <summary>A command of psql, up to the end of its line.</summary>
    Command,

    /// <summary>A string, a number, <c>NULL</c> or a Boolean.</summary>
    Value,

    /// <summary>A keyword, a name or a symbol.</summary>
    Code,
}
