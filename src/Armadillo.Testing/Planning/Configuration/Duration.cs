using System.Globalization;

namespace Armadillo.Testing.Configuration;

/// <summary>Parses durations with a unit. A bare number is rejected: .NET would read days, people mean seconds or milliseconds.</summary>
internal static class Duration
{
    private static readonly (string Unit, double Milliseconds)[] Units = [("ms", 1), ("s", 1000), ("m", 60_000), ("h", 3_600_000)];

    /// <exception cref="FormatException">The text is not a duration.</exception>
    public static TimeSpan Parse(string text)
    {
        var trimmed = text.Trim();
        if (trimmed.Equals("infinite", StringComparison.OrdinalIgnoreCase))
        {
            return Timeout.InfiniteTimeSpan;
        }

        foreach (var (unit, milliseconds) in Units)
        {
            if (trimmed.EndsWith(unit, StringComparison.OrdinalIgnoreCase)
                && double.TryParse(trimmed[..^unit.Length], NumberStyles.AllowDecimalPoint | NumberStyles.AllowTrailingWhite, CultureInfo.InvariantCulture, out var count)
                && count * milliseconds <= int.MaxValue)
            {
                return TimeSpan.FromMilliseconds(count * milliseconds);
            }
        }

        return trimmed.Contains(':', StringComparison.Ordinal) ? TimeSpan.Parse(trimmed, CultureInfo.InvariantCulture) : throw new FormatException();
    }
}
