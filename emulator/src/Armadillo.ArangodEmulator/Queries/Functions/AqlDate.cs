using System.Globalization;
using System.Text.RegularExpressions;

namespace Armadillo.ArangodEmulator.Queries.Functions;

/// <summary>
/// A point in time, in milliseconds since 1970. AQL has the year 0, which <see cref="DateTime"/> lacks. The calendar repeats every
/// 400 years, so the parts come from the same day in the cycle that starts in 2000.
/// </summary>
internal readonly partial record struct AqlDate(long Timestamp)
{
    public const long Second = 1000;
    public const long Minute = 60 * Second;
    public const long Hour = 60 * Minute;
    public const long Day = 24 * Hour;

    private const int CycleYears = 400;
    private const long CycleLength = 146097 * Day;
    private const int CycleStartYear = 2000;
    private const long CycleStart = 946684800000;

    /// <summary>Whether the year is between 0 and 9999.</summary>
    public bool IsInRange => Timestamp is >= -62167219200000 and <= 253402300799999;

    /// <summary>Everything but the year.</summary>
    public DateTime Parts => DateTime.UnixEpoch.AddTicks((Timestamp - (Cycles * CycleLength)) * TimeSpan.TicksPerMillisecond);

    public int Year => Parts.Year + ((int)Cycles * CycleYears);

    public int IsoWeek => ISOWeek.GetWeekOfYear(Parts);

    public int IsoWeekYear => ISOWeek.GetYear(Parts) + ((int)Cycles * CycleYears);

    public int Quarter => (Parts.Month + 2) / 3;

    public int DaysInMonth => DateTime.DaysInMonth(Parts.Year, Parts.Month);

    public bool IsLeapYear => DateTime.IsLeapYear(Parts.Year);

    private long Cycles => FloorDivide(Timestamp - CycleStart, CycleLength);

    /// <summary>Returns the start of a day. Months and days beyond their ranges overflow into the next year or month.</summary>
    public static AqlDate FromCalendar(long year, long month, long day)
    {
        var months = ((year - CycleStartYear) * 12) + month - 1;
        var cycles = FloorDivide(months, CycleYears * 12);
        var first = new DateTimeOffset(CycleStartYear, 1, 1, 0, 0, 0, TimeSpan.Zero).AddMonths((int)(months - (cycles * CycleYears * 12)));
        return new AqlDate(first.ToUnixTimeMilliseconds() + (cycles * CycleLength) + ((day - 1) * Day));
    }

    /// <summary>Reads the forms of ISO 8601 that arangod accepts; returns null for any other text.</summary>
    public static AqlDate? Parse(string text)
    {
        var match = Syntax().Match(text.Trim(' ', '\t', '\r', '\n'));
        if (!match.Success || Part("month", 1) is < 1 or > 12 || Part("day", 1) is < 1 or > 31)
        {
            return null;
        }

        if (Part("hour") > 23 || Part("minute") > 59 || Part("second") > 59 || Part("offsetHour") > 23 || Part("offsetMinute") > 59)
        {
            return null;
        }

        var milliseconds = long.Parse(match.Groups["fraction"].Value.PadRight(3, '0'), CultureInfo.InvariantCulture);
        var time = (Part("hour") * Hour) + (Part("minute") * Minute) + (Part("second") * Second) + milliseconds;
        var offset = (Part("offsetHour") * Hour) + (Part("offsetMinute") * Minute);
        var date = FromCalendar(Part("year"), Part("month", 1), Part("day", 1)).Add(time);
        date = date.Add(match.Groups["sign"].Value == "-" ? offset : -offset);
        return date.IsInRange ? date : null;

        long Part(string name, long missing = 0) =>
            match.Groups[name] is { Success: true } group ? long.Parse(group.ValueSpan, CultureInfo.InvariantCulture) : missing;
    }

    public AqlDate Add(long milliseconds) => new(Timestamp + milliseconds);

    /// <summary>Keeps the day of the month, so that a month after January 31 is in March, as in arangod.</summary>
    public AqlDate AddMonths(long months) =>
        FromCalendar(Year, Parts.Month + months, Parts.Day).Add(Timestamp - Truncate(Day).Timestamp);

    public AqlDate Truncate(long unit) => new(FloorDivide(Timestamp, unit) * unit);

    /// <summary>Returns ISO 8601 without a time zone.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Year:0000}-{Parts:MM-dd'T'HH:mm:ss.fff}");

    private static long FloorDivide(long dividend, long divisor) => (dividend / divisor) - (dividend % divisor < 0 ? 1 : 0);

    [GeneratedRegex(
        """
        ^\+?0*(?<year>[0-9]{1,4}) (-(?<month>[0-9]{1,2}) (-(?<day>[0-9]{1,2}))?)?
        ([ T](?<hour>[0-9]{1,2}):(?<minute>[0-9]{1,2}) (:(?<second>[0-9]{1,2}) (\.(?<fraction>[0-9]{1,3})[0-9]*)?)?)?
        ([zZ] | (?<sign>[-+])(?<offsetHour>[0-9]{1,2}):(?<offsetMinute>[0-9]{1,2}))?\z
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Syntax();
}
