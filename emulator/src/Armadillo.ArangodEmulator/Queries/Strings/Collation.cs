using System.Text;

namespace Armadillo.ArangodEmulator.Queries.Strings;

/// <summary>
/// Sorts strings and changes their case in the server's language. Source: "Default server language changed" in the incompatible changes
/// of 3.12.
/// </summary>
internal sealed class Collation : IComparer<string>
{
    private const string Posix = "en_US_POSIX";

    // The root order of the Unicode CLDR. Letters that differ only in case have the same rank, and other control characters have none.
    private const string AsciiOrder = "\t\n\v\f\r _-,;:!?.'\"()[]{}@*/\\&#%`^+<=>|~$0123456789abcdefghijklmnopqrstuvwxyz";

    private readonly byte[] _ranks = new byte[128];
    private readonly string _locale;
    private readonly bool _isEnglish;
    private readonly bool _capitalsFirst;
    private readonly Func<Icu?> _findIcu;
    private readonly Lazy<Comparison<string>?> _icuOrder;

    /// <param name="defaultLanguage">The value of --default-language, which sorts capitals before small letters.</param>
    /// <param name="icuLanguage">The value of --icu-language, which sorts exactly as ICU does.</param>
    /// <param name="lang">The value of the variable LANG, which counts if neither option is set.</param>
    /// <param name="findIcu">Returns the ICU library, or null on a machine without it.</param>
    public Collation(string defaultLanguage, string icuLanguage, string? lang, Func<Icu?> findIcu)
    {
        _findIcu = findIcu;
        _capitalsFirst = icuLanguage.Length == 0;
        var language = _capitalsFirst ? defaultLanguage : icuLanguage;
        _locale = language.Length == 0 ? ReadLocale(lang) : language;
        _isEnglish = _locale is Posix or "en" or "en_US" or "en_GB";
        _icuOrder = new Lazy<Comparison<string>?>(() => findIcu()?.OpenOrder(_locale, _capitalsFirst));
        for (var i = 0; i < AsciiOrder.Length; i++)
        {
            var small = AsciiOrder[i];
            var capital = char.ToUpperInvariant(small);
            _ranks[small] = (byte)(_locale == Posix ? small : i + 1);
            _ranks[capital] = (byte)(_locale == Posix ? capital : i + 1);
        }
    }

    public int Compare(string? x, string? y)
    {
        if (x == y)
        {
            return 0;
        }

        if (_isEnglish && CompareRanks(x!, y!, onlyAscii: true) is { } order)
        {
            return order;
        }

        return _icuOrder.Value is { } compare ? compare(x!, y!) : CompareRanks(x!, y!, onlyAscii: false)!.Value;
    }

    public string ChangeCase(string text, bool toUpper)
    {
        if (!(_isEnglish && Ascii.IsValid(text)) && _findIcu() is { } icu)
        {
            return icu.ChangeCase(text, _locale, toUpper);
        }

        return toUpper ? text.ToUpperInvariant().Replace("ß", "SS", StringComparison.Ordinal) : text.ToLowerInvariant();
    }

    private static string ReadLocale(string? lang)
    {
        var locale = lang?.Split('.', '@')[0];
        return locale is null or "" or "C" or "POSIX" ? Posix : locale;
    }

    /// <summary>With <paramref name="onlyAscii"/>, returns null if a character outside the table comes before the decision.</summary>
    private int? CompareRanks(string left, string right, bool onlyAscii)
    {
        var byCase = 0;
        for (var i = 0; i < Math.Max(left.Length, right.Length); i++)
        {
            var (leftRank, rightRank) = (RankAt(left, i), RankAt(right, i));
            if (onlyAscii && Math.Max(leftRank, rightRank) >= _ranks.Length)
            {
                return null;
            }

            if (leftRank != rightRank)
            {
                return leftRank - rightRank;
            }

            if (byCase == 0)
            {
                byCase = left[i] - right[i];
            }
        }

        return _capitalsFirst ? byCase : -byCase;
    }

    /// <summary>Characters outside the table follow those in it, in the order of their codes.</summary>
    private int RankAt(string text, int index)
    {
        if (index >= text.Length)
        {
            return 0;
        }

        return text[index] < _ranks.Length && _ranks[text[index]] > 0 ? _ranks[text[index]] : _ranks.Length + text[index];
    }
}
