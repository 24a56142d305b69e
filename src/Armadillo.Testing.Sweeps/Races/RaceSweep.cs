using System.Diagnostics;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Races;

/// <summary>Tries actions in their serial orders, then in the interleaved ones, and then lets them run freely at the same time.</summary>
internal sealed class RaceSweep
{
    /// <summary>A run is repeated when it has left its plan, or has shown something new about the actions.</summary>
    private const int MaxAttempts = 4;

    /// <summary>So often must a serial order fail until the failure is called no race.</summary>
    private const int SerialFailures = 3;

    /// <summary>So many free runs are made even if they take longer than their share of the budget.</summary>
    private const int MinFreeRuns = 10;

    private readonly SweepSession _session;
    private readonly RaceOptions _options;
    private readonly RaceKnowledge _knowledge;
    private readonly UndisturbedRuns _undisturbed;
    private readonly RaceConflicts _conflicts;
    private readonly RaceOrders _orders;
    private readonly RaceReport _report;
    private readonly CollectedFindings? _collected;

    /// <summary>The worst finding so far whose data is right. The search goes on, because another order may leave wrong data.</summary>
    private (SweepFindings Level, Func<SweepException> Report)? _minorFinding;

    private RaceSweep(SweepSession session, RaceOptions options, RaceConflicts conflicts, SweepSubject subject)
    {
        (_session, _options, _conflicts, _collected) = (session, options, conflicts, subject.Collected);
        _knowledge = new RaceKnowledge(Host.Timing, session.Housekeeping, session.Actions.Count);
        _undisturbed = new UndisturbedRuns(session, _knowledge, options.RecoveryTimeout);
        _orders = new RaceOrders(options.MaxPreemptions, conflicts) { SkipsMirrorImages = subject.AreInterchangeable };
        _report = new RaceReport(session, options, conflicts);
    }

    private SweepHost Host => _session.Host;

    public static async Task<RaceSweepResult> RunAsync(SweepHost host, SweepSubject subject, RaceOptions options)
    {
        var session = await SweepSession.BeginAsync(host, subject).ConfigureAwait(false);
        await using var endsSession = session.ConfigureAwait(false);
        await session.PrepareAsync().ConfigureAwait(false);
        await session.LearnHousekeepingAsync().ConfigureAwait(false);
        var conflicts = new RaceConflicts(session.Clients.GetGroup, session.Data.Schemas);
        var result = await new RaceSweep(session, options, conflicts, subject).RunAsync().ConfigureAwait(false);
        subject.Collected?.AddGaps(session.Coverage);
        return result;
    }

    private async Task<RaceSweepResult> RunAsync()
    {
        await _undisturbed.RunAsync().ConfigureAwait(false);
        await _session.EndFirstRunsAsync().ConfigureAwait(false);
        await _session.Data.ReadSchemasAsync().ConfigureAwait(false);
        _session.FindBypasses(Host.Servers.Topologies
            .SelectMany(topology => topology.Instances.Where(instance => WireClients.IsApplication(topology, instance))));
        _undisturbed.Requests.ForEach(known => _orders.AddKnown(known.Action.ToString(), known.Request));
        foreach (var poll in _session.Housekeeping.Requests.Where(IsSchedulable))
        {
            _knowledge.Polls.Add(poll);
        }

        foreach (var (index, poll) in _knowledge.Polls.Index())
        {
            _orders.AddKnown(RaceKnowledge.GetJobName(index), poll);
        }

        _knowledge.PassingReads = new PassingReads(_undisturbed.Requests, _knowledge, _conflicts);
        _orders.LimitsAllSwitches = !_knowledge.PassingReads.IsEmpty;
        var serial = new List<(RacePlan Plan, List<RaceStep>? Order)>();
        foreach (var action in _knowledge.Actions)
        {
            var plan = RacePlan.StartWith(action.Letter.ToString());
            serial.Add((plan, await TryAsync(plan).ConfigureAwait(false)));
        }

        _report.ThrowIfActionsNeverMeet(_knowledge);
        foreach (var (index, (plan, order)) in serial.Index().Where(entry => entry.Item.Order is not null))
        {
            _orders.AddBranches(plan, order!, isFirst: index == 0);
        }

        var isReplayed = _options.Only is { } only && await ReplayAsync(only).ConfigureAwait(false);
        var isExhausted = !isReplayed && await SearchAsync().ConfigureAwait(false);
        if (!isReplayed || _options.Only == RaceOptions.FreeRunsName)
        {
            await RunFreelyAsync().ConfigureAwait(false);
        }

        if (_undisturbed.Failure is var (letters, failure, rows))
        {
            throw _report.CreateUnscheduledFailure(
                $"a run of {SerialOrders.Describe(letters)}", failure, rows, replay: null);
        }

        if (_minorFinding is { } minor)
        {
            throw minor.Report();
        }

        if (_orders.SkipsMirrorImages)
        {
            _report.AddRemark("A and B are copies of one request, so each order that A begins also stands for the one that B begins.");
        }

        _knowledge.ListGaps().ToList().ForEach(gap => _session.Coverage.AddGap(GapKind.Orders, gap));
        return _report.Finish(isReplayed, isExhausted, _orders.SkippedCount);

        bool IsSchedulable(WireRequest poll) => poll is { IsOutgoing: false, MayWait: false } && _orders.IsContested("", poll);
    }

    /// <returns>False when the name no longer identifies an order, so that all must be tried.</returns>
    private async Task<bool> ReplayAsync(string only)
    {
        if (only == RaceOptions.FreeRunsName)
        {
            return true;
        }

        var replay = new RaceReplay(only);
        var plan = RacePlan.StartWith(replay.First);
        while (plan is not null && await TryAsync(plan).ConfigureAwait(false) is { } order)
        {
            plan = replay.Continue(plan, order);
        }

        if (replay.ChangedRequest is { } request)
        {
            _report.AddRemark(
                $"{nameof(RaceOptions.Only)} names {request}, which the code no longer sends like that. All orders were tried.");
            return false;
        }

        _report.IsReplayFollowed = plan is null && replay.IsFollowed;
        return true;
    }

    /// <returns>Whether no order is left.</returns>
    private async Task<bool> SearchAsync()
    {
        // Orders with one preemption find most races. By default no clock limits them, so a busy machine changes no result.
        var budget = Host.Deadlines.Scale(_options.TimeBudget ?? RaceOptions.DefaultTimeBudget);
        var maxOrders = _options.ChosenMaxOrders ?? RaceOptions.DefaultMaxEarlyOrders;
        var clock = Stopwatch.StartNew();
        var reportingTime = TimeSpan.Zero;
        while (_report.PlanCount < maxOrders && (HasTime() || _options.TimeBudget is null)
            && _orders.TakeNext(preemptionLimit: HasTime() && _report.PlanCount < _options.MaxOrders ? int.MaxValue : 1) is { } plan)
        {
            var (start, findingCount) = (clock.Elapsed, _collected?.Reports.Count);
            if (await TryAsync(plan).ConfigureAwait(false) is { } order)
            {
                _orders.AddBranches(plan, order, isFirst: false);
            }

            // A run in which the finding is accepted saves this time, and must not get further than this one.
            if (_collected?.Reports.Count > findingCount)
            {
                reportingTime += clock.Elapsed - start;
            }
        }

        var early = _orders.TakeNext(preemptionLimit: 1);
        if ((early ?? _orders.TakeNext()) is not { } next)
        {
            return true;
        }

        _report.HasLeftOutEarlyOrders = early is not null;

        var orderLimit = early is null ? _options.MaxOrders : maxOrders;
        var limit = _report.PlanCount < orderLimit
            ? $"{nameof(RaceOptions.TimeBudget)}, which is {SweepTiming.Format(budget)}"
            : $"{nameof(RaceOptions.MaxOrders)}, which is {orderLimit}";
        var isUnwanted = early is not null && _options.ChosenMaxOrders is null && _report.PlanCount >= maxOrders;
        var advice = $"Orders with one preemption remain, and those find most races. Set the option {nameof(RaceOptions.MaxOrders)} = "
            + $"{4 * maxOrders} to try more, or {nameof(RaceOptions.MaxOrders)} = {maxOrders} to accept that.";
        _session.Coverage.AddGap(new SweepGap(GapKind.Orders, $"the orders beyond {limit}; the next would be \"{next.Name}\"")
        {
            Observation = "some orders of the race, because there are too many to try",
            Advice = isUnwanted ? advice : null,
        });
        return false;

        bool HasTime() => clock.Elapsed - reportingTime < budget;
    }

    /// <returns>The steps; null when the plan could not be followed.</returns>
    /// <exception cref="SweepException">The order has a wrong result.</exception>
    private async Task<List<RaceStep>?> TryAsync(RacePlan plan)
    {
        Host.ShowProgress("race sweep", $"order {_report.PlanCount + 1}, {plan.Name}");
        for (var attempt = 1; attempt <= MaxAttempts; attempt++)
        {
            var run = await RunAsync(() => new RaceScheduler(_knowledge, plan)).ConfigureAwait(false);
            if (run.Failure is not null && await HasOnlyTimedOutAsync(plan, run).ConfigureAwait(false))
            {
                _report.AddTimedOut(RaceStep.Format(run.Scheduler.Steps));
                return null;
            }

            if (!run.Scheduler.HasDiverged && (!run.Scheduler.Traffic.HasLearned || attempt == MaxAttempts))
            {
                var held = run.Scheduler.Traffic.HeldPolls.Where(poll => _orders.MayConflict("", poll)
                    && !_knowledge.Polls.Exists(scheduled => scheduled.Pattern == poll.Pattern));
                _report.AddTried(run.Scheduler, held);
                return run.Scheduler.Steps;
            }

            // Such a plan may want the statements of the loop in an order in which it never sends them.
            if (!run.Scheduler.Traffic.HasLearned && _knowledge.Loops.AreOfOneLoop(run.Scheduler.Traffic.WantedPolls))
            {
                break;
            }
        }

        _report.AddUnfollowed(plan.Name);
        return null;
    }

    /// <summary>Repeats an order that has failed, and reports the failure unless it has another cause.</summary>
    /// <returns>Whether the result was wrong because the sweep held one action until another gave up waiting for it.</returns>
    /// <exception cref="SweepException">The failure is real, and no worse one is possible.</exception>
    private async Task<bool> HasOnlyTimedOutAsync(RacePlan plan, JudgedRun<RaceScheduler> run)
    {
        var name = run.Scheduler.HasDiverged ? RaceStep.Format(run.Scheduler.Steps) : plan.Name;
        var exact = plan.IsSerial ? plan : new RacePlan(run.Scheduler.Steps, name);
        var repeated = await RunAsync(() => new RaceScheduler(_knowledge, exact), isRepetition: true).ConfigureAwait(false);
        if (repeated.Failure is null && run.Failure is FindingException rare)
        {
            run = run with { Failure = (await _session.Controls!.ExplainAsync(rare, isRare: true).ConfigureAwait(false)).Failure };
            if (run.Failure is null)
            {
                return false;
            }
        }

        if (plan.IsSerial && run.Failure is not FindingException && await FailsAloneAsync(plan, [run, repeated]).ConfigureAwait(false))
        {
            throw _report.CreateSerialFailure(run);
        }

        // A pause that was long only once is the work of the JIT compiler, or of a busy machine.
        var pauses = run.Scheduler.LongPauses.Where(pause => repeated.Failure is null || repeated.Scheduler.LongPauses.Contains(pause))
            .ToHashSet();
        if (pauses.Count > 0)
        {
            var prompt = await RunAsync(() => new RaceScheduler(_knowledge, exact) { ShortPauses = pauses }).ConfigureAwait(false);
            if (prompt.Failure is null)
            {
                return true;
            }
        }

        Report(run.Failure!, () => _report.CreateFailure(run, name, hasRecurred: repeated.Failure is not null || pauses.Count > 0));
        return false;
    }

    private void Report(Exception failure, Func<SweepException> createReport)
    {
        if (_collected is not null && failure is FindingException finding)
        {
            if (_collected.Skip(finding))
            {
                _collected.Reports.Add(createReport());
            }

            return;
        }

        if (!FindingException.IsMinor(failure))
        {
            throw createReport();
        }

        _minorFinding = (FindingException.GetLevel(failure), createReport);
    }

    /// <summary>Returns whether a failure is no worse than one that will be reported anyway.</summary>
    private bool IsCovered(Exception? failure) =>
        failure is not null && FindingException.IsMinor(failure) && FindingException.GetLevel(failure) <= _minorFinding?.Level;

    /// <summary>Returns whether a serial order fails every time, with nothing running beside the actions.</summary>
    private async Task<bool> FailsAloneAsync(RacePlan plan, List<JudgedRun<RaceScheduler>> runs)
    {
        while (runs.Count < SerialFailures && runs.TrueForAll(HasFailedAlone))
        {
            runs.Add(await RunAsync(() => new RaceScheduler(_knowledge, plan), isRepetition: true).ConfigureAwait(false));
        }

        return runs.TrueForAll(HasFailedAlone);

        static bool HasFailedAlone(JudgedRun<RaceScheduler> run) =>
            run is { Failure: not null, Scheduler.Traffic.HasReleasedJobs: false }
                && run.Scheduler.Steps.TrueForAll(step => step.Alternatives.All(other => other[0] != step.Action));
    }

    private async Task RunFreelyAsync()
    {
        // Two of three runs have a meeting, so each meeting delays its commits twice.
        var meetings = FindMeetings();
        var delayedCount = 3 * meetings.Count;
        var budget = Host.Deadlines.Scale(_options.TimeBudget ?? RaceOptions.DefaultTimeBudget) / 4;
        var clock = Stopwatch.StartNew();
        for (var count = 0; count < _options.FreeRuns && (count < MinFreeRuns || clock.Elapsed < budget); count++)
        {
            Host.ShowProgress("race sweep", $"free run {count + 1} of {_options.FreeRuns}");
            HashSet<RequestPattern> meeting = count % 3 == 2 || meetings.Count == 0 ? [] : meetings.Dequeue();
            var delaysCommits = count < delayedCount;
            var run = await RunAsync(() => new FreeRunScheduler(Host.Timing, _session.Actions.Count, meeting, delaysCommits))
                .ConfigureAwait(false);
            if (run.Failure is { } failure)
            {
                Report(failure, () => _report.CreateUnscheduledFailure("a free run", failure, run.Rows, RaceOptions.FreeRunsName));
            }

            _report.AddFreeRun();
            if (run.Scheduler.HaveMet)
            {
                meetings.Enqueue(meeting);
            }
        }
    }

    /// <summary>Returns each statement that writes and commits by itself, with those of other actions that write the same data.</summary>
    private Queue<HashSet<RequestPattern>> FindMeetings()
    {
        var writes = _undisturbed.Requests.Where(known => known.Request is { MayHaveEffect: true, IsOutgoing: false, HasLockProbe: true })
            .Where(known => known.Request.TransactionRole == Protocols.TransactionRole.None)
            .DistinctBy(known => (known.Action, known.Request.Pattern)).ToList();
        var meetings = new Queue<HashSet<RequestPattern>>();
        foreach (var (action, request) in writes.DistinctBy(known => known.Request.Pattern))
        {
            var others = writes.Where(other => other.Action != action)
                .Where(other => RaceConflicts.AreContested(_conflicts.Resolve(request), _conflicts.Resolve(other.Request)))
                .Select(other => other.Request.Pattern).ToHashSet();
            if (others.Count > 0)
            {
                meetings.Enqueue(others.Contains(request.Pattern) ? [request.Pattern] : [request.Pattern, .. others]);
            }
        }

        return meetings;
    }

    /// <param name="createScheduler">Creates the scheduler of the run.</param>
    /// <param name="isRepetition">Whether the same failure has survived a wait for an idle system before.</param>
    private async Task<JudgedRun<TScheduler>> RunAsync<TScheduler>(Func<TScheduler> createScheduler, bool isRepetition = false)
        where TScheduler : Scheduler
    {
        while (true)
        {
            await _session.PrepareAsync().ConfigureAwait(false);
            var scheduler = createScheduler();
            using (var run = new ScheduledRun(_session, scheduler))
            {
                await run.ContinueAsync().ConfigureAwait(false);
            }

            _report.AddOutcomes(_session.Actions.Outcomes);
            var judged = JudgedRun<TScheduler>.Of(_session, scheduler, await JudgeAsync(isRepetition).ConfigureAwait(false));
            if (_session.Verdict is { HasMissedData: true })
            {
                continue;
            }

            if (isRepetition || judged.Failure is not FindingException finding)
            {
                return judged;
            }

            var explanation = await _session.Controls!.ExplainAsync(finding, isRare: scheduler is FreeRunScheduler).ConfigureAwait(false);
            if (explanation.Failure is FindingException && FindSerialOrder(scheduler, finding.Seen) is { } order)
            {
                _session.Controls.AddScheduled(order, finding.Seen);
                return judged with { Failure = finding.InvariantFailure };
            }

            if (!explanation.NeedsRepetition)
            {
                return judged with { Failure = IsCovered(explanation.Failure) ? null : explanation.Failure };
            }
        }
    }

    /// <summary>Returns the order of a run in which one action has run after the other; null for a run in which anything raced.</summary>
    private string? FindSerialOrder(Scheduler scheduler, RunResult result)
    {
        if (scheduler is not RaceScheduler { Traffic.HasReleasedJobs: false } race || SerialOrders.Find(result.Outcomes) is not { } order)
        {
            return null;
        }

        // The work that an action leaves to a job can race with the next action, and its parallel requests with each other.
        var hasParallelWork = race.Steps.Exists(step =>
            step.Action == RaceKnowledge.JobLetter || step.Alternatives.Any(other => other[0] == step.Action));
        return hasParallelWork || _undisturbed.HasLateEffects || _session.LateWork.IsExpected ? null : order;
    }

    private async Task<Exception?> JudgeAsync(bool isRepetition)
    {
        var hasLateEffects = _undisturbed.HasLateEffects || _session.LateWork.IsExpected;
        var failure = hasLateEffects ? null : await _session.CheckAsync().ConfigureAwait(false);

        // A background job that was held may still repair it.
        if (hasLateEffects || (failure is not null && !isRepetition && !IsCovered(failure)))
        {
            failure = await _session.JudgeAsync(_options.RecoveryTimeout).ConfigureAwait(false);
        }

        return IsCovered(failure) ? null : failure;
    }
}
