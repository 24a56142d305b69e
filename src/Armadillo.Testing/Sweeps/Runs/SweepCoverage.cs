using System.Text;

namespace Armadillo.Testing.Sweeps;

/// <summary>Collects what a sweep could not see or try, and what a timer has decided instead of an event.</summary>
internal sealed class SweepCoverage
{
    private const int MaxDecisions = 8;

    private readonly List<string> _gaps = [];
    private readonly SortedSet<string> _timerDecisions = new(StringComparer.Ordinal);

    public IReadOnlyList<string> Gaps => _gaps;

    public void AddGap(string text)
    {
        if (!_gaps.Contains(text))
        {
            _gaps.Add(text);
        }
    }

    public void AddTimerDecisions(IEnumerable<string> decisions) => _timerDecisions.UnionWith(decisions);

    /// <summary>Appends both lists, each unless it is empty.</summary>
    public void AppendTo(StringBuilder text, params IEnumerable<string> furtherGaps)
    {
        if (_timerDecisions.Count > 0)
        {
            var rest = _timerDecisions.Count - MaxDecisions;
            text.AppendList("Decided by a timer:", _timerDecisions.Take(MaxDecisions).Concat(rest > 0 ? [$"and {rest} more"] : []));
        }

        if (_gaps.Concat(furtherGaps).ToList() is [_, ..] gaps)
        {
            text.AppendList("Not covered:", gaps);
        }
    }
}
