using System.Globalization;

namespace Armadillo.ArangodEmulator.Queries.Values;

/// <summary>The implicit conversions of AQL.</summary>
internal static class Conversions
{
    public static double ToNumber(this AqlValue value) => value.Type switch
    {
        AqlType.String => ParseNumber(value.AsString),
        AqlType.Array when value.AsArray is [var only] => only.ToNumber(),
        _ => value.Number,
    };

    /// <summary>Returns the integer part. As in the source, a string counts up to its first character that is not a digit.</summary>
    public static long ToInteger(this AqlValue value)
    {
        if (value.AsString is { } text)
        {
            var trimmed = text.AsSpan().TrimStart();
            var sign = trimmed is ['+' or '-', ..] ? 1 : 0;
            var digits = trimmed[sign..].IndexOfAnyExceptInRange('0', '9');
            return (long)ParseNumber(digits < 0 ? trimmed : trimmed[..(sign + digits)]);
        }

        return value.Integer is { } exact ? long.CreateSaturating(exact) : (long)value.ToNumber();
    }

    /// <summary>Returns <see cref="ToInteger"/> within bounds that leave room for adding two positions in a string or an array.</summary>
    public static int ToPosition(this AqlValue value) => (int)Math.Clamp(value.ToInteger(), -int.MaxValue / 2, int.MaxValue / 2);

    public static string ToText(this AqlValue value) => value.Type switch
    {
        AqlType.Null => "",
        AqlType.Bool => value.IsTrue ? "true" : "false",
        AqlType.Number => value.Integer?.ToString(CultureInfo.InvariantCulture) ?? FormatReal(value.Number),
        AqlType.String => value.AsString!,
        _ => value.ToJsonText(),
    };

    private static double ParseNumber(ReadOnlySpan<char> text)
    {
        if (double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number))
        {
            return double.IsFinite(number) ? number : 0;
        }

        // arangod parses with strtod, which also reads hexadecimal numbers.
        var trimmed = text.Trim();
        var unsigned = trimmed is ['+' or '-', .. var rest] ? rest : trimmed;
        if (unsigned is ['0', 'x' or 'X', .. var digits] && ulong.TryParse(digits, NumberStyles.AllowHexSpecifier, null, out var magnitude))
        {
            return trimmed[0] == '-' ? -(double)magnitude : magnitude;
        }

        return 0;
    }

    /// <summary>Chooses between decimal and scientific notation as arangod's fpconv does.</summary>
    private static string FormatReal(double number)
    {
        var parts = Math.Abs(number).ToString("R", CultureInfo.InvariantCulture).Split('E');
        var point = parts[0].IndexOf('.', StringComparison.Ordinal);
        var significant = parts[0].Replace(".", "", StringComparison.Ordinal).TrimStart('0');
        var digits = significant.TrimEnd('0');

        // The number is digits * 10^scale.
        var scale = parts.Length > 1 ? int.Parse(parts[1], CultureInfo.InvariantCulture) : 0;
        scale += significant.Length - digits.Length - (point < 0 ? 0 : parts[0].Length - point - 1);
        var exponent = scale + digits.Length - 1;
        var sign = number < 0 ? "-" : "";
        if (scale >= 0 && exponent < digits.Length + 7)
        {
            return sign + digits + new string('0', scale);
        }

        if (scale < 0 && (scale > -7 || Math.Abs(exponent) < 4))
        {
            var padded = digits.PadLeft(1 - scale, '0');
            return sign + padded.Insert(padded.Length + scale, ".");
        }

        var mantissa = digits.Length > 1 ? digits.Insert(1, ".") : digits;
        return string.Create(CultureInfo.InvariantCulture, $"{sign}{mantissa}e{exponent:+0;-0}");
    }
}
