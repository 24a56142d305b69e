using System.Globalization;

namespace Armadillo.Testing.Configuration;

/// <summary>Parses amounts of memory with a unit, for example <c>512MiB</c>.</summary>
internal static class ByteSize
{
    private static readonly (string Unit, int Shift)[] Units = [("KiB", 10), ("MiB", 20), ("GiB", 30)];

    /// <exception cref="FormatException">The text is not an amount of memory.</exception>
    public static long Parse(string text)
    {
        var (unit, shift) = Units.FirstOrDefault(u => text.EndsWith(u.Unit, StringComparison.OrdinalIgnoreCase));
        return long.TryParse(text.AsSpan()[..^(unit?.Length ?? 0)], NumberStyles.AllowTrailingWhite, CultureInfo.InvariantCulture, out var count) && count <= long.MaxValue >> shift
            ? count << shift
            : throw new FormatException();
    }
}
