using System.Text;
using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Functions;

/// <summary>Joins, cuts and searches strings. Lengths count code points, but as in the source, searches count UTF-16 code units.</summary>
internal static class StringFunctions
{
    private const string Whitespace = "\r\n\t ";
    private const int MaxRepeatedBytes = 16 * 1024 * 1024;

    public static AqlFunction? Find(string name) => name switch
    {
        "CONCAT" => new(1, AqlFunction.Many, static call => Join("", call.Spread(0))),
        "CONCAT_SEPARATOR" => new(2, AqlFunction.Many, static call => Join(call[0].ToText(), call.Spread(1))),
        "CHAR_LENGTH" => AqlFunction.Unary(static value => value.ToText().EnumerateRunes().Count()),
        "UPPER" => new(1, 1, static call => call.Context.Order.Collation.ChangeCase(call[0].ToText(), toUpper: true)),
        "LOWER" => new(1, 1, static call => call.Context.Order.Collation.ChangeCase(call[0].ToText(), toUpper: false)),
        "LEFT" => new(2, 2, static call => string.Concat(Characters(call[0]).Take(call[1].ToPosition()))),
        "RIGHT" => new(2, 2, static call => string.Concat(Characters(call[0]).TakeLast(call[1].ToPosition()))),
        "SUBSTRING" => new(2, 3, Substring),
        "SUBSTRING_BYTES" => new(2, 5, SubstringBytes),
        "TRIM" => new(1, 2, Trim),
        "LTRIM" => new(1, 2, static call => Trim(call[0], call.Count == 2 ? call[1].ToText() : Whitespace, start: true, end: false)),
        "RTRIM" => new(1, 2, static call => Trim(call[0], call.Count == 2 ? call[1].ToText() : Whitespace, start: false, end: true)),
        "CONTAINS" => new(2, 3, Contains),
        "FIND_FIRST" => new(2, 4, static call => FindText(call, findsLast: false)),
        "FIND_LAST" => new(2, 4, static call => FindText(call, findsLast: true)),
        "STARTS_WITH" => new(2, 4, StartsWith),
        "REPEAT" => new(2, 3, Repeat),
        "LEVENSHTEIN_DISTANCE" => new(2, 2, LevenshteinDistance),
        "SOUNDEX" => AqlFunction.Unary(Soundex),
        _ => null,
    };

    private static Rune[] Characters(AqlValue value) => [.. value.ToText().EnumerateRunes()];

    private static AqlValue Join(string separator, IEnumerable<AqlValue> values)
    {
        var parts = values.Where(static value => !value.IsNull).Select(Conversions.ToText).ToList();
        if (parts.Sum(part => (long)part.Length + separator.Length) > AqlValue.MaxSize)
        {
            throw QueryError.TooMuchMemory();
        }

        return string.Join(separator, parts);
    }

    private static AqlValue Substring(Call call)
    {
        var characters = Characters(call[0]);
        var offset = call[1].ToPosition();
        var length = call.Count == 3 ? call[2].ToPosition() : characters.Length;
        return string.Concat(characters.Skip(offset < 0 ? characters.Length + offset : offset).Take(length));
    }

    private static AqlValue SubstringBytes(Call call)
    {
        if (call[0].AsString is not { } text)
        {
            return call.Warn(10, "bad parameter");
        }

        var bytes = Encoding.UTF8.GetBytes(text);
        var offset = call[1].ToPosition();
        var start = Math.Clamp(offset < 0 ? bytes.Length + offset : offset, 0, bytes.Length);
        var end = call.Count > 2 ? Math.Clamp(start + call[2].ToPosition(), start, bytes.Length) : bytes.Length;
        if (IsInsideCharacter(start) || IsInsideCharacter(end))
        {
            return call.Warn(10, "bad parameter");
        }

        var before = Encoding.UTF8.GetString(bytes, 0, start).EnumerateRunes().TakeLast(call[3].ToPosition());
        var after = Encoding.UTF8.GetString(bytes.AsSpan(end)).EnumerateRunes().Take(call[call.Count == 5 ? 4 : 3].ToPosition());
        return string.Concat(before) + Encoding.UTF8.GetString(bytes, start, end - start) + string.Concat(after);

        bool IsInsideCharacter(int index) => index < bytes.Length && (bytes[index] & 0xC0) == 0x80;
    }

    private static AqlValue Trim(Call call)
    {
        const int OnlyStart = 1;
        const int OnlyEnd = 2;
        var sides = call[1].IsNumber ? call[1].ToInteger() : 0;
        return Trim(call[0], call[1].AsString ?? Whitespace, start: sides != OnlyEnd, end: sides != OnlyStart);
    }

    private static AqlValue Trim(AqlValue value, string removed, bool start, bool end)
    {
        ReadOnlySpan<Rune> characters = Characters(value);
        ReadOnlySpan<Rune> unwanted = Characters(removed);
        if (start)
        {
            characters = characters.TrimStart(unwanted);
        }

        if (end)
        {
            characters = characters.TrimEnd(unwanted);
        }

        return string.Concat(characters.ToArray());
    }

    private static AqlValue Contains(Call call)
    {
        // As in the source, an empty text is never found.
        var search = call[1].ToText();
        var index = search.Length == 0 ? -1 : call[0].ToText().IndexOf(search, StringComparison.Ordinal);
        return call[2].IsTrue ? index : (AqlValue)(index >= 0);
    }

    private static AqlValue FindText(Call call, bool findsLast)
    {
        var text = call[0].ToText();
        var search = call[1].ToText();
        var start = call[2].ToPosition();
        var end = call[3].IsNull ? text.Length : call[3].ToPosition() + 1;
        if (start < 0 || (!call[3].IsNull && end <= start))
        {
            return -1;
        }

        if (search.Length == 0)
        {
            return findsLast ? end : start;
        }

        var range = text.AsSpan(Math.Min(start, text.Length)..Math.Min(end, text.Length));
        var index = findsLast ? range.LastIndexOf(search) : range.IndexOf(search);
        return index < 0 ? -1 : start + index;
    }

    private static AqlValue StartsWith(Call call)
    {
        var prefixes = call[1].AsArray ?? new AqlArray([call[1]]);
        var hasCount = call[1].AsArray is not null && call.Count > 2;
        if (call[0].AsString is not { } text || prefixes.Any(static prefix => prefix.AsString is null))
        {
            return call.InvalidArgument();
        }

        if (hasCount && (!call[2].IsNumber || call[2].Number < 0))
        {
            return call.InvalidArgument();
        }

        var matches = prefixes.Count(prefix => text.StartsWith(prefix.AsString!, StringComparison.Ordinal));
        return matches >= (hasCount ? call[2].ToInteger() : 1);
    }

    private static AqlValue Repeat(Call call)
    {
        var text = call[0].ToText();
        var separator = call[2].ToText();
        var count = call[1].ToPosition();
        if (count < 0)
        {
            return call.InvalidArgument();
        }

        var bytes = ((long)Encoding.UTF8.GetByteCount(text) * count) + (Encoding.UTF8.GetByteCount(separator) * (count - 1L));
        if (bytes > MaxRepeatedBytes)
        {
            return call.Warn(32, "Output string of AQL REPEAT function was limited to 16MB.");
        }

        return bytes <= 0 ? "" : string.Join(separator, Enumerable.Repeat(text, count));
    }

    /// <summary>Counts insertions, deletions, substitutions, and transpositions of neighbours.</summary>
    private static AqlValue LevenshteinDistance(Call call)
    {
        var left = Characters(call[0]);
        var right = Characters(call[1]);
        var older = new int[right.Length + 1];
        var previous = Enumerable.Range(0, right.Length + 1).ToArray();
        var current = new int[right.Length + 1];
        for (var i = 0; i < left.Length; i++)
        {
            call.Context.Step();
            current[0] = i + 1;
            for (var j = 0; j < right.Length; j++)
            {
                var substitution = previous[j] + (left[i] == right[j] ? 0 : 1);
                current[j + 1] = Math.Min(substitution, Math.Min(current[j], previous[j + 1]) + 1);
                if (i > 0 && j > 0 && left[i] == right[j - 1] && left[i - 1] == right[j])
                {
                    current[j + 1] = Math.Min(current[j + 1], older[j - 1] + 1);
                }
            }

            (older, previous, current) = (previous, current, older);
        }

        return previous[^1];
    }

    private static AqlValue Soundex(AqlValue value)
    {
        const string CodesOfAlphabet = "01230120022455012623010202";
        var result = new StringBuilder();
        var previous = '0';
        foreach (var character in value.ToText().SkipWhile(static character => !char.IsAsciiLetter(character)))
        {
            var code = char.IsAsciiLetter(character) ? CodesOfAlphabet[char.ToUpperInvariant(character) - 'A'] : '0';
            if (result.Length == 0)
            {
                result.Append(char.ToUpperInvariant(character));
            }
            else if (code != '0' && code != previous)
            {
                result.Append(code);
            }

            previous = code;
        }

        return result.Length == 0 ? "" : result.Append("000").ToString(0, 4);
    }
}
