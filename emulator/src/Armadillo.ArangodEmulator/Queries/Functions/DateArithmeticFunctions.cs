using System.Globalization;
using System.Text.RegularExpressions;
using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Functions;

/// <summary>Shifts, rounds and compares dates. With a time zone, the calculation is done in its local time.</summary>
internal static partial class DateArithmeticFunctions
{
    // Any longer shift leaves the range of dates, and a much longer one would overflow.
    private const double MaxShift = 1e15;

    public static AqlFunction? Find(string name) => name switch
    {
        "DATE_ADD" => new(2, 4, static call => Shift(call, sign: 1)),
        "DATE_SUBTRACT" => new(2, 4, static call => Shift(call, sign: -1)),
        "DATE_TRUNC" => new(2, 3, Truncate),
        "DATE_ROUND" => new(3, 4, Round),
        "DATE_DIFF" => new(3, 6, Difference),
        "DATE_COMPARE" => new(3, 6, Compare),
        _ => null,
    };

    /// <summary>Changes the first argument. A change that returns null gets the warning for an invalid date.</summary>
    private static AqlValue InLocalTime(Call call, int zoneIndex, Func<AqlDate, AqlDate?> change)
    {
        if (call.DateAt(0) is not { } date || call.ZoneAt(zoneIndex) is not { } zone)
        {
            return AqlValue.Null;
        }

        return change(zone.ToLocal(date)) is { IsInRange: true } changed ? call.ToIso8601(zone.ToUtc(changed)) : call.InvalidDate();
    }

    private static AqlValue Shift(Call call, int sign)
    {
        if (call.Count < 4 && call[1].AsString is { } duration)
        {
            return InLocalTime(call, 2, date => AddDuration(date, duration, sign));
        }

        if (!call[1].IsNumber || call[2].AsString is null)
        {
            return call.InvalidArgument();
        }

        return InLocalTime(call, 3, date => call.UnitAt(2) is { } unit ? AddUnits(date, call[1].Number * sign, unit) : null);
    }

    /// <summary>As in the source, a fraction of a year becomes months, and a fraction of a month a share of 30 days.</summary>
    private static AqlDate? AddUnits(AqlDate date, double amount, DateUnit unit)
    {
        if (Math.Abs(amount) * unit.Length() > MaxShift)
        {
            return null;
        }

        if (unit < DateUnit.Month)
        {
            return date.Add((long)(amount * unit.Length()));
        }

        var years = unit == DateUnit.Year ? (long)amount : 0;
        var months = unit == DateUnit.Year ? (amount - years) * 12 : amount;
        return date.AddMonths((years * 12) + (long)months).Add((long)(months % 1 * 30 * AqlDate.Day));
    }

    private static AqlDate? AddDuration(AqlDate date, string duration, int sign)
    {
        var match = Duration().Match(duration);
        if (!match.Success)
        {
            return null;
        }

        var milliseconds = long.Parse(match.Groups["fraction"].Value.PadRight(3, '0'), CultureInfo.InvariantCulture);
        foreach (var unit in (DateUnit[])[DateUnit.Week, DateUnit.Day, DateUnit.Hour, DateUnit.Minute, DateUnit.Second])
        {
            milliseconds += Amount(unit) * unit.Length();
        }

        var months = (Amount(DateUnit.Year) * 12) + Amount(DateUnit.Month);
        if ((double)months * DateUnit.Month.Length() > MaxShift)
        {
            return null;
        }

        return date.AddMonths(sign * months).Add(sign * milliseconds);

        long Amount(DateUnit unit) => long.Parse("0" + match.Groups[unit.ToString()].Value, CultureInfo.InvariantCulture);
    }

    private static AqlValue Truncate(Call call)
    {
        if (call[1].AsString is null)
        {
            return call.InvalidArgument();
        }

        return InLocalTime(call, 2, date => call.UnitAt(1) switch
        {
            null or DateUnit.Week => null,
            DateUnit.Year => AqlDate.FromCalendar(date.Year, 1, 1),
            DateUnit.Month => AqlDate.FromCalendar(date.Year, date.Parts.Month, 1),
            { } unit => date.Truncate(unit.Length()),
        });
    }

    private static AqlValue Round(Call call)
    {
        if (!call[1].IsNumber || call[1].ToInteger() <= 0 || call.UnitAt(2) is not (<= DateUnit.Day and { } unit))
        {
            return call.InvalidArgument();
        }

        if (call[2].AsString!.Any(char.IsUpper))
        {
            // The manual says that the unit ignores case, but the source knows only small letters.
            throw QueryError.Refusal("a unit of DATE_ROUND() in capitals");
        }

        // Like the source, this rounds towards 1970.
        var bucket = (long)Math.Min((double)call[1].ToInteger() * unit.Length(), MaxShift);
        return InLocalTime(call, 3, date => new AqlDate(date.Timestamp / bucket * bucket));
    }

    private static AqlValue Difference(Call call)
    {
        var hasFlag = call[3].IsBool;
        if (LocalPair(call, hasFlag ? 4 : 3) is not var (first, second))
        {
            return AqlValue.Null;
        }

        if (call.UnitAt(2) is not { } unit)
        {
            return call[2].AsString is null ? call.InvalidArgument() : call.InvalidDate();
        }

        var difference = (double)(second.Timestamp - first.Timestamp) / unit.Length();
        return hasFlag && call[3].IsTrue ? difference : Math.Round(difference, MidpointRounding.AwayFromZero);
    }

    private static AqlValue Compare(Call call)
    {
        if (LocalPair(call, call.UnitAt(3) is null ? 3 : 4) is not var (first, second))
        {
            return AqlValue.Null;
        }

        if (call.UnitAt(2) is not { } largest)
        {
            return call.InvalidArgument();
        }

        var smallest = call.UnitAt(3) ?? largest;
        if (smallest > largest || largest == DateUnit.Week)
        {
            // The manual and the source disagree about these.
            throw QueryError.Refusal("DATE_COMPARE() of weeks, or with the smaller unit first");
        }

        return Enum.GetValues<DateUnit>()
            .Where(unit => unit >= smallest && unit <= largest && unit != DateUnit.Week)
            .All(unit => PartOf(first, unit) == PartOf(second, unit));
    }

    /// <summary>Returns the first two arguments in local time. If only one zone is given, it applies to both.</summary>
    private static (AqlDate First, AqlDate Second)? LocalPair(Call call, int zoneIndex)
    {
        if (call.DateAt(0) is not { } first || call.DateAt(1) is not { } second || call.ZoneAt(zoneIndex) is not { } firstZone)
        {
            return null;
        }

        if (call.Count > zoneIndex + 2)
        {
            call.InvalidArgument();
            return null;
        }

        var secondZone = call.Count > zoneIndex + 1 ? call.ZoneAt(zoneIndex + 1) : firstZone;
        return secondZone is null ? null : (firstZone.ToLocal(first), secondZone.ToLocal(second));
    }

    private static int PartOf(AqlDate date, DateUnit unit) => unit switch
    {
        DateUnit.Year => date.Year,
        DateUnit.Month => date.Parts.Month,
        DateUnit.Day => date.Parts.Day,
        DateUnit.Hour => date.Parts.Hour,
        DateUnit.Minute => date.Parts.Minute,
        DateUnit.Second => date.Parts.Second,
        _ => date.Parts.Millisecond,
    };

    [GeneratedRegex(
        """
        ^P(?!\z) ((?<Year>[0-9]{1,9})Y)? ((?<Month>[0-9]{1,9})M)? ((?<Week>[0-9]{1,9})W)? ((?<Day>[0-9]{1,9})D)?
        (T ((?<Hour>[0-9]{1,9})H)? ((?<Minute>[0-9]{1,10})M)? ((?<Second>[0-9]{1,10}) ([.,](?<fraction>[0-9]{1,3}))? S)?)?\z
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Duration();
}
