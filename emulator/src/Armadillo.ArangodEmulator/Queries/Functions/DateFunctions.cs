using System.Globalization;
using System.Text.RegularExpressions;
using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Functions;

/// <summary>Creates, converts and formats dates, and returns their parts.</summary>
internal static partial class DateFunctions
{
    public static AqlFunction? Find(string name) => name switch
    {
        // The source calls it deterministic, so that each place in a query has one value.
        "DATE_NOW" => new(0, 0, static call => call.Context.Time.GetUtcNow().ToUnixTimeMilliseconds()),
        "DATE_TIMESTAMP" => new(1, 7, static call => Create(call) is { } date ? date.Timestamp : AqlValue.Null),
        "DATE_ISO8601" => new(1, 7, static call => Create(call) is { } date ? call.ToIso8601(date) : AqlValue.Null),
        "IS_DATESTRING" => AqlFunction.Unary(static value => value.AsString is { } text && AqlDate.Parse(text) is not null),
        "DATE_YEAR" => Part(static date => date.Year),
        "DATE_MONTH" => Part(static date => date.Parts.Month),
        "DATE_DAY" => Part(static date => date.Parts.Day),
        "DATE_HOUR" => Part(static date => date.Parts.Hour),
        "DATE_MINUTE" => Part(static date => date.Parts.Minute),
        "DATE_SECOND" => Part(static date => date.Parts.Second) with { MaxArguments = 1 },
        "DATE_MILLISECOND" => Part(static date => date.Parts.Millisecond) with { MaxArguments = 1 },
        "DATE_DAYOFWEEK" => Part(static date => (int)date.Parts.DayOfWeek),
        "DATE_DAYOFYEAR" => Part(static date => date.Parts.DayOfYear),
        "DATE_ISOWEEK" => Part(static date => date.IsoWeek),
        "DATE_ISOWEEKYEAR" => Part(static date => AqlValue.Object(("week", date.IsoWeek), ("year", date.IsoWeekYear))),
        "DATE_LEAPYEAR" => Part(static date => date.IsLeapYear),
        "DATE_QUARTER" => Part(static date => date.Quarter),
        "DATE_DAYS_IN_MONTH" => Part(static date => date.DaysInMonth),
        "DATE_FORMAT" => new(2, 3, Format),
        "DATE_UTCTOLOCAL" => Converting(ToLocal),
        "DATE_LOCALTOUTC" => Converting(static (call, date, zone) => call.ToIso8601(zone.ToUtc(date))),
        "DATE_TIMEZONE" => new(0, 0, static call => call.Context.Time.LocalTimeZone.Id),
        _ => null,
    };

    private static AqlFunction Part(Func<AqlDate, AqlValue> get) =>
        new(1, 2, call => call.DateAt(0) is { } date && call.ZoneAt(1) is { } zone ? get(zone.ToLocal(date)) : AqlValue.Null);

    private static AqlFunction Converting(Func<Call, AqlDate, AqlTimeZone, AqlValue> convert) => new(2, 3, call =>
    {
        if (call.DateAt(0) is not { } date || call.ZoneAt(1) is not { } zone)
        {
            return AqlValue.Null;
        }

        if (call.Count == 3 && !call[2].IsBool)
        {
            return call.InvalidArgument();
        }

        if (call[2].IsTrue)
        {
            throw QueryError.Refusal($"the argument zoneinfo of {call.Name}()");
        }

        return convert(call, date, zone);
    });

    private static AqlValue ToLocal(Call call, AqlDate date, AqlTimeZone zone)
    {
        var local = zone.ToLocal(date);
        return local == date ? call.ToIso8601(date) : local.ToString();
    }

    private static AqlDate? Create(Call call)
    {
        if (call.Count == 1)
        {
            return call.DateAt(0);
        }

        if (call.Count == 2 || call.Arguments.Any(static part => part.Type is not (AqlType.Number or AqlType.String)))
        {
            call.InvalidArgument();
            return null;
        }

        if (call[0].ToInteger() > 9999 || call.Arguments.Any(static part => part.ToInteger() < 0))
        {
            call.InvalidDate();
            return null;
        }

        return AqlDate.FromCalendar(call[0].ToPosition(), call[1].ToPosition(), call[2].ToPosition())
            .Add(call[3].ToPosition() * AqlDate.Hour)
            .Add(call[4].ToPosition() * AqlDate.Minute)
            .Add(call[5].ToPosition() * AqlDate.Second)
            .Add(Math.Min(call[6].ToPosition(), 999));
    }

    private static AqlValue Format(Call call)
    {
        if (call.DateAt(0) is not { } date || call.ZoneAt(2) is not { } zone)
        {
            return AqlValue.Null;
        }

        if (call[1].AsString is not { } format)
        {
            return call.InvalidArgument();
        }

        var local = zone.ToLocal(date);
        return Placeholder().Replace(format, match => Format(local, match.Value[1..]));
    }

    private static string Format(AqlDate date, string placeholder) => placeholder switch
    {
        "" or "&" => "",
        "%" => "%",
        "t" => Padded(date.Timestamp, 1),
        "z" => $"{date}Z",
        "y" or "yyyy" => Padded(date.Year, placeholder.Length),
        "yy" => Padded(date.Year % 100, 2),
        "yyyyyy" => "+" + Padded(date.Year, 6),
        "m" or "mm" => Padded(date.Parts.Month, placeholder.Length),
        "mmm" => date.Parts.ToString("MMM", CultureInfo.InvariantCulture),
        "mmmm" => date.Parts.ToString("MMMM", CultureInfo.InvariantCulture),
        "w" => Padded((int)date.Parts.DayOfWeek, 1),
        "www" => date.Parts.ToString("ddd", CultureInfo.InvariantCulture),
        "wwww" => date.Parts.ToString("dddd", CultureInfo.InvariantCulture),
        "d" or "dd" => Padded(date.Parts.Day, placeholder.Length),
        "h" or "hh" => Padded(date.Parts.Hour, placeholder.Length),
        "i" or "ii" => Padded(date.Parts.Minute, placeholder.Length),
        "s" or "ss" => Padded(date.Parts.Second, placeholder.Length),
        "f" or "fff" => Padded(date.Parts.Millisecond, placeholder.Length),
        "x" or "xxx" => Padded(date.Parts.DayOfYear, placeholder.Length),
        "k" or "kk" => Padded(date.IsoWeek, placeholder.Length),
        "l" => date.IsLeapYear ? "1" : "0",
        "q" => Padded(date.Quarter, 1),
        "a" => Padded(date.DaysInMonth, 1),

        // The manual says that placeholders ignore case, but the source knows only small letters.
        _ => throw QueryError.Refusal($"the placeholder %{placeholder} of DATE_FORMAT() in capitals"),
    };

    private static string Padded(long number, int digits) => number.ToString($"D{digits}", CultureInfo.InvariantCulture);

    [GeneratedRegex("%(?:yyyyyy|yyyy|yy|m{2,4}|w{3,4}|fff|xxx|dd|hh|ii|ss|kk|[tzwymdhisfxklqaTZWYMDHISFXKLQA&%])?")]
    private static partial Regex Placeholder();
}
