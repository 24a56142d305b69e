using System.Globalization;

namespace Armadillo.Testing.Baselines;

/// <summary>Compares two dumps of a server, whatever the order of their lines.</summary>
internal static class DumpDifference
{
    private const int MaxLines = 20;
    private const int MaxLineLength = 300;

    /// <summary>Returns the first lines that only one of them has, marked as by <c>diff</c>; none when they are equal.</summary>
    /// <param name="baseline">The earlier dump.</param>
    /// <param name="current">The later one.</param>
    /// <param name="mask">Hides passwords; applied before a line is shortened, which could cut one.</param>
    public static IReadOnlyList<string> Find(IReadOnlyList<string> baseline, IReadOnlyList<string> current, Func<string, string> mask)
    {
        List<string> missing = [.. Subtract(baseline, current)];
        List<string> added = [.. Subtract(current, baseline)];
        return [.. Format("-", missing, mask), .. Format("+", added, mask)];
    }

    /// <summary>Returns the lines that the others lack, or have less often.</summary>
    public static IEnumerable<string> Subtract(IReadOnlyList<string> lines, IReadOnlyList<string> others)
    {
        var counts = others.CountBy(line => line, StringComparer.Ordinal).ToDictionary(StringComparer.Ordinal);
        foreach (var line in lines)
        {
            if (counts.GetValueOrDefault(line) > 0)
            {
                counts[line]--;
            }
            else
            {
                yield return line;
            }
        }
    }

    private static IEnumerable<string> Format(string sign, List<string> lines, Func<string, string> mask)
    {
        foreach (var line in lines.Take(MaxLines).Select(mask))
        {
            yield return $"{sign} {(line.Length > MaxLineLength ? line[..MaxLineLength] + "..." : line)}";
        }

        if (lines.Count > MaxLines)
        {
            yield return string.Create(CultureInfo.InvariantCulture, $"{sign} ... and {lines.Count - MaxLines} more lines");
        }
    }
}
