using System.Collections.Concurrent;
using System.ComponentModel;

namespace Armadillo.Testing.Records;

/// <summary>
/// Decides where a reset leaves the sequences and auto-increment counters of a server, so that no test gets the IDs of an earlier one.
/// </summary>
/// <remarks>A position is the next value of a counter. For a counter that descends, pass all positions negated.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class AdvancingCounters
{
    private readonly ConcurrentDictionary<string, CounterMark> _marks;
    private readonly Func<CounterReset> _getReset;

    /// <param name="marks">The positions so far, which all baselines of the server share.</param>
    /// <param name="getReset">Returns the purpose of the current reset.</param>
    internal AdvancingCounters(ConcurrentDictionary<string, CounterMark> marks, Func<CounterReset> getReset)
    {
        _marks = marks;
        _getReset = getReset;
    }

    /// <summary>Records how far a counter has come. Call this before the reset changes the counter.</summary>
    /// <param name="name">A name that is unique on the server.</param>
    /// <param name="baseline">The position at the baseline.</param>
    /// <param name="current">The current position.</param>
    /// <param name="last">The last value that the counter can hand out.</param>
    public void Observe(string name, Int128 baseline, Int128 current, Int128 last)
    {
        var leavesTooFewValues = current - baseline > last - current;
        var isInRangeOfSweep = baseline < KeyRanges.Minimum && current >= KeyRanges.Minimum;
        if (leavesTooFewValues || isInRangeOfSweep)
        {
            return;
        }

        var mark = _marks.GetValueOrDefault(name, new CounterMark(baseline, baseline));
        _marks[name] = mark with { Furthest = Int128.Max(mark.Furthest, current) };
    }

    /// <summary>Returns whether the current reset must advance a counter even if nothing has used it since the last reset.</summary>
    /// <param name="name">A name that is unique on the server.</param>
    public bool IsBehind(string name) =>
        _getReset() == CounterReset.NextTest && _marks.TryGetValue(name, out var mark) && mark.AtTestStart < mark.Furthest;

    /// <summary>Returns the position that the current reset must give a counter, which is never before the baseline.</summary>
    /// <param name="name">A name that is unique on the server.</param>
    /// <param name="baseline">The position at the baseline.</param>
    public Int128 ChoosePosition(string name, Int128 baseline)
    {
        if (!_marks.TryGetValue(name, out var mark))
        {
            return baseline;
        }

        switch (_getReset())
        {
            case CounterReset.NextTest:
                _marks[name] = mark with { AtTestStart = mark.Furthest };
                return Int128.Max(baseline, mark.Furthest);
            case CounterReset.NextRunOfSweep:
                return Int128.Max(baseline, mark.AtTestStart);
            case CounterReset.NextSeed:
                _marks.TryRemove(name, out _);
                return baseline;
            default:
                return baseline;
        }
    }
}

/// <summary>The purpose of a reset.</summary>
internal enum CounterReset
{
    /// <summary>The counters continue after all values so far.</summary>
    NextTest,

    /// <summary>The runs of a sweep are compared, so each begins with the same positions.</summary>
    NextRunOfSweep,

    /// <summary>A request of the test is replayed with the positions that it had.</summary>
    Checkpoint,

    /// <summary>Another fixture takes the servers over, and its seed must get the same IDs as on new servers.</summary>
    NextSeed,
}

/// <summary>The position of a counter when the current test began, and the furthest one so far.</summary>
internal readonly record struct CounterMark(Int128 AtTestStart, Int128 Furthest);
