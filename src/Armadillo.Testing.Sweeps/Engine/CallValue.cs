using System.Buffers;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.Sweeps;

/// <summary>The value of one field or header of a call, and those words of it that a programmer seems to have written.</summary>
internal sealed partial class CallValue
{
    /// <summary>Random bytes, such as those of a time, often spell a shorter word.</summary>
    private const int MinBinaryWordLength = 5;

    /// <summary>Random letters change their case more often than <c>ReceiveMessage</c> does.</summary>
    private const int MinAverageHumpLength = 3;

    private static readonly SearchValues<char> _vowels = SearchValues.Create("aeiouyAEIOUY");

    private readonly string _text;
    private readonly bool _isBinary;
    private readonly HashSet<string> _allWords;

    public CallValue(string text)
    {
        _isBinary = text.Any(character => char.IsControl(character) && !char.IsWhiteSpace(character));
        _text = _isBinary ? NotAscii().Replace(text, " ") : text;
        _allWords = [.. Letters().Matches(_text).Select(word => word.Value)];
        foreach (var token in Token().Matches(_text).Select(token => token.Value))
        {
            // A piece of a generated value may be a word by chance.
            var pieces = token.Split(['-', '_', '+', '/'], StringSplitOptions.RemoveEmptyEntries);
            var words = pieces.Where(piece => !piece.All(char.IsAsciiDigit)).ToList();
            if (words.TrueForAll(LooksWritten))
            {
                PlainWords.UnionWith(words.Where(IsTelling));
            }
        }
    }

    public static CallValue Empty { get; } = new("");

    /// <summary>Its words without generated values, times and counters.</summary>
    public SortedSet<string> PlainWords { get; } = new(StringComparer.Ordinal);

    /// <summary>Binary data has no separators, so any byte may touch a word.</summary>
    public bool Contains(string word) => _isBinary ? _text.Contains(word, StringComparison.Ordinal) : _allWords.Contains(word);

    private static bool LooksWritten(string piece)
    {
        if (!piece.All(char.IsLetter) || Unspeakable().IsMatch(piece))
        {
            return false;
        }

        var humps = Hump().Matches(piece).Select(hump => hump.Value).ToList();
        if (humps.Count <= 1)
        {
            return true;
        }

        var oddCount = humps.Count(hump => !hump.Any(char.IsLower) || !hump.AsSpan().ContainsAny(_vowels));
        return oddCount <= 1 && piece.Length >= humps.Count * MinAverageHumpLength;
    }

    private bool IsTelling(string word) => word.Length >= (_isBinary ? MinBinaryWordLength : 2) && !ChangingWord().IsMatch(word);

    [GeneratedRegex(@"[\w+/-]+")]
    private static partial Regex Token();

    [GeneratedRegex(@"\p{L}+")]
    private static partial Regex Letters();

    [GeneratedRegex("[^ -~]")]
    private static partial Regex NotAscii();

    [GeneratedRegex("[A-Z]?[a-z]+|[A-Z]+(?![a-z])")]
    private static partial Regex Hump();

    /// <summary>Five consonants in a row, or rare letters where words do not have them.</summary>
    [GeneratedRegex("[b-df-hj-np-tv-xz]{5}|[B-DF-HJ-NP-TV-XZ]{5}|q[^ul]|j[^aeious]|[jqxz].*[jqxz]")]
    private static partial Regex Unspeakable();

    /// <summary>A part of a date, a flag, or a hexadecimal number that happens to have no digit.</summary>
    [GeneratedRegex("""
        ^( (mon|tues?|wed(nes)?|thu(rs)?|fri|sat(ur)?|sun)(day)? | jan(uary)? | feb(ruary)? | mar(ch)? | apr(il)? | may | june? | july?
        | aug(ust)? | sep(t|tember)? | oct(ober)? | (nov|dec)(ember)? | am | pm | true | false | null | [a-f]{2} | [a-f]{4,} )$
        """, RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex ChangingWord();
}
