using System.Globalization;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>Reads the usual formats of times. One without a time zone counts as UTC, which only shifts its distance from the run.</summary>
internal static partial class ClockTime
{
    /// <summary>
    /// ISO 8601, the dates of HTTP, <c>1/31/2024 12:00:00 PM</c>, <c>31.01.2024 12:00:00</c>, <c>20240131120000</c> with or without a
    /// separator, Unix time from 2017 to 2049, and the ticks of .NET.
    /// </summary>
    public const string Pattern = @"[0-9]{4}-[0-9]{2}-[0-9]{2}[T ][0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-][0-9]{2}(:?[0-9]{2})?)?"
        + @"|[A-Z][a-z]{2}, [0-9]{2} [A-Z][a-z]{2} [0-9]{4} [0-9]{2}:[0-9]{2}:[0-9]{2} GMT"
        + @"|(?<![0-9])[0-9]{1,2}[/.][0-9]{1,2}[/.]20[0-9]{2} [0-9]{1,2}:[0-9]{2}:[0-9]{2}([ \u202F][AP]M)?"
        + @"|(?<![0-9A-Za-z])20[0-9]{6}[T_-][0-9]{6}Z?(?![0-9A-Za-z])"
        + @"|(?<![0-9A-Za-z.])(20[0-9]{12}|(1[5-9]|2[0-4])[0-9]{8}([0-9]{3}|[0-9]{6}|\.[0-9]+)?|6[34][0-9]{16})(?![0-9A-Za-z])";

    private const DateTimeStyles Utc = DateTimeStyles.AssumeUniversal;

    /// <summary>A day that is taken for a month only shifts the distance of a time from the run.</summary>
    private static readonly string[] _otherFormats =
        ["M/d/yyyy H:mm:ss", "d/M/yyyy H:mm:ss", "d.M.yyyy H:mm:ss", "yyyyMMddTHHmmssK", "yyyyMMdd_HHmmss", "yyyyMMdd-HHmmss"];

    /// <summary>Returns the time that a whole value is; null for any other value.</summary>
    public static DateTimeOffset? Parse(string? text)
    {
        if (text is null || !WholeTime().IsMatch(text))
        {
            return null;
        }

        if (decimal.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number))
        {
            return ParseNumber(text, number);
        }

        var isTime = DateTimeOffset.TryParseExact(text, _otherFormats, CultureInfo.InvariantCulture, Utc, out var time)
            || DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, Utc, out time);
        return isTime ? time : null;
    }

    /// <summary>Returns whether a time has a resolution below a second, so that writing it again changes it.</summary>
    public static bool IsPrecise(DateTimeOffset time) => time.Ticks % TimeSpan.TicksPerSecond != 0;

    private static DateTimeOffset? ParseNumber(string text, decimal number)
    {
        switch (text.Split('.')[0].Length)
        {
            case 10:
                return DateTimeOffset.UnixEpoch.AddTicks((long)(number * TimeSpan.TicksPerSecond));
            case 13:
                return DateTimeOffset.FromUnixTimeMilliseconds((long)number);
            case 14:
                return DateTimeOffset.TryParseExact(text, "yyyyMMddHHmmss", CultureInfo.InvariantCulture, Utc, out var time) ? time : null;
            case 16:
                return DateTimeOffset.UnixEpoch.AddTicks((long)number * TimeSpan.TicksPerMicrosecond);
            default:
                return new DateTimeOffset((long)number, TimeSpan.Zero);
        }
    }

    [GeneratedRegex(@"\A(" + Pattern + @")\z", RegexOptions.ExplicitCapture)]
    private static partial Regex WholeTime();
}
