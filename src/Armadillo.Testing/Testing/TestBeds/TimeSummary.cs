using System.Globalization;
using Armadillo.Testing.Hints;

namespace Armadillo.Testing.TestBeds;

/// <summary>Collects the time that a run has spent on what one line could avoid, and says so at its end.</summary>
internal sealed class TimeSummary
{
    private const int MinSlowResets = 4;

    /// <summary>So many are worth a line even if a fast machine has needed little time for them.</summary>
    private const int NoticeableCount = 15;

    private static readonly TimeSpan _noticeableTime = TimeSpan.FromSeconds(3);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, int> _resetCounts = [];
    private readonly List<(string Fixture, TimeLoss Loss, TimeSpan Time)> _slowResets = [];
    private readonly List<(string Fixture, TimeLoss Loss, TimeSpan Time)> _slowStarts = [];

    /// <summary>What the time of all resets was spent on.</summary>
    private readonly Dictionary<(string Fixture, TimeLoss Loss), TimeSpan> _costs = [];

    /// <summary>For each test bed: how long at least one test was waiting for it, and the latest cause.</summary>
    private readonly Dictionary<long, (string Fixture, TimeLoss Loss, TimeSpan Time)> _waits = [];

    /// <summary>The first change of a schema for each remedy. It stands for the later ones.</summary>
    private readonly Dictionary<(string Fixture, string? Remedy), TimeLoss> _firstSchemaChanges = [];
    private readonly HashSet<(string Fixture, TimeLoss Loss)> _variedCauses = [];
    private TimeSpan _resetTime;
    private TimeSpan _testTime;

    public EqualStarts EqualStarts { get; } = new();

    /// <summary>Counts a test that was followed by a reset.</summary>
    /// <param name="time">How long it had the servers, including the reset.</param>
    public void CountTest(TimeSpan time)
    {
        lock (_lock)
        {
            _testTime += time;
        }
    }

    public void CountReset(string fixture, TimeSpan time)
    {
        lock (_lock)
        {
            _resetCounts[fixture] = _resetCounts.GetValueOrDefault(fixture) + 1;
            _resetTime += time;
        }
    }

    /// <summary>Adds what a part of a reset was spent on.</summary>
    public void AddCost(string fixture, TimeLoss loss, TimeSpan time)
    {
        lock (_lock)
        {
            _costs[(fixture, loss)] = _costs.GetValueOrDefault((fixture, loss)) + time;
        }
    }

    public void AddSlowReset(string fixture, TimeLoss loss, TimeSpan time)
    {
        lock (_lock)
        {
            var kind = loss.IsSchemaChange ? GetFirstOfKind(fixture, loss) : loss;
            _slowResets.Add((fixture, kind, time));
            AddCost(fixture, kind, time);
        }
    }

    public void AddSlowStart(string fixture, TimeLoss loss, TimeSpan time)
    {
        lock (_lock)
        {
            _slowStarts.Add((fixture, loss, time));
        }
    }

    public void AddWait(string fixture, TimeLoss loss, long testBed, TimeSpan time)
    {
        lock (_lock)
        {
            _waits[testBed] = (fixture, loss, _waits.GetValueOrDefault(testBed).Time + time);
        }
    }

    /// <summary>Returns a line for each cause; none for a healthy run.</summary>
    /// <param name="runTime">How long the run took.</param>
    public List<string> Describe(TimeSpan runTime)
    {
        var lines = new List<string>();
        var named = new List<(string Fixture, TimeLoss Loss)>();
        lock (_lock)
        {
            foreach (var (fixture, loss, count, time) in Add(_slowResets))
            {
                // Some tests break their servers on purpose, and no setting makes those resets faster.
                var total = Math.Max(count, _resetCounts.GetValueOrDefault(fixture));
                if (loss.IsAlwaysAvoidable || (count >= MinSlowResets && count * 3 >= total))
                {
                    lines.Add(Format(fixture, $"{count} of {total} resets were slow", time, Generalize(fixture, loss)));
                    named.Add((fixture, loss));
                }
            }

            if (DescribeLargestCost(runTime, named) is { } largestCost)
            {
                lines.Add(largestCost);
            }

            foreach (var (fixture, loss, _, time) in Add(_slowStarts))
            {
                lines.Add(Format(fixture, "the baseline was captured late", time, loss));
            }

            foreach (var (fixture, loss, count, time) in EqualStarts.List().Where(starts => IsMuch(starts.Time)))
            {
                lines.Add(Format(fixture, $"{count} equal topologies were started", time, loss));
            }

            var longWaits = _waits.Values.Where(wait => IsMuch(wait.Time));
            foreach (var (fixture, loss, time) in longWaits.OrderByDescending(wait => wait.Time).DistinctBy(wait => wait.Fixture))
            {
                var what = FormattableString.Invariant($"tests waited for their turn during {100 * time / runTime:0}% of the run");
                lines.Add(Format(fixture, what, time, loss));
            }
        }

        return lines;

        bool IsMuch(TimeSpan time) => time >= _noticeableTime && time > runTime / 4;
    }

    /// <summary>Returns a line if resets took over a quarter of the run, unless their largest cost has been named already.</summary>
    private string? DescribeLargestCost(TimeSpan runTime, List<(string Fixture, TimeLoss Loss)> named)
    {
        // The resets of several topologies overlap, and so do their tests.
        var whole = runTime > _testTime ? runTime : _testTime;
        if (_costs.Count == 0 || _resetTime < _noticeableTime || _resetTime <= whole / 4)
        {
            return null;
        }

        var ((fixture, loss), time) = _costs.MaxBy(cost => cost.Value);
        if (named.Contains((fixture, loss)))
        {
            return null;
        }

        var share = Math.Min(100, 100 * _resetTime / whole);
        var part = Math.Min(time.TotalSeconds, _resetTime.TotalSeconds);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"[{fixture}] resets took {share:0}% of the run ({_resetTime.TotalSeconds:0.0} s), "
            + $"{part:0.0} s of that because {Generalize(fixture, loss)}");
    }

    private TimeLoss GetFirstOfKind(string fixture, TimeLoss loss)
    {
        _firstSchemaChanges.TryAdd((fixture, loss.Remedy), loss);
        var first = _firstSchemaChanges[(fixture, loss.Remedy)];
        if (first != loss)
        {
            _variedCauses.Add((fixture, first));
        }

        return first;
    }

    private TimeLoss Generalize(string fixture, TimeLoss loss) =>
        _variedCauses.Contains((fixture, loss)) ? loss with { Cause = $"{loss.Cause}, or made a similar change" } : loss;

    private static IEnumerable<(string Fixture, TimeLoss Loss, int Count, TimeSpan Time)> Add(
        List<(string Fixture, TimeLoss Loss, TimeSpan Time)> entries) =>
        from entry in entries
        group entry.Time.Ticks by (entry.Fixture, entry.Loss) into times
        let time = TimeSpan.FromTicks(times.Sum())
        where time >= _noticeableTime || times.Count() >= NoticeableCount
        select (times.Key.Fixture, times.Key.Loss, times.Count(), time);

    private static string Format(string fixture, string what, TimeSpan time, TimeLoss loss) =>
        string.Create(CultureInfo.InvariantCulture, $"[{fixture}] {what} ({time.TotalSeconds:0} s), because {loss}");
}
