using System.Globalization;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>Reads the generated values by which an application can sort its rows: keys, times, and ids that begin with a time.</summary>
internal static partial class CreationOrder
{
    private const string Base32Digits = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";

    /// <summary>A number with so many digits is an id that a generator has made from the time, and no amount.</summary>
    private const int MinIdDigits = 10;

    /// <summary>Returns a number that is higher for a value that was made later; null when the cell has no such value.</summary>
    public static decimal? GetRank(MaskedCell cell, ResultRow row)
    {
        if (cell.Generated is not [var (kind, text)])
        {
            return null;
        }

        if (kind == MaskKind.Time)
        {
            return ClockTime.Parse(text)?.UtcTicks;
        }

        var isKey = kind == MaskKind.NewKey || text.Length >= MinIdDigits || row.Table.KeyFields.Contains(cell.Name);
        if (isKey && long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
        {
            return number;
        }

        if (TimeOrderedUuid().IsMatch(text))
        {
            return ParseHex(text.Replace("-", "", StringComparison.Ordinal)[..12]);
        }

        if (Ulid().IsMatch(text))
        {
            return text[..10].Aggregate(0L, (time, digit) => (32 * time) + Base32Digits.IndexOf(digit, StringComparison.Ordinal));
        }

        // An ObjectId has the seconds, a random number for its process, and a counter.
        var isObjectId = cell.Name.EndsWith("$oid", StringComparison.Ordinal) && text.Length == 24 && text.All(char.IsAsciiHexDigit);
        return isObjectId ? ParseHex(text[..8] + text[18..]) : null;
    }

    private static long ParseHex(string digits) => long.Parse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);

    [GeneratedRegex(@"\A[0-9a-f]{8}-[0-9a-f]{4}-7[0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12}\z", RegexOptions.IgnoreCase)]
    private static partial Regex TimeOrderedUuid();

    [GeneratedRegex(@"\A0[1-3][0-9A-HJKMNP-TV-Z]{24}\z")]
    private static partial Regex Ulid();
}
