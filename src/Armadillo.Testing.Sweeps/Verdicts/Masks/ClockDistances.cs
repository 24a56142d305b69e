using System.Globalization;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>The distances from their runs that the times of one field have in the controls. Rounding would split equal ones.</summary>
internal sealed class ClockDistances
{
    /// <summary>Distances that differ by less, beyond the duration of the run, are equal.</summary>
    public static readonly TimeSpan Resolution = TimeSpan.FromMinutes(1);

    /// <summary>A random distance is hardly ever so many times the longest of a few others.</summary>
    private const int MaxSpread = 20;

    /// <summary>In ascending order.</summary>
    private readonly List<TimeSpan> _known = [TimeSpan.Zero];

    public void Learn(DateTimeOffset time, RunResult run)
    {
        if (FindNearest(time, run) is null)
        {
            _known.Insert(FindPosition(time - run.End), time - run.End);
        }
    }

    /// <summary>Returns a text such as <c>now + 30 d</c>.</summary>
    public string Describe(DateTimeOffset time, RunResult run)
    {
        var distance = FindNearest(time, run) ?? (time - run.End);
        return Math.Round(distance.TotalMinutes) == 0 ? "now" : $"now {Format(distance)}";
    }

    /// <summary>Returns whether a time is much farther from its run than any of the controls, whose distances are random.</summary>
    public bool IsFar(DateTimeOffset time, RunResult run)
    {
        var farthest = Math.Max(Resolution.Ticks, Math.Max(-_known[0].Ticks, _known[^1].Ticks));
        return (time - run.End).Duration().Ticks / MaxSpread > farthest;
    }

    /// <summary>Returns a text such as <c>+ 30 d</c> for a distance of at least a minute.</summary>
    public static string Format(TimeSpan distance)
    {
        var rounded = TimeSpan.FromMinutes(Math.Round(Math.Abs(distance.TotalMinutes)));
        (int Count, string Unit)[] units = [(rounded.Days, "d"), (rounded.Hours, "h"), (rounded.Minutes, "min")];
        var words = units.Where(unit => unit.Count > 0)
            .Select(unit => string.Create(CultureInfo.InvariantCulture, $"{unit.Count} {unit.Unit}"));
        return $"{(distance < TimeSpan.Zero ? '-' : '+')} {string.Join(' ', words)}";
    }

    private int FindPosition(TimeSpan distance)
    {
        var index = _known.BinarySearch(distance);
        return index < 0 ? ~index : index;
    }

    private TimeSpan? FindNearest(DateTimeOffset time, RunResult run)
    {
        var (least, most) = (time - run.End - Resolution, time - run.Start + Resolution);
        var position = FindPosition(time - run.End);
        var neighbors = _known[Math.Max(0, position - 1)..Math.Min(_known.Count, position + 1)];
        var matching = neighbors.FindAll(distance => distance >= least && distance <= most);
        if (matching.Count == 0)
        {
            return null;
        }

        return matching.MinBy(distance => (time - run.End - distance).Duration());
    }
}
