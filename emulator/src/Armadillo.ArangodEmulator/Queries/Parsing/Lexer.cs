using System.Globalization;
using System.Text;
using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Parsing;

/// <summary>Splits a query into tokens, by the rules of arangod's tokens.ll.</summary>
internal sealed class Lexer(string query)
{
    private const string Whitespace = " \t\r\n";

    private int _next;
    private int _start;

    private SourcePosition Position => new(query, _start);

    /// <summary>Returns the next token, and the end again and again after the last one.</summary>
    public Token Read()
    {
        SkipWhitespaceAndComments();
        _start = _next;
        if (_next == query.Length)
        {
            return Create(TokenKind.End, "");
        }

        return query[_next] switch
        {
            '"' or '\'' => Create(TokenKind.String, ReadQuoted()),
            '`' or '´' => Create(TokenKind.Name, ReadQuoted()),
            '@' => ReadParameter(),
            '$' or '_' or (>= 'a' and <= 'z') or (>= 'A' and <= 'Z') => ReadWord(),
            >= '0' and <= '9' => ReadNumber(),
            '.' when char.IsAsciiDigit(Peek(1)) => ReadNumber(),
            _ => ReadSymbol(),
        };
    }

    private static bool IsKeyword(string word) => word
        is "AGGREGATE" or "ALL" or "ALL_SHORTEST_PATHS" or "AND" or "ANY" or "ASC" or "COLLECT" or "DESC" or "DISTINCT" or "FALSE"
        or "FILTER" or "FOR" or "GRAPH" or "IN" or "INBOUND" or "INSERT" or "INTO" or "K_PATHS" or "K_SHORTEST_PATHS" or "LET" or "LIKE"
        or "LIMIT" or "NONE" or "NOT" or "NULL" or "OR" or "OUTBOUND" or "REMOVE" or "REPLACE" or "RETURN" or "SHORTEST_PATH" or "SORT"
        or "TRUE" or "UPDATE" or "UPSERT" or "WINDOW" or "WITH";

    private static bool IsNameCharacter(char character) => char.IsAsciiLetterOrDigit(character) || character == '_';

    private Token Create(TokenKind kind, string text) => new(kind, text, Position);

    private QueryError Unexpected(string what) => QueryError.Syntax($"syntax error, unexpected {what}", Position);

    private char Peek(int distance = 0) => _next + distance < query.Length ? query[_next + distance] : '\0';

    private void SkipWhile(Func<char, bool> belongs)
    {
        while (_next < query.Length && belongs(query[_next]))
        {
            _next++;
        }
    }

    private void SkipWhitespaceAndComments()
    {
        while (true)
        {
            SkipWhile(Whitespace.Contains);
            _start = _next;
            if (Peek() == '/' && Peek(1) == '/')
            {
                SkipWhile(static character => character != '\n');
            }
            else if (Peek() == '/' && Peek(1) == '*')
            {
                var end = query.IndexOf("*/", _next + 2, StringComparison.Ordinal);
                _next = end >= 0 ? end + 2 : throw Unexpected("unterminated multi-line comment");
            }
            else
            {
                return;
            }
        }
    }

    private Token ReadWord()
    {
        if (Peek() == '$')
        {
            _next++;
        }
        else
        {
            SkipWhile(static character => character == '_');
        }

        if (!char.IsAsciiLetter(Peek()))
        {
            throw Unexpected("invalid token");
        }

        SkipWhile(IsNameCharacter);
        var word = query[_start.._next];
        var capitals = word.ToUpperInvariant();
        if (capitals == "AT" && query.AsSpan(_next).TrimStart(Whitespace) is var rest
            && rest.StartsWith("LEAST", StringComparison.OrdinalIgnoreCase))
        {
            _next = query.Length - rest.Length + "LEAST".Length;
            return Create(TokenKind.Symbol, "AT LEAST");
        }

        return IsKeyword(capitals) ? Create(TokenKind.Symbol, capitals) : Create(TokenKind.Name, word);
    }

    private Token ReadParameter()
    {
        _next += Peek(1) == '@' ? 2 : 1;
        SkipWhile(static character => character == '_');
        if (!char.IsAsciiLetterOrDigit(Peek()))
        {
            throw Unexpected("invalid token");
        }

        SkipWhile(IsNameCharacter);
        return Create(TokenKind.Parameter, query[(_start + 1).._next]);
    }

    private Token ReadNumber()
    {
        if (Peek() == '0' && Peek(1) is 'x' or 'X' && char.IsAsciiHexDigit(Peek(2)))
        {
            return ReadPrefixed(char.IsAsciiHexDigit, NumberStyles.AllowHexSpecifier);
        }

        if (Peek() == '0' && Peek(1) is 'b' or 'B' && Peek(2) is '0' or '1')
        {
            return ReadPrefixed(static digit => digit is '0' or '1', NumberStyles.AllowBinarySpecifier);
        }

        // A number that starts with 0 ends there, which makes 01 a syntax error.
        if (Peek() == '0')
        {
            _next++;
        }
        else
        {
            SkipWhile(char.IsAsciiDigit);
        }

        if (Peek() == '.' && char.IsAsciiDigit(Peek(1)))
        {
            _next++;
            SkipWhile(char.IsAsciiDigit);
        }

        var marker = Peek(1) is '+' or '-' ? 2 : 1;
        if (Peek() is 'e' or 'E' && char.IsAsciiDigit(Peek(marker)))
        {
            _next += marker;
            SkipWhile(char.IsAsciiDigit);
        }

        var text = query[_start.._next];
        var isInteger = ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var integer);
        var value = isInteger ? AqlValue.FromInteger(integer) : double.Parse(text, CultureInfo.InvariantCulture);
        return Create(TokenKind.Number, text) with { Number = value };
    }

    private Token ReadPrefixed(Func<char, bool> isDigit, NumberStyles style)
    {
        _next += 2;
        SkipWhile(isDigit);
        if (!uint.TryParse(query.AsSpan((_start + 2).._next), style, CultureInfo.InvariantCulture, out var value))
        {
            throw QueryError.Syntax("binary or hexadecimal number literal value too large", Position);
        }

        return Create(TokenKind.Number, query[_start.._next]) with { Number = (long)value };
    }

    private Token ReadSymbol()
    {
        var text = query.Substring(_next, Math.Min(2, query.Length - _next));
        if (text is not ("==" or "!=" or "<=" or ">=" or "=~" or "!~" or "&&" or "||" or ".." or "::"))
        {
            text = "=<>!+-*/%?:,.()[]{}".Contains(text[0], StringComparison.Ordinal) ? text[..1] : throw Unexpected("invalid token");
        }

        _next += text.Length;
        return Create(TokenKind.Symbol, text switch { "&&" => "AND", "||" => "OR", "!" => "NOT", _ => text });
    }

    private string ReadQuoted()
    {
        var quote = query[_next++];
        var text = new StringBuilder();
        while (_next < query.Length)
        {
            var character = query[_next++];
            if (character == quote)
            {
                return text.ToString();
            }

            text.Append(character == '\\' && _next < query.Length ? ReadEscape() : character.ToString());
        }

        throw Unexpected(quote is '"' or '\'' ? "unterminated string literal" : "unterminated identifier");
    }

    private string ReadEscape()
    {
        var character = query[_next++];
        return character switch
        {
            'b' => "\b",
            'f' => "\f",
            'n' => "\n",
            'r' => "\r",
            't' => "\t",
            'u' => ReadUnicodeEscape(),
            _ => character.ToString(),
        };
    }

    private string ReadUnicodeEscape()
    {
        var first = ReadCodeUnit();
        if (!char.IsSurrogate(first))
        {
            return first.ToString();
        }

        if (Peek() != '\\' || Peek(1) != 'u')
        {
            throw MalformedEscape();
        }

        _next += 2;
        var second = ReadCodeUnit();
        return char.IsSurrogatePair(first, second) ? $"{first}{second}" : throw MalformedEscape();
    }

    private char ReadCodeUnit()
    {
        const int Digits = 4;
        if (_next + Digits > query.Length
            || !ushort.TryParse(query.AsSpan(_next, Digits), NumberStyles.AllowHexSpecifier, null, out var unit))
        {
            throw MalformedEscape();
        }

        _next += Digits;
        return (char)unit;
    }

    // arangod does not reject it, but makes bytes of it that need not be valid UTF-8.
    private QueryError MalformedEscape() => QueryError.Refusal(@"a malformed \u escape in a string", Position);
}
