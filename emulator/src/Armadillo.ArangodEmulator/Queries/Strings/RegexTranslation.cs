using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Armadillo.ArangodEmulator.Queries.Errors;

namespace Armadillo.ArangodEmulator.Queries.Strings;

/// <summary>Rewrites a regular expression from ICU's syntax, which arangod uses, to .NET's, and refuses what has no equivalent.</summary>
internal sealed partial class RegexTranslation(string pattern)
{
    // ICU matches code points and knows more line ends than .NET does.
    private const string SurrogatePair = @"[\uD800-\uDBFF][\uDC00-\uDFFF]";
    private const string LineEnds = @"\n\v\f\r\u0085\u2028\u2029";
    private const string EndOfText = $@"(?=(?:\r\n|[{LineEnds}])?\z)(?<!\r(?=\n))";
    private const string EndOfLine = $@"(?=[{LineEnds}]|\z)(?<!\r(?=\n))";
    private const string StartOfLine = $@"(?:\A|(?<=[{LineEnds}])(?!\z)(?<!\r(?=\n)))";

    private readonly StringBuilder _result = new();
    private int _next;
    private int _groups;
    private bool _dotMatchesAll;
    private bool _isMultiline;

    /// <summary>The numbers of named groups. Their names are removed, because .NET would number them after all others.</summary>
    public Dictionary<string, int> GroupNumbers { get; } = new(StringComparer.Ordinal);

    /// <exception cref="ArgumentException">ICU rejects the pattern.</exception>
    public string Translate()
    {
        while (Take(LeadingFlags()) is { } flags)
        {
            _dotMatchesAll |= flags.Value.Contains('s', StringComparison.Ordinal);
            _isMultiline |= flags.Value.Contains('m', StringComparison.Ordinal);
            _result.Append(flags.Value);
        }

        while (_next < pattern.Length)
        {
            _result.Append(TranslateNext());
        }

        return _result.ToString();
    }

    private static string OneCodePoint(string set) => $"(?>{SurrogatePair}|{set})";

    private static QueryError Refusal(string construct) => QueryError.Refusal($"'{construct}' in a regular expression");

    private static string Literal(int codePoint)
    {
        if (!Rune.IsValid(codePoint))
        {
            throw Refusal($"U+{codePoint:X}");
        }

        return codePoint > char.MaxValue ? $"(?:{char.ConvertFromUtf32(codePoint)})" : $@"\u{codePoint:X4}";
    }

    private string TranslateNext()
    {
        if (Take(Quantifier()) is { } quantifier)
        {
            return quantifier.Groups["possessive"].Success ? throw Refusal(quantifier.Value) : quantifier.Value;
        }

        var character = TakeCodePoint();
        return character switch
        {
            '.' => OneCodePoint(_dotMatchesAll ? @"\r\n|[\s\S]" : $"[^{LineEnds}]"),
            '^' => _isMultiline ? StartOfLine : @"\A",
            '$' => _isMultiline ? EndOfLine : EndOfText,
            '(' => TranslateGroup(),
            ')' => ")",
            '|' => "|",
            '[' => TranslateSet(),
            '\\' => TranslateEscape(),
            '{' or '}' => throw new ArgumentException("A brace is not part of a quantifier."),
            _ => Literal(character),
        };
    }

    private string TranslateGroup()
    {
        if (Take(PlainGroupStart()) is { } start)
        {
            return "(" + start.Value;
        }

        if (Take(GroupName()) is { } name)
        {
            GroupNumbers.Add(name.Groups[1].Value, _groups + 1);
        }
        else if (_next < pattern.Length && pattern[_next] == '?')
        {
            throw Refusal(pattern[(_next - 1)..Math.Min(_next + 2, pattern.Length)]);
        }

        _groups++;
        return "(";
    }

    private string TranslateEscape()
    {
        if (Take(BackReference()) is { } reference)
        {
            var name = reference.Groups["name"];
            return $@"\k<{(name.Success ? GroupNumbers.GetValueOrDefault(name.Value, int.MaxValue) : reference.Value)}>";
        }

        if (Take(Quotation()) is { } quotation)
        {
            return string.Concat(quotation.Groups[1].Value.EnumerateRunes().Select(static rune => Literal(rune.Value)));
        }

        if (Take(Anchor()) is { } anchor)
        {
            return anchor.Value == "Z" ? EndOfText : @"\" + anchor.Value;
        }

        if (Take(CharacterClass()) is { } set)
        {
            return char.IsUpper(set.Value[0]) ? OneCodePoint(@"\" + set.Value) : @"\" + set.Value;
        }

        return Literal(TakeEscapedCharacter());
    }

    private string TranslateSet()
    {
        var isNegated = TakeIf('^');
        var members = new StringBuilder();
        var hasComplement = false;
        while (members.Length == 0 || !TakeIf(']'))
        {
            if (SetOperator().Match(pattern, _next) is { Success: true } unsupported)
            {
                throw Refusal($"{unsupported.Value}' inside '[]");
            }

            if (Take(EscapedCharacterClass()) is { } set)
            {
                hasComplement |= char.IsUpper(set.Value[1]);
                members.Append(set.Value);
                continue;
            }

            members.Append(TakeSetMember());
            if (Take(RangeDash()) is not null)
            {
                members.Append('-').Append(TakeSetMember());
            }
        }

        var translated = isNegated ? $"[^{members}]" : $"[{members}]";
        return isNegated == hasComplement ? translated : OneCodePoint(translated);
    }

    private string TakeSetMember()
    {
        var member = TakeIf('\\') ? TakeEscapedCharacter() : TakeCodePoint();
        return member > char.MaxValue ? throw Refusal($"U+{member:X}' inside '[]") : Literal(member);
    }

    private int TakeEscapedCharacter()
    {
        if (Take(HexadecimalEscape()) is { } escape)
        {
            return int.Parse(escape.Groups["digits"].ValueSpan, NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        }

        var character = TakeCodePoint();
        return character switch
        {
            'a' => '\a',
            'e' => '\e',
            'f' => '\f',
            'n' => '\n',
            'r' => '\r',
            't' => '\t',
            < 128 when char.IsAsciiLetterOrDigit((char)character) => throw Refusal($@"\{(char)character}"),
            _ => character,
        };
    }

    private int TakeCodePoint()
    {
        if (_next == pattern.Length)
        {
            throw new ArgumentException("The pattern ends too early.");
        }

        var rune = Rune.GetRuneAt(pattern, _next);
        _next += rune.Utf16SequenceLength;
        return rune.Value;
    }

    private bool TakeIf(char character)
    {
        if (_next == pattern.Length || pattern[_next] != character)
        {
            return false;
        }

        _next++;
        return true;
    }

    private Match? Take(Regex syntax)
    {
        var match = syntax.Match(pattern, _next);
        _next += match.Length;
        return match.Success ? match : null;
    }

    [GeneratedRegex(@"\G\(\?[ims]+\)")]
    private static partial Regex LeadingFlags();

    [GeneratedRegex(@"\G(?:[*+?]|\{[0-9]+(?:,[0-9]*)?\})(?:\?|(?<possessive>\+))?")]
    private static partial Regex Quantifier();

    [GeneratedRegex(@"\G\?(?:[:=!>]|<[=!]|-?i[:)])")]
    private static partial Regex PlainGroupStart();

    [GeneratedRegex(@"\G\?<([A-Za-z][A-Za-z0-9]*)>")]
    private static partial Regex GroupName();

    [GeneratedRegex(@"\G(?:[1-9](?![0-9])|k<(?<name>[A-Za-z0-9]+)>)")]
    private static partial Regex BackReference();

    [GeneratedRegex(@"\GQ(.*?)(?:\\E|\z)", RegexOptions.Singleline)]
    private static partial Regex Quotation();

    [GeneratedRegex(@"\G[bBAzZG]")]
    private static partial Regex Anchor();

    [GeneratedRegex(@"\G(?:[dDsSwW]|[pP]\{(?:L[lutmo]?|M[nce]?|N[dlo]?|P[cdseifo]?|Z[slp]?|S[cm]|Cc)\})")]
    private static partial Regex CharacterClass();

    [GeneratedRegex(@"\G\\(?:[dDsSwW]|[pP]\{(?:L[lutmo]?|M[nce]?|N[dlo]?|P[cdseifo]?|Z[slp]?|S[cm]|Cc)\})")]
    private static partial Regex EscapedCharacterClass();

    [GeneratedRegex(@"\G(?:\[|&&|--(?!\])|(?<=(?<!\\)\[):[^\]]*:\])")]
    private static partial Regex SetOperator();

    [GeneratedRegex(@"\G-(?![-\]\[])")]
    private static partial Regex RangeDash();

    [GeneratedRegex(@"\G(?:u(?<digits>[0-9A-Fa-f]{4})|x(?<digits>[0-9A-Fa-f]{2})|x\{(?<digits>[0-9A-Fa-f]{1,6})\})")]
    private static partial Regex HexadecimalEscape();
}
