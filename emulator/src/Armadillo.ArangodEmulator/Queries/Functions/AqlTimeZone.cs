using Armadillo.ArangodEmulator.Queries.Errors;

namespace Armadillo.ArangodEmulator.Queries.Functions;

/// <summary>Converts between UTC and the local time of an IANA time zone, by the machine's time zone database.</summary>
internal sealed class AqlTimeZone(TimeZoneInfo zone)
{
    // Before this year, many zones had offsets with seconds, which .NET rounds to minutes.
    private const int FirstYear = 1940;
    private const int LastYear = 9998;

    public static AqlTimeZone Utc { get; } = new(TimeZoneInfo.Utc);

    public static AqlTimeZone Find(string name)
    {
        if (name == "UTC")
        {
            return Utc;
        }

        // .NET ignores case, and also knows the names of Windows.
        if (TimeZoneInfo.TryFindSystemTimeZoneById(name, out var zone) && zone.HasIanaId && zone.Id == name)
        {
            return new AqlTimeZone(zone);
        }

        if (!TimeZoneInfo.TryFindSystemTimeZoneById("Europe/Berlin", out _))
        {
            throw QueryError.Refusal($"the time zone '{name}' on a machine without the IANA time zone database");
        }

        throw new QueryError(4, $"{name} not found in timezone database") { Status = 500 };
    }

    public AqlDate ToLocal(AqlDate utc) => utc.Add(OffsetAt(utc));

    /// <exception cref="QueryError">As in arangod, the local time is skipped or repeated by a change of the clocks.</exception>
    public AqlDate ToUtc(AqlDate local)
    {
        long[] nearbyOffsets = [OffsetAt(local.Add(-AqlDate.Day)), OffsetAt(local.Add(AqlDate.Day))];
        var candidates = nearbyOffsets.Distinct().Select(offset => local.Add(-offset)).Where(utc => ToLocal(utc) == local).ToList();
        if (candidates is [var only])
        {
            return only;
        }

        throw new QueryError(4, $"{local} is {(candidates.Count == 0 ? "in a gap" : "ambiguous")} in {zone.Id}") { Status = 500 };
    }

    private long OffsetAt(AqlDate utc)
    {
        if (this == Utc)
        {
            return 0;
        }

        if (utc.Year is < FirstYear or > LastYear)
        {
            throw QueryError.Refusal($"time zones before {FirstYear} or after {LastYear}");
        }

        return (long)zone.GetUtcOffset(DateTimeOffset.FromUnixTimeMilliseconds(utc.Timestamp)).TotalMilliseconds;
    }
}
