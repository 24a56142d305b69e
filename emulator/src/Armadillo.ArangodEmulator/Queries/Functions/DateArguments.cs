using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Functions;

/// <summary>The units of date functions, from small to large.</summary>
internal enum DateUnit
{
    Millisecond,
    Second,
    Minute,
    Hour,
    Day,
    Week,
    Month,
    Year,
}

/// <summary>Reads the arguments of date functions. A method that returns null for a date or a zone has added a warning.</summary>
internal static class DateArguments
{
    public static AqlValue InvalidDate(this Call call) => call.Warn(1572, "invalid date value");

    public static AqlValue ToIso8601(this Call call, AqlDate date) => date.IsInRange ? $"{date}Z" : call.InvalidDate();

    public static AqlDate? DateAt(this Call call, int index)
    {
        if (call[index].Type is not (AqlType.Number or AqlType.String))
        {
            call.InvalidArgument();
            return null;
        }

        var date = call[index].AsString is { } text ? AqlDate.Parse(text) : new AqlDate(call[index].ToInteger());
        if (date is not { IsInRange: true })
        {
            call.InvalidDate();
            return null;
        }

        return date;
    }

    /// <summary>Returns UTC if the argument was left out.</summary>
    public static AqlTimeZone? ZoneAt(this Call call, int index)
    {
        if (index >= call.Count)
        {
            return AqlTimeZone.Utc;
        }

        if (call[index].AsString is not { } name)
        {
            call.InvalidArgument();
            return null;
        }

        return AqlTimeZone.Find(name);
    }

    public static DateUnit? UnitAt(this Call call, int index) => call[index].AsString?.ToLowerInvariant() switch
    {
        "y" or "year" or "years" => DateUnit.Year,
        "m" or "month" or "months" => DateUnit.Month,
        "w" or "week" or "weeks" => DateUnit.Week,
        "d" or "day" or "days" => DateUnit.Day,
        "h" or "hour" or "hours" => DateUnit.Hour,
        "i" or "minute" or "minutes" => DateUnit.Minute,
        "s" or "second" or "seconds" => DateUnit.Second,
        "f" or "millisecond" or "milliseconds" => DateUnit.Millisecond,
        _ => null,
    };

    /// <summary>Returns the length in milliseconds. A year has 365.2425 days, and a month is a twelfth of it.</summary>
    public static long Length(this DateUnit unit) => unit switch
    {
        DateUnit.Year => 31_556_952_000,
        DateUnit.Month => 2_629_746_000,
        DateUnit.Week => 7 * AqlDate.Day,
        DateUnit.Day => AqlDate.Day,
        DateUnit.Hour => AqlDate.Hour,
        DateUnit.Minute => AqlDate.Minute,
        DateUnit.Second => AqlDate.Second,
        _ => 1,
    };
}
