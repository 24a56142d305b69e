using System.Globalization;
using Armadillo.Testing.Bundles;

namespace Armadillo.Testing.Tool.Managing;

/// <summary>Formats the lines of <c>armadillo logs --timestamps</c>.</summary>
internal static class LogTimestamps
{
    /// <summary>Returns the line after its time in UTC (RFC 3339), as <c>docker logs --timestamps</c> does.</summary>
    /// <param name="line">The line.</param>
    /// <param name="startedAt">The time that <see cref="BundleLogLine.At"/> counts from.</param>
    public static string Prefix(BundleLogLine line, DateTimeOffset startedAt)
    {
        if (line.IsTimeUnknown)
        {
            return $"{"(time unknown)",-24} {line.Text}";
        }

        var time = startedAt.AddMilliseconds(line.At).UtcDateTime;
        return string.Create(CultureInfo.InvariantCulture, $"{time:yyyy-MM-ddTHH:mm:ss.fff}Z {line.Text}");
    }
}
