using System.Globalization;

namespace Armadillo.Testing;

/// <summary>The value of the setting <see cref="ArmadilloOptions.SweepShard"/>.</summary>
/// <param name="Number">Which part a run has, from 1.</param>
/// <param name="Count">The number of parts.</param>
internal sealed record SweepShard(int Number, int Count)
{
    public static SweepShard Whole { get; } = new(1, 1);

    public bool IsWhole => Count == 1;

    /// <returns>Null when the setting is malformed.</returns>
    public static SweepShard? TryParse(string? setting)
    {
        if (string.IsNullOrEmpty(setting))
        {
            return Whole;
        }

        if (setting.Split('/', StringSplitOptions.TrimEntries) is not [var first, var second])
        {
            return null;
        }

        var (number, count) = (ParseOrZero(first), ParseOrZero(second));
        return number >= 1 && number <= count ? new SweepShard(number, count) : null;
    }

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"shard {Number} of {Count}");

    private static int ParseOrZero(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value) ? value : 0;
}
