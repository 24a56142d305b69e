using System.Globalization;
using System.Text;
using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Sweeps.Races;

/// <summary>Collects the outcomes of a race sweep, and tells them.</summary>
/// <param name="host">The fixture.</param>
/// <param name="session">The connections.</param>
/// <param name="actions">The two actions.</param>
/// <param name="options">The options.</param>
internal sealed class RaceReport(SweepHost host, WireSession session, IReadOnlyList<RaceAction> actions, RaceOptions options)
{
    private const int ColumnWidth = 62;
    private const int MaxLinesPerRequest = 3;
    private const int MaxListedOrders = 5;

    private readonly List<string> _tried = [];
    private readonly List<string> _unfollowed = [];
    private readonly List<string> _timedOut = [];
    private readonly SortedDictionary<char, string> _actionFailures = [];
    private bool _hasNeededBackground;

    /// <summary>The number of plans that have used the budget.</summary>
    public int PlanCount => _tried.Count + _unfollowed.Count + _timedOut.Count;

    public void AddTried(RaceRun run)
    {
        _tried.Add(RaceStep.Format(run.Steps));
        _hasNeededBackground |= run.HasNeededBackground;
        foreach (var (action, failure) in run.Failures)
        {
            AddFailureOfAction(action, failure);
        }
    }

    public void AddUnfollowed(string plan) => _unfollowed.Add(plan);

    public void AddTimedOut(string order) => _timedOut.Add(order);

    public void AddFailureOfAction(char action, Exception? failure)
    {
        if (failure is not null)
        {
            _actionFailures.TryAdd(action, $"{failure.GetType().Name}: {host.Describe(failure)}");
        }
    }

    /// <exception cref="SweepException">No server has got requests of both actions.</exception>
    public void ThrowIfActionsNeverMeet()
    {
        if (!actions[0].Servers.Overlaps(actions[1].Servers))
        {
            throw CreateInconclusive(
                $"the actions never overlapped on a server. A used {List(actions[0].Servers)}, and B used {List(actions[1].Servers)}");
        }

        static string List(HashSet<string> servers) => string.Join(" and ", servers.Order(StringComparer.Ordinal).DefaultIfEmpty("none"));
    }

    public SweepException CreateSerialFailure(char earlier, Exception failure)
    {
        var text = new StringBuilder();
        var later = earlier == 'A' ? 'B' : 'A';
        text.Append(CultureInfo.InvariantCulture, $"This is no race: the invariant is broken when {later} runs after {earlier} has ended. ")
            .Append(host.Describe(failure));
        AppendFailuresOfActions(text);
        return new SweepException(host.Mask(text.ToString()), [], failure);
    }

    public SweepException CreateFailure(RaceRun run, Exception failure, bool hasRecurred)
    {
        var order = RaceStep.Format(run.Steps);
        var replay = $"new {nameof(RaceOptions)} {{ {nameof(RaceOptions.Only)} = \"{order}\" }}";
        var title = $"order {order}, with {EffectReport.Count(run.Steps[^1].Preemptions, "preemption")}";
        var story = new SequenceStory(title, run.ListRows(), host.Describe(failure), replay) { Edges = ("A", "B") };
        var text = new StringBuilder($"The invariant is broken by {title}: {story.Verdict}\n\n  ");
        text.Append("A".PadRight(ColumnWidth)).Append(" │ B");
        foreach (var row in story.Rows)
        {
            AppendRow(text, row, namesServer: actions.SelectMany(action => action.Servers).Distinct().Count() > 1);
        }

        text.Append("\n\nReplay: ").Append(replay);
        if (!hasRecurred)
        {
            text.Append("\nThe invariant held when this order was repeated, so the failure also depends on something else.");
        }

        SequenceDiagram.AddToBundle(host, [story]);
        return new SweepException(host.Mask(text.ToString()), [order], failure);
    }

    /// <summary>Writes the summary of a sweep that has found no broken order.</summary>
    /// <param name="isExhausted">Whether no plan is left.</param>
    /// <param name="skippedCount">The number of plans that only swap reads.</param>
    /// <exception cref="SweepException">No interleaved order could be followed.</exception>
    public RaceSweepResult Finish(bool isExhausted, int skippedCount)
    {
        if (options.Only is null && _unfollowed.Count > 0 && _tried.Count <= actions.Count)
        {
            throw CreateInconclusive("no interleaved order could be followed. The actions must send the same requests after each reset");
        }

        var isComplete = isExhausted && _unfollowed.Count + _timedOut.Count == 0;
        var bound = $"at most {EffectReport.Count(options.MaxPreemptions, "preemption")}";
        var text = new StringBuilder($"The invariant holds in {EffectReport.Count(_tried.Count, "order")}");
        if (isComplete)
        {
            text.Append(": all with ").Append(bound).Append(skippedCount > 0 ? $", except {skippedCount} that only swap reads." : ".");
        }
        else if (options.Only is not null)
        {
            text.Append(_tried.Count > actions.Count ? $": the serial ones and {options.Only}." : ".");
        }
        else
        {
            text.Append(", which are not all with ").Append(bound).Append('.');
        }

        AppendFailuresOfActions(text);
        var gaps = ListGaps();
        if (!isExhausted && options.Only is null)
        {
            gaps.Insert(0, $"the orders beyond {nameof(RaceOptions.MaxOrders)}, which is {options.MaxOrders}");
        }

        EffectReport.AppendList(text, "Not covered:", gaps);
        var summary = host.Mask(text.ToString());
        host.Write(summary);
        return new RaceSweepResult(_tried, isComplete, summary);
    }

    private static void AppendRow(StringBuilder text, SequenceRow row, bool namesServer)
    {
        var outcome = row.Outcome.Length > 0 ? $" [{row.Outcome}]" : "";
        var request = namesServer && row.To is not null ? $"{row.To}: {row.Text}" : row.Text;
        foreach (var line in Wrap(SequenceRow.Shorten(request, (MaxLinesPerRequest * (ColumnWidth - 10)) - outcome.Length) + outcome))
        {
            text.Append("\n  ").Append((row.From == "A" ? line : "").PadRight(ColumnWidth)).Append(" │");
            text.Append(row.From == "A" ? "" : $" {line}");
        }
    }

    private static IEnumerable<string> Wrap(string text)
    {
        while (text.Length > ColumnWidth)
        {
            var end = text.LastIndexOf(' ', ColumnWidth);
            end = end > ColumnWidth / 2 ? end : ColumnWidth;
            yield return text[..end];
            text = "  " + text[end..].TrimStart();
        }

        yield return text;
    }

    private static string ListOrders(List<string> orders) =>
        string.Join(", ", orders.Take(MaxListedOrders)) + (orders.Count > MaxListedOrders ? ", …" : "");

    private SweepException CreateInconclusive(string reason)
    {
        var text = new StringBuilder($"The race sweep is inconclusive: {reason}.");
        AppendFailuresOfActions(text);
        EffectReport.AppendList(text, "Not covered:", ListGaps());
        return new SweepException(host.Mask(text.ToString()), []);
    }

    private void AppendFailuresOfActions(StringBuilder text)
    {
        foreach (var (action, failure) in _actionFailures)
        {
            text.Append('\n').Append(action).Append(" has thrown in at least one order: ").Append(failure);
        }
    }

    private List<string> ListGaps()
    {
        var gaps = new List<string>();
        if (_unfollowed.Count > 0)
        {
            gaps.Add($"{EffectReport.Count(_unfollowed.Count, "order")} that could not be followed: {ListOrders(_unfollowed)}");
        }

        if (_timedOut.Count > 0)
        {
            gaps.Add($"{EffectReport.Count(_timedOut.Count, "order")} in which an action gave up only because the sweep held the other "
                + $"for long: {ListOrders(_timedOut)}");
        }

        var wire = session.Wire;
        gaps.AddRange(wire.Invoke(() => wire.Unreadable.Select(entry => $"connections to {entry.Key}, because {entry.Value}").ToList()));
        gaps.AddRange(session.ListGaps());
        if (wire.Invoke(() => actions.Any(action => action.ParallelPatterns.Count > 0)))
        {
            gaps.Add("the orders among the requests that one action sends in parallel");
        }

        gaps.Add(_hasNeededBackground
            ? "the orders of background jobs, which ran whenever an action seemed to wait for them"
            : "races with background jobs, which were held");
        gaps.Add("races in memory, and within one statement or batch");
        return gaps;
    }
}
