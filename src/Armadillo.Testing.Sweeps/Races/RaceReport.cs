using System.Text;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Sweeps.Diagnoses;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Races;

/// <summary>Collects the outcomes of a race sweep, and reports them.</summary>
internal sealed class RaceReport(SweepSession session, RaceOptions options, RaceConflicts conflicts)
{
    private const int MaxListedOrders = 5;
    private const int MaxSpelledSteps = 24;
    private const string NotRecurred =
        "The result was correct when this order was repeated, so the failure also depends on something else.";
    private const string NotScheduled =
        "No scheduled order has shown this, so it may not replay. The race may be within one statement, or in memory.";

    private readonly List<string> _tried = [];
    private readonly List<string> _unfollowed = [];
    private readonly List<string> _timedOut = [];
    private readonly List<string> _remarks = [];
    private readonly SortedDictionary<char, string> _exceptions = [];
    private readonly SortedSet<string> _heldPolls = new(StringComparer.Ordinal);
    private readonly ReportSecrets _secrets = new();
    private readonly RaceTraces _traces = new(session.Actions.Count);
    private int _freeRunCount;

    /// <summary>The number of plans that have used the budget.</summary>
    public int PlanCount => _tried.Count + _unfollowed.Count + _timedOut.Count;

    public bool IsReplayFollowed { get; set; }

    /// <summary>Whether the budget has ended before the orders with one preemption, which find most races.</summary>
    public bool HasLeftOutEarlyOrders { get; set; }

    private SweepHost Host => session.Host;

    /// <param name="run">The run.</param>
    /// <param name="heldPolls">The requests of jobs that it has held, and that may conflict with the actions.</param>
    public void AddTried(RaceScheduler run, IEnumerable<WireRequest> heldPolls)
    {
        var order = RaceStep.Format(run.Steps);
        if (options.Only is null || !_tried.Contains(order))
        {
            _tried.Add(order);
        }

        _traces.AddIfSerial(run.Steps);
        _heldPolls.UnionWith(heldPolls.Select(poll => poll.Pattern.Name));
        if (run.Traffic.HasReleasedJobs)
        {
            session.Coverage.AddGap(GapKind.Orders, "the orders of background jobs, which ran whenever an action seemed to wait for them");
        }

        if (Host.Servers.Topologies.Any(topology => topology.Activity.Hosts.Any()))
        {
            foreach (var logged in session.ListRequests()
                .Where(logged => logged is { Request.Route: RequestRoute.Entry, WasDuringCheck: false }))
            {
                session.Coverage.AddGap(GapKind.Orders, $"the order of the calls from the test process to {logged.Request.Pattern.Server}");
            }
        }
    }

    public void AddUnfollowed(string plan) => _unfollowed.Add($"\"{plan}\"");

    public void AddTimedOut(string order) => _timedOut.Add(order);

    public void AddFreeRun() => _freeRunCount++;

    public void AddRemark(string text) => _remarks.Add(text);

    public void AddOutcomes(IReadOnlyList<ActionOutcome?> outcomes)
    {
        foreach (var (index, outcome) in outcomes.Index())
        {
            if (outcome?.Exception is { } exception && !_exceptions.ContainsKey(SweepActions.GetLetter(index)))
            {
                _exceptions[SweepActions.GetLetter(index)] = $"{exception.GetType().Name}: {Host.Describe(exception)}";
            }
        }
    }

    /// <exception cref="SweepException">No server has got requests of two actors.</exception>
    public void ThrowIfActionsNeverMeet(RaceKnowledge knowledge)
    {
        var servers = knowledge.Actions.SelectMany(action => action.Servers.Select(session.Clients.GetGroup).Distinct()).ToList();
        if (servers.Distinct().Count() == servers.Count && knowledge.Polls.Count == 0 && knowledge.OneWayServers.Count == 0
            && !knowledge.Actions.Any(action => action.IsParallel))
        {
            var uses = knowledge.Actions.Select(action => $"{action.Letter} used {List(action.Servers)}");
            throw CreateInconclusive($"the actions never overlapped on a server. {string.Join(", and ", uses)}");
        }

        static string List(HashSet<string> servers) => string.Join(" and ", servers.Order(StringComparer.Ordinal).DefaultIfEmpty("none"));
    }

    public SweepException CreateSerialFailure(JudgedRun<RaceScheduler> run)
    {
        var actions = run.Scheduler.Steps.Select(step => step.Action).Distinct().ToList();
        var text = new StringBuilder($"This is no race: the invariant is broken when {actions[^1]} runs after ");
        text.AppendJoin(" and ", actions[..^1]).Append(actions.Count > 2 ? " have" : " has").Append(" ended. ")
            .Append(Host.Describe(run.Failure!));
        AppendExceptions(text);
        return new SweepException(Host.Mask(text.ToString()), [], run.Failure);
    }

    /// <param name="run">The run.</param>
    /// <param name="name">What <see cref="RaceOptions.Only"/> takes to repeat it.</param>
    /// <param name="hasRecurred">Whether a second run has failed too.</param>
    public SweepException CreateFailure(JudgedRun<RaceScheduler> run, string name, bool hasRecurred)
    {
        var (steps, failure) = (run.Scheduler.Steps, run.Failure!);
        var title = $"order {Abbreviate(steps)}, with {SweepText.Count(steps.LastOrDefault()?.Preemptions ?? 0, "preemption")}";
        var table = new RaceTable(steps, conflicts, ListWrongTables(failure));
        var thrown = run.Outcomes.Index().Where(outcome => outcome.Item?.Exception is not null)
            .Select(outcome =>
                SequenceRow.Remark($"{SweepActions.GetLetter(outcome.Index)}", $"throws {outcome.Item!.Exception!.GetType().Name}"))
            .ToList();
        var failed = new FailedRun(title, [.. table.ListRows(), .. thrown], Host.Describe(failure), GetReplay(name))
        {
            Edges = ("A", "B"),
            Events = run.Events,
        };
        _secrets.Learn(failure, failed.Rows.Concat(run.Rows), run.RequestsOfEvents);
        var text = new StringBuilder($"{FindingException.Introduce(failure)} {title}: {failed.Verdict}\n");
        table.AppendTo(text, thrown, Host.GetMask(), _secrets);
        AppendFinding(text, failure);
        var diagnosis = _traces.Diagnose(steps, run.Outcomes, failure);
        diagnosis?.AddTo(text, Host.ActionName);
        var remarks = ListUnreadable().ConvertAll(gap => $"Not shown: {gap}");
        remarks.ForEach(remark => text.Append("\n\n").Append(remark));
        if (Host.NamesOptions)
        {
            text.Append("\n\nReplay: ").Append(failed.Replay);
        }

        if (!hasRecurred)
        {
            text.Append('\n').Append(NotRecurred);
            remarks.Add(NotRecurred);
        }

        var lead = new Lead(diagnosis, table.FindLastWrite());
        return CreateException(
            text, failed, RaceStep.Format(steps), failure, lead, card => card.Draw(table.Draw(thrown, Host.GetMask(), _secrets), remarks));
    }

    /// <summary>Reports a run in which nothing was scheduled, so that its requests cannot be told apart by their actions.</summary>
    /// <param name="title">Names the run.</param>
    /// <param name="failure">What is wrong.</param>
    /// <param name="rows">The requests in the order in which they were observed.</param>
    /// <param name="replay">What <see cref="RaceOptions.Only"/> takes to try again; null when only a whole sweep does.</param>
    public SweepException CreateUnscheduledFailure(string title, Exception failure, List<SequenceRow> rows, string? replay)
    {
        var failed = new FailedRun(title, rows, Host.Describe(failure), replay is null ? "none" : GetReplay(replay));
        var text = new StringBuilder($"{FindingException.Introduce(failure)} {title}: {failed.Verdict}\n\nThe observed order:");
        _secrets.Learn(failure, rows);
        StepList.Append(text, rows.ConvertAll(row => _secrets.Hide(row with { ShortText = row.Text })), Host.GetMask());
        AppendFinding(text, failure);
        text.Append("\n\n").Append(NotScheduled);
        if (replay is not null && Host.NamesOptions)
        {
            text.Append("\nTry again: ").Append(failed.Replay);
        }

        return CreateException(text, failed, replay ?? RaceOptions.FreeRunsName, failure, Lead.None, card =>
            card.Draw(SequenceDiagram.DrawAll([_secrets.Hide(failed)], Host.GetMask(), showsReplay: false), [NotScheduled]));
    }

    /// <summary>Writes the summary of a sweep that has found no wrong result.</summary>
    /// <param name="isReplay">Whether it has tried only what <see cref="RaceOptions.Only"/> names.</param>
    /// <param name="isExhausted">Whether no plan is left.</param>
    /// <param name="skippedCount">The number of plans that only swap steps that cannot conflict.</param>
    /// <exception cref="SweepException">No interleaved order could be followed.</exception>
    public RaceSweepResult Finish(bool isReplay, bool isExhausted, int skippedCount)
    {
        if (!isReplay && _unfollowed.Count > 0 && _tried.Count <= session.Actions.Count && ListUnreadable().Count == 0)
        {
            throw CreateInconclusive("no interleaved order could be followed. The actions must send the same requests after each reset");
        }

        var holds = session.Verdict is null ? "The invariant holds" : "The result equals that of a serial order";
        var summary = session.Summarize();
        var text = new StringBuilder($"{holds}{VerdictSummary.DescribeReservation(summary)} in {SweepText.Count(_tried.Count, "order")}");
        var bound = $"at most {SweepText.Count(options.MaxPreemptions, "preemption")}";
        if (isReplay)
        {
            text.Append(IsReplayFollowed ? $", among them {options.Only}." : ".");
            if (!IsReplayFollowed && options.Only != RaceOptions.FreeRunsName)
            {
                session.Coverage.AddGap(GapKind.Orders, $"\"{options.Only}\", which could not be followed to its end");
            }
        }
        else if (isExhausted && _unfollowed.Count + _timedOut.Count == 0)
        {
            text.Append(": all with ").Append(bound)
                .Append(skippedCount > 0 ? ", except those that only swap steps without a conflict." : ".");
        }
        else if (HasLeftOutEarlyOrders || _unfollowed.Exists(plan => plan.Count(character => character == ';') <= 1))
        {
            text.Append(", but orders with one preemption were left out, and those find most races.");
        }
        else
        {
            text.Append(", which are not all with ").Append(bound).Append('.');
        }

        if (_freeRunCount > 0)
        {
            text.Append("\nIt also does in ").Append(SweepText.Count(_freeRunCount, "free run"))
                .Append(". Races in memory and within one statement show only there, and by chance.");
        }

        _remarks.ForEach(remark => text.Append('\n').Append(remark));
        session.AppendVerdict(text, summary);
        AppendExceptions(text);
        AppendCoverage(text);
        summary.Tried = [.. _tried];
        session.Publish(summary, text);
        return new RaceSweepResult(isExhausted && session.Coverage.Gaps.Count + summary.BlindSpots.Count == 0, summary);
    }

    private static string GetReplay(string name) => $"new {nameof(RaceOptions)} {{ {nameof(RaceOptions.Only)} = {SweepText.Quote(name)} }}";

    private static string Abbreviate(List<RaceStep> steps)
    {
        if (steps.Count <= MaxSpelledSteps)
        {
            return RaceStep.Format(steps);
        }

        var turns = new List<string>();
        for (var index = 0; index < steps.Count;)
        {
            var actor = steps[index].Actor;
            var count = steps.Skip(index).TakeWhile(step => step.Actor == actor).Count();
            turns.Add($"{actor}×{count}");
            index += count;
        }

        return string.Join(' ', turns);
    }

    private static string ListOrders(List<string> orders) =>
        string.Join(", ", orders.Take(MaxListedOrders)) + (orders.Count > MaxListedOrders ? ", …" : "");

    private static HashSet<string> ListWrongTables(Exception failure) =>
        [.. (failure as FindingException)?.Judgement.Differences.Select(row => row.Row.Table.Name.ToLowerInvariant()) ?? []];

    private static void AppendFinding(StringBuilder text, Exception failure)
    {
        if (failure is FindingException finding)
        {
            finding.AppendDetails(text.Append('\n'));
        }
    }

    private List<string> ListUnreadable() => session.Wire.Invoke(session.Wire.ListOrderGaps);

    private SweepException CreateException(
        StringBuilder text, FailedRun run, string point, Exception failure, Lead lead, Func<FindingCard, string> draw)
    {
        SequenceDiagram.AddToBundle(Host, [_secrets.Hide(run)]);
        return new SweepException(_secrets.Hide(Host.Mask(text.ToString())), [point], failure)
        {
            Findings = FindingException.GetLevel(failure),
            Failures = [failure],
            Title = lead.Diagnosis is null ? null : _secrets.Hide(Host.Mask(lead.Diagnosis.Title)),
            Cause = lead.Diagnosis?.Cause,
            Location = lead.Location,
            DrawRuns = () => draw(new FindingCard(run, failure, lead, shown => _secrets.Hide(Host.Mask(shown)))),
        };
    }

    private SweepException CreateInconclusive(string reason)
    {
        var text = new StringBuilder($"The race sweep is inconclusive: {reason}.");
        AppendExceptions(text);
        AppendCoverage(text);
        return new SweepException(Host.Mask(text.ToString()), []) { Observation = Host.Mask(reason.Split(". ")[0]) };
    }

    private void AppendExceptions(StringBuilder text)
    {
        foreach (var (action, exception) in _exceptions)
        {
            text.Append('\n').Append(action).Append(" has thrown in at least one order: ").Append(exception);
        }
    }

    private void AppendCoverage(StringBuilder summary)
    {
        var coverage = session.Coverage;
        if (_unfollowed.Count > 0)
        {
            var text = $"{SweepText.Count(_unfollowed.Count, "order")} that could not be followed: {ListOrders(_unfollowed)}";
            coverage.AddGap(new SweepGap(GapKind.Orders, text)
            {
                Observation = "some orders of the race, in which a request sent other statements than before",
            });
        }

        if (_timedOut.Count > 0)
        {
            const string Cause = "in which an action gave up only because the sweep held another for long";
            var text = $"{SweepText.Count(_timedOut.Count, "order")} {Cause}: {ListOrders(_timedOut)}";
            coverage.AddGap(new SweepGap(GapKind.Orders, text) { Observation = $"orders {Cause}" });
        }

        if (_heldPolls.Count > 0)
        {
            coverage.AddGap(
                GapKind.Orders, $"races with these requests of background jobs, which were held: {string.Join("; ", _heldPolls)}");
        }

        foreach (var gap in ListUnreadable())
        {
            coverage.AddGap(new SweepGap(GapKind.Traffic, gap) { Observation = gap.Split(". ")[0] });
        }

        coverage.AppendTo(summary);
    }
}
