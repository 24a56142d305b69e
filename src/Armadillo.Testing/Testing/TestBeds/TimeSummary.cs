using System.Globalization;

namespace Armadillo.Testing.TestBeds;

/// <summary>Collects the time that a run has spent on what one line could avoid, and says so at its end.</summary>
internal sealed class TimeSummary
{
    private const int MinSlowResets = 4;

    private static readonly TimeSpan _noticeableTime = TimeSpan.FromSeconds(3);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, int> _resetCounts = [];
    private readonly List<(string Fixture, TimeLoss Loss, TimeSpan Time)> _slowResets = [];
    private readonly List<(string Fixture, TimeLoss Loss, TimeSpan Time)> _slowStarts = [];

    public void CountReset(string fixture)
    {
        lock (_lock)
        {
            _resetCounts[fixture] = _resetCounts.GetValueOrDefault(fixture) + 1;
        }
    }

    public void AddSlowReset(string fixture, TimeLoss loss, TimeSpan time)
    {
        lock (_lock)
        {
            _slowResets.Add((fixture, loss, time));
        }
    }

    public void AddSlowStart(string fixture, TimeLoss loss, TimeSpan time)
    {
        lock (_lock)
        {
            _slowStarts.Add((fixture, loss, time));
        }
    }

    /// <summary>Returns a line for each cause; none for a healthy run.</summary>
    public List<string> Describe()
    {
        var lines = new List<string>();
        lock (_lock)
        {
            foreach (var (fixture, loss, count, time) in Add(_slowResets))
            {
                // Some tests break their servers on purpose, and no setting makes those resets faster.
                var total = Math.Max(count, _resetCounts.GetValueOrDefault(fixture));
                if (loss.IsAlwaysAvoidable || (count >= MinSlowResets && count * 3 >= total))
                {
                    lines.Add(Format(fixture, $"{count} of {total} resets were slow", time, loss));
                }
            }

            foreach (var (fixture, loss, _, time) in Add(_slowStarts))
            {
                lines.Add(Format(fixture, "the baseline was captured late", time, loss));
            }
        }

        return lines;
    }

    private static IEnumerable<(string Fixture, TimeLoss Loss, int Count, TimeSpan Time)> Add(
        List<(string Fixture, TimeLoss Loss, TimeSpan Time)> entries) =>
        from entry in entries
        group entry.Time.Ticks by (entry.Fixture, entry.Loss) into times
        let time = TimeSpan.FromTicks(times.Sum())
        where time >= _noticeableTime
        select (times.Key.Fixture, times.Key.Loss, times.Count(), time);

    private static string Format(string fixture, string what, TimeSpan time, TimeLoss loss) =>
        string.Create(CultureInfo.InvariantCulture, $"[{fixture}] {what} ({time.TotalSeconds:0} s), because {loss.Cause}. {loss.Remedy}");
}

/// <summary>Why time was lost, and the sentence that says what to change.</summary>
internal sealed record TimeLoss(string Cause, string Remedy)
{
    /// <summary>Whether no test causes it on purpose, so that it is worth a line however few of the resets it affects.</summary>
    public bool IsAlwaysAvoidable { get; init; }
}
