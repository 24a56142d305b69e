using System.Collections.Frozen;
using System.Globalization;
using System.Text;

namespace Armadillo.Testing.ArangoDb.Wire;

internal enum AqlTokenKind
{
    /// <summary>An operator, a bracket or a separator. The end of the text is an empty one.</summary>
    Symbol,

    /// <summary>A reserved word, in upper case.</summary>
    Keyword,

    Name,
    String,

    /// <summary>A number, <c>true</c>, <c>false</c> or <c>null</c>.</summary>
    Scalar,

    /// <summary>A bind parameter, by its name in <c>bindVars</c>. That of a collection begins with <c>@</c>.</summary>
    Parameter,
}

/// <param name="Kind">What it is.</param>
/// <param name="Text">Its text, without quotes and escapes.</param>
internal readonly record struct AqlToken(AqlTokenKind Kind, string Text)
{
    public static AqlToken End { get; } = new(AqlTokenKind.Symbol, "");

    public bool IsName => Kind == AqlTokenKind.Name;

    public bool IsValue => Kind is AqlTokenKind.String or AqlTokenKind.Scalar;

    /// <summary>Returns whether it is one of some symbols or keywords.</summary>
    public bool Is(params ReadOnlySpan<string> texts) => Kind is AqlTokenKind.Symbol or AqlTokenKind.Keyword && texts.Contains(Text);

    /// <summary>Returns whether it is one of some names, such as those of functions, in any letter case.</summary>
    public bool IsNamed(params ReadOnlySpan<string> names) => IsName && names.Contains(Text, StringComparer.OrdinalIgnoreCase);
}

/// <summary>Splits AQL, or JSON, into tokens without comments. See https://docs.arangodb.com/stable/aql/fundamentals/syntax/.</summary>
internal static class AqlLexer
{
    private static readonly string[] _longSymbols = ["==", "!=", "<=", ">=", "=~", "!~", "&&", "||", "..", "::"];

    private static readonly FrozenSet<string> _keywords = """
        AGGREGATE ALL ALL_SHORTEST_PATHS AND ANY ASC COLLECT DESC DISTINCT FILTER FOR GRAPH IN INBOUND INSERT INTO K_PATHS K_SHORTEST_PATHS
        LET LIKE LIMIT NONE NOT OR OUTBOUND REMOVE REPLACE RETURN SHORTEST_PATH SORT UPDATE UPSERT WINDOW WITH
        """.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).ToFrozenSet(StringComparer.OrdinalIgnoreCase);

    public static List<AqlToken> Read(string text)
    {
        var tokens = new List<AqlToken>();
        for (var position = SkipBlanks(text, 0); position < text.Length; position = SkipBlanks(text, position))
        {
            tokens.Add(ReadToken(text, ref position, tokens.Count > 0 ? tokens[^1] : AqlToken.End));
        }

        return tokens;
    }

    private static int SkipBlanks(string text, int position)
    {
        while (position < text.Length)
        {
            var rest = text.AsSpan(position);
            var length = rest switch
            {
                ['/', '/', ..] => rest.IndexOfAny('\n', '\r') is >= 0 and var end ? end : rest.Length,
                ['/', '*', .. var comment] => comment.IndexOf("*/") is >= 0 and var end ? end + "/**/".Length : rest.Length,
                _ => char.IsWhiteSpace(rest[0]) ? 1 : 0,
            };
            if (length == 0)
            {
                break;
            }

            position += length;
        }

        return position;
    }

    private static AqlToken ReadToken(string text, ref int position, AqlToken previous)
    {
        var rest = text.AsSpan(position);
        var followsOperand = previous.Kind is not (AqlTokenKind.Symbol or AqlTokenKind.Keyword) || previous.Is(")", "]", "}");
        switch (rest)
        {
            case ['"' or '\'', ..]:
                return new AqlToken(AqlTokenKind.String, ReadQuoted(text, ref position));
            case ['`' or '´', ..]:
                return new AqlToken(AqlTokenKind.Name, ReadQuoted(text, ref position));
            case [>= '0' and <= '9', ..]:
            case ['-', >= '0' and <= '9', ..] when !followsOperand:
                return new AqlToken(AqlTokenKind.Scalar, ReadNumber(text, ref position));
            case ['@', ..]:
                return new AqlToken(AqlTokenKind.Parameter, ReadWord(text, ref position, prefixLength: rest is [_, '@', ..] ? 2 : 1)[1..]);
            case ['_' or '$' or (>= 'a' and <= 'z') or (>= 'A' and <= 'Z'), ..]:
                return Classify(ReadWord(text, ref position, prefixLength: 1));
            default:
                var symbol = rest.Length > 1 && _longSymbols.Contains(rest[..2].ToString()) ? rest[..2] : rest[..1];
                position += symbol.Length;
                return symbol switch
                {
                    "&&" => new AqlToken(AqlTokenKind.Keyword, "AND"),
                    "||" => new AqlToken(AqlTokenKind.Keyword, "OR"),
                    _ => new AqlToken(AqlTokenKind.Symbol, symbol.ToString()),
                };
        }
    }

    private static AqlToken Classify(string word)
    {
        if (word.ToUpperInvariant() is "TRUE" or "FALSE" or "NULL")
        {
            return new AqlToken(AqlTokenKind.Scalar, word.ToLowerInvariant());
        }

        return _keywords.TryGetValue(word, out var keyword) ? new(AqlTokenKind.Keyword, keyword) : new(AqlTokenKind.Name, word);
    }

    private static string ReadWord(string text, ref int position, int prefixLength)
    {
        var start = position;
        position += prefixLength;
        while (position < text.Length && (char.IsAsciiLetterOrDigit(text[position]) || text[position] == '_'))
        {
            position++;
        }

        return text[start..position];
    }

    /// <summary>A letter ends a number, so that no keyword can hide in one.</summary>
    private static string ReadNumber(string text, ref int position)
    {
        var start = position++;
        while (text.AsSpan(position) is [>= '0' and <= '9', ..] or ['.' or 'e' or 'E', >= '0' and <= '9', ..]
            or ['e' or 'E', '+' or '-', ..])
        {
            position += char.IsAsciiDigit(text[position]) ? 1 : 2;
        }

        var number = text[start..position];
        var hasTrailingZeros = number.Contains('.', StringComparison.Ordinal) && !number.Contains('e', StringComparison.OrdinalIgnoreCase);
        return hasTrailingZeros ? number.TrimEnd('0').TrimEnd('.') : number;
    }

    private static string ReadQuoted(string text, ref int position)
    {
        var quote = text[position++];
        var content = new StringBuilder();
        while (position < text.Length && text[position++] is var character && character != quote)
        {
            content.Append(character == '\\' && position < text.Length ? ReadEscape(text, ref position) : character);
        }

        return content.ToString();
    }

    private static char ReadEscape(string text, ref int position)
    {
        const int DigitCount = 4;
        var letter = text[position++];
        if (letter == 'u' && position + DigitCount <= text.Length
            && ushort.TryParse(text.AsSpan(position, DigitCount), NumberStyles.AllowHexSpecifier, provider: null, out var code))
        {
            position += DigitCount;
            return (char)code;
        }

        return letter switch
        {
            'b' => '\b',
            'f' => '\f',
            'n' => '\n',
            'r' => '\r',
            't' => '\t',
            _ => letter,
        };
    }
}
