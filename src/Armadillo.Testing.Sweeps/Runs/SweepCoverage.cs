using System.Text;

namespace Armadillo.Testing.Sweeps;

/// <summary>Collects what a sweep could not see or try, and what a timer has decided instead of an event.</summary>
internal sealed class SweepCoverage
{
    private const int MaxDecisions = 8;

    private readonly List<SweepGap> _gaps = [];
    private readonly SortedSet<string> _timerDecisions = new(StringComparer.Ordinal);

    public IReadOnlyList<SweepGap> Gaps => _gaps;

    public void AddGap(GapKind kind, string text) => AddGap(new SweepGap(kind, text));

    public void AddGap(SweepGap gap)
    {
        if (!_gaps.Exists(known => known.Kind == gap.Kind && known.Text == gap.Text))
        {
            _gaps.Add(gap);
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

        if (_gaps.Select(gap => gap.Advice is null ? gap.Text : $"{gap.Text}. {gap.Advice}").Concat(furtherGaps).ToList() is [_, ..] gaps)
        {
            text.AppendList("Not covered:", gaps);
        }
    }
}
