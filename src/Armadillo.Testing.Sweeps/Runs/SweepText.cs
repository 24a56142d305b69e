using System.Globalization;
using System.Text;

namespace Armadillo.Testing.Sweeps;

/// <summary>Phrases that all reports of sweeps use.</summary>
internal static class SweepText
{
    public static string Count(int count, string noun) =>
        string.Create(CultureInfo.InvariantCulture, $"{count} {noun}{(count == 1 ? "" : "s")}");

    /// <summary>Returns a text as a C# string literal.</summary>
    public static string Quote(string text) => $"\"{text.Replace("\\", "\\\\").Replace("\"", "\\\"")}\"";

    public static void AppendList(this StringBuilder text, string heading, IEnumerable<string> items)
    {
        text.Append('\n').Append(heading);
        foreach (var item in items)
        {
            text.Append("\n  - ").Append(item);
        }
    }
}
