namespace Armadillo.Testing.Sweeps.Races;

/// <summary>One run of a race: follows a plan step by step, and then lets each actor go on for as long as it can.</summary>
internal sealed class RaceScheduler : Scheduler
{
    /// <summary>An action that takes so many steps is in a loop that only the sweep keeps it in.</summary>
    private const int MaxSteps = 2000;

    /// <summary>An action that repeats a request so often while nobody else can step waits for a background job.</summary>
    private const int MaxSpins = 3;

    /// <summary>A stall that does not recur was a hiccup of the machine.</summary>
    private const int StallsUntilKnown = 2;

    private readonly RaceKnowledge _knowledge;
    private readonly RacePlan _plan;
    private RaceActor? _current;

    public RaceScheduler(RaceKnowledge knowledge, RacePlan plan)
        : base(knowledge.Timing)
    {
        (_knowledge, _plan) = (knowledge, plan);
        Traffic = new RaceTraffic(knowledge, Emit);
    }

    public RaceTraffic Traffic { get; }

    public List<RaceStep> Steps { get; } = [];

    /// <summary>The pauses in which the others go on at once, so that no timeout of the application can expire.</summary>
    public IReadOnlySet<ActionPause> ShortPauses { get; init; } = new HashSet<ActionPause>();

    /// <summary>The pauses that were much longer than in a serial order, while another action was held.</summary>
    public HashSet<ActionPause> LongPauses { get; } = [];

    /// <summary>Whether the steps are not those of the plan.</summary>
    public bool HasDiverged { get; private set; }

    /// <summary>The next step of the plan; null after its end, and when the run has left it.</summary>
    private RaceStep? Planned => HasDiverged ? null : _plan.Steps.ElementAtOrDefault(Steps.Count);

    /// <summary>Whether workers in the application's memory take the work of all actions, whenever their own timers say so.</summary>
    private bool HasQueuesInMemory => !_knowledge.PassingReads.IsEmpty;

    private bool AreAllDone => Traffic.Actions.Append(Traffic.Jobs).All(action => action.IsDone);

    protected override void Observe(SweepEvent happened) => Traffic.Observe(happened);

    protected override IEnumerable<Wait> Run()
    {
        yield return Do(HoldJobs());
        while (Steps.Count < MaxSteps)
        {
            yield return Do(WaitForChoice());
            if (Choose() is not var (actor, step))
            {
                break;
            }

            yield return Do(TakeStep(actor, step));
        }

        HasDiverged |= !AreAllDone || Planned is not null;
        Traffic.End();
        Traffic.Actions.Where(action => !action.IsStarted).ToList().ForEach(Start);
        yield return Until(() => Traffic.Actions.All(action => action.HasReturned), Timing.Standstill);
        yield return Until(() => Traffic.HaveJobsSettled, Timing.Silence);
        Emit(new SweepCommand.Finish());
    }

    private static string Name(RaceRequest? request) => request?.Request switch
    {
        null => "its start",
        { IsTurn: true } turn => $"a turn to {turn.Pattern.Server}",
        var readable => readable.Pattern.Name,
    };

    private IEnumerable<Wait> HoldJobs()
    {
        Traffic.WantedPolls.UnionWith(_knowledge.SharedPolls);
        Traffic.WantedPolls.UnionWith(_plan.Steps.Select(step => FindPoll(step.Actor)).OfType<RequestPattern>());
        yield return Until(() => Traffic.AreWantedPollsHeld, Timing.PollTimeout);

        // The serial orders find out which polls the actions share, so there the fast ones must not arrive after an action has started.
        if (_plan.IsSerial && _knowledge.Housekeeping.Requests.Count > 0)
        {
            yield return Do(CollectPolls());
        }
    }

    /// <summary>Waits until no further poll comes. A job on a timer never stops sending, although its polls are held.</summary>
    private IEnumerable<Wait> CollectPolls()
    {
        var deadline = Now + Timing.PollInterval;
        var count = -1;
        while (count < Traffic.PollCount)
        {
            if (Now >= deadline)
            {
                TimerDecisions.Add(
                    $"the background jobs counted as held after {SweepTiming.Format(Timing.PollInterval)}, although polls kept coming");
                yield break;
            }

            count = Traffic.PollCount;
            yield return Until(() => Traffic.PollCount > count, Timing.Delivery);
        }
    }

    private RequestPattern? FindPoll(string actor) =>
        _knowledge.Polls.Where((_, index) => RaceKnowledge.GetJobName(index) == actor).FirstOrDefault()?.Pattern;

    private TimeSpan GetStallTime(RaceAction action) => Timing.Silence + (2 * action.Profile.Duration);

    /// <summary>Returns the actors that can take the next step, beginning with the one that does unless the plan says otherwise.</summary>
    private List<RaceActor> ListReady()
    {
        Traffic.AssignArrivals();
        var ready = Traffic.Actors.Where(Traffic.CanStep)
            .OrderBy(actor => (!actor.Action.IsStarted, actor != _current, actor.Action != _current?.Action)).ToList();
        if (ready.Exists(actor => actor is { IsSpinning: false, Action.IsStarted: true }))
        {
            ready.RemoveAll(actor => actor.IsSpinning);
        }
        else if (ready is [{ IsSpinning: true }, { IsSpinning: true }, ..] && ready[0] == _current)
        {
            ready.RemoveAt(0);
        }

        return ready;
    }

    /// <summary>
    /// An action that has not started cannot be what the others wait for, and starts only when the plan or their end says so.
    /// </summary>
    private bool CanGoOn()
    {
        var ready = ListReady();
        return Traffic.Actions.Append(Traffic.Jobs).All(action => action.IsDone || !action.IsStarted)
            || ready.Exists(actor => actor.Action.IsStarted || IsPlanned(actor))
            || (FindPlannedPoll() is { } poll && Traffic.FindPoll(poll) is not null);
    }

    private bool IsPlanned(RaceActor actor) =>
        actor.Name == Planned?.Actor || (!actor.Action.IsStarted && actor.Name[0] == Planned?.Action);

    /// <summary>Returns the poll of the job that the plan starts next; null for other steps.</summary>
    private RequestPattern? FindPlannedPoll() => Planned is { } planned && !IsKnown(planned.Actor) ? FindPoll(planned.Actor) : null;

    private bool IsKnown(string actor) => Traffic.Actors.Any(known => known.Name == actor);

    /// <summary>Waits until it is clear which actors can take a step, and at least one can.</summary>
    private IEnumerable<Wait> WaitForChoice()
    {
        // The last step may have released a lock in a server.
        foreach (var request in Traffic.Actors.Select(actor => actor.Next).Where(next => next?.State == RaceRequestState.InServer).ToList())
        {
            yield return Do(WaitForServer(request!));
        }

        foreach (var action in Traffic.Actions.Where(action => action != Traffic.Running))
        {
            yield return Until(() => !action.IsSilentAfterTurn, Timing.Reaction);
        }

        if (Planned is { } planned && Traffic.Actions.FirstOrDefault(action => action.Profile.Letter == planned.Action) is { } wanted
            && (wanted.IsSilent || wanted is { IsStarted: true, Profile.IsParallel: true }))
        {
            yield return Until(() => ListReady().Exists(actor => actor.Name == planned.Actor), GetStallTime(wanted));
        }

        var deadline = Now + Timing.Standstill;
        while (!CanGoOn() && Now < deadline)
        {
            var silent = Traffic.Actions.Where(action => action.IsSilent).ToList();
            if (silent is not [var only] || only != Traffic.Running || only.LastActor!.IsSpinning || Traffic.AreJobsRunning)
            {
                yield return Until(CanGoOn, silent.Select(GetStallTime).Append(Timing.Silence).Max());
            }

            if (!CanGoOn())
            {
                Traffic.DropUnansweredTurns(isAlone: _plan.IsSerial);
            }

            // The server ends a deadlock by itself. Anything else that all wait for may be up to a background job.
            if (!CanGoOn() && !silent.Exists(action => action.IsSilent && Traffic.TryClaimPoll(action)))
            {
                Traffic.RunJobs();
            }
        }

        foreach (var action in Traffic.Actions.Where(action => action.HasWoken))
        {
            yield return Do(CollectFurtherRequests(action, action.Profile.IsParallel ? Timing.Reaction : TimeSpan.Zero));
            action.HasWoken = false;
        }
    }

    /// <returns>Null when all actors have ended, or none can go on.</returns>
    private (RaceActor Actor, RaceStep Step)? Choose()
    {
        var canGoOn = CanGoOn();
        var ready = ListReady();
        var chosen = ready.Find(IsPlanned);
        if (FindPlannedPoll() is { } poll)
        {
            chosen = Traffic.StartJob(Planned!.Actor, poll);
        }

        HasDiverged |= Planned is not null && chosen is null;
        chosen ??= canGoOn ? ready.FirstOrDefault() : null;
        if (chosen is null)
        {
            return null;
        }

        var jobs = _knowledge.Polls.Select((_, index) => RaceKnowledge.GetJobName(index)).Where(name => !IsKnown(name));
        var isPreemption = chosen != _current && ready.Contains(_current!) && !_current!.IsSpinning;
        var step = new RaceStep(chosen.Name)
        {
            Alternatives = [.. ready.Where(actor => actor != chosen).Select(actor => actor.Name), .. jobs],
            IsContinuation = chosen == _current,
            Preemptions = (Steps.LastOrDefault()?.Preemptions ?? 0) + (isPreemption ? 1 : 0),
            DefersResponse = Planned is { DefersResponse: true },
        };
        return (chosen, step);
    }

    private IEnumerable<Wait> TakeStep(RaceActor actor, RaceStep step)
    {
        _current = actor;
        Traffic.BeginStep(actor);
        if (!actor.Action.IsStarted)
        {
            Start(actor.Action);
            yield return Do(LetRun(actor));
            var siblings = actor.Action.Actors.FindAll(Traffic.CanStep);
            actor = _current = actor.Action.LastActor = siblings.Find(IsPlanned) ?? actor;
            HasDiverged |= Planned is not null && !IsPlanned(actor);
            var others = siblings.Select(sibling => sibling.Name).Except([actor.Name]);
            step = step with { Actor = actor.Name, StartsAction = true, Alternatives = [.. step.Alternatives, .. others] };
        }
        else if (actor.Deferred is { } deferred)
        {
            actor.Deferred = null;
            Traffic.Release(deferred);
            yield return Do(LetRun(actor));
        }

        var request = actor.Next is { State: not RaceRequestState.Queued } next ? next : null;
        Record(actor, step with { Request = request, IsResumption = request is { State: not RaceRequestState.Held } });
        if (request is null)
        {
            yield break;
        }

        if (request is { State: RaceRequestState.Held, Request.IsOutgoing: false })
        {
            request.State = RaceRequestState.InServer;
            Emit(new SweepCommand.Release(request.Request.Id));
            yield return Do(WaitForServer(request));
            if (request.State == RaceRequestState.InServer)
            {
                request.HasWaited = true;
                _knowledge.Waiters.Add(request.Request.Pattern);
                yield break;
            }
        }

        if (request.State == RaceRequestState.Answered && !Traffic.IsFirstInLine(request))
        {
            yield break;
        }

        if (request.State == RaceRequestState.Answered && step.DefersResponse)
        {
            Traffic.Remove(request);
            actor.Deferred = request;
            yield break;
        }

        Traffic.Release(request);
        yield return Do(LetRun(actor));
    }

    private void Start(RaceAction action)
    {
        action.IsStarted = true;
        Emit(new SweepCommand.StartAction(action.Profile.Letter - 'A'));
    }

    private void Record(RaceActor actor, RaceStep step)
    {
        var action = actor.Action;
        HasDiverged |= Planned?.Pattern is { } planned && planned != step.Pattern;
        Steps.Add(step);
        foreach (var other in Traffic.Actions.Where(other => other != action))
        {
            other.Uninterrupted.Clear();
        }

        if (step.Request is not { } request)
        {
            return;
        }

        action.Last = request;
        if (step.IsResumption)
        {
            return;
        }

        var pattern = request.Request.Pattern;
        var count = action.Counts[pattern] = action.Counts.GetValueOrDefault(pattern) + 1;
        action.Uninterrupted.Add(pattern);
        action.Profile.Servers.Add(pattern.Server);
        if (actor.IsSpinning && action.Uninterrupted.Count(pattern.Equals) > MaxSpins)
        {
            Traffic.RunJobs();
        }
        else if (_plan.IsSerial && !actor.IsSpinning)
        {
            action.Profile.SerialCounts[pattern] = Math.Max(count, action.Profile.SerialCounts.GetValueOrDefault(pattern));
        }
    }

    /// <summary>Waits until the server has responded to a request, or makes it wait.</summary>
    private IEnumerable<Wait> WaitForServer(RaceRequest request)
    {
        bool IsSettled() => request.State != RaceRequestState.InServer || request.IsWaiting;

        request.IsWaiting = false;
        if (request.IsOverdue || request.Request.MayWait)
        {
            yield return Until(IsSettled, Timing.Reaction);
            yield break;
        }

        // Most responses come sooner than a probe's, which also takes time from the server.
        var delay = _knowledge.Waiters.Contains(request.Request.Pattern) ? Timing.Burst / 2 : Timing.Reaction;
        yield return Until(IsSettled, request.HasWaited ? TimeSpan.Zero : delay);
        if (!IsSettled() && request.Request.HasLockProbe)
        {
            Emit(new SweepCommand.WatchLock(request.Request.Id));
        }

        var timeout = request.Request.HasLockProbe ? Timing.LockTimeout : Timing.Silence;
        yield return Until(IsSettled, timeout);
        if (!IsSettled())
        {
            request.IsOverdue = true;
            TimerDecisions.Add($"{Name(request)} counted as waiting for a lock after {SweepTiming.Format(timeout)}");
        }
    }

    /// <summary>Lets an actor go on within the application, and collects the requests that follow from its step.</summary>
    private IEnumerable<Wait> LetRun(RaceActor actor)
    {
        var (action, profile, last) = (actor.Action, actor.Action.Profile, actor.Action.Last);
        var (pattern, outcome) = (last?.Request.Pattern, last?.Response?.Text);
        actor.IsSpinning = pattern is not null && profile.Spins.Contains((pattern, outcome)) && IsAnotherUnderWay(action);
        if (actor.IsSpinning)
        {
            yield break;
        }

        var key = new StepKey(pattern, pattern is null ? 0 : action.Counts[pattern], outcome, action.UnderWayCount)
        {
            Order = HasQueuesInMemory ? RaceStep.Format(Steps) : null,
        };
        var hadReturned = action.HasReturned;
        var (sentCount, canReturn) = (action.Sent.Count, !action.HasReturned && key.OthersUnderWay == 0);
        Traffic.IsCollecting = true;
        yield return Do(WaitWhileSilent(action));
        if (!action.IsSilent)
        {
            yield return Do(HasQueuesInMemory
                ? WaitForWorkers(action, key, GetSequel, hadReturned)
                : WaitForSequel(action, key, GetSequel));
        }

        Traffic.IsCollecting = false;
        Traffic.AssignArrivals();
        DetectSpin(actor, last);

        StepSequel GetSequel() =>
            new([.. action.Sent.Skip(sentCount).Select(sent => sent.Request.Pattern)], returns: canReturn && action.HasReturned);
    }

    /// <summary>Waits for what has followed a step in earlier runs. Only where these leave the end open does a timer decide.</summary>
    /// <param name="action">The action that has taken the step.</param>
    /// <param name="key">The step.</param>
    /// <param name="getSequel">Returns what has followed it so far.</param>
    private IEnumerable<Wait> WaitForSequel(RaceAction action, StepKey key, Func<StepSequel> getSequel)
    {
        var (profile, last) = (action.Profile, action.Last);
        if (profile.Sequels.TryGetValue(key, out var known) && !profile.IsParallel)
        {
            yield break;
        }

        known ??= [];
        bool IsComplete(StepSequel sequel) => sequel.RequestCount == getSequel().RequestCount && (action.HasReturned || !sequel.Returns);
        List<StepSequel> ListPossible() => known.FindAll(sequel => sequel.Includes(getSequel()));
        bool IsSettled() => ListPossible() is var possible && (possible.Count == 0 || possible.Exists(IsComplete));

        yield return Until(IsSettled, GetStallTime(action));
        if (!IsSettled())
        {
            known.RemoveAll(ListPossible().Contains);
            TimerDecisions.Add($"{profile.Letter} counted as having sent all requests after {key.Pattern?.Name ?? "its start"}, "
                + "although an earlier run had more");
        }
        else if (ListPossible().Count != 1)
        {
            yield return Do(CollectFurtherRequests(action, GetCollectingTime(action, last)));
            if (!ListPossible().Exists(IsComplete) && (profile.IsParallel || last is { Request.HasResponse: false } || _plan.IsSerial))
            {
                profile.Sequels[key] = [.. known, getSequel()];
            }
        }
    }

    /// <summary>
    /// Waits for what has followed the same order before, and then until the workers are quiet. A worker may still be busy with passing
    /// reads when the sequel is complete, and the timer of a queue must elapse in the same step of every run.
    /// </summary>
    /// <param name="action">The action that has taken the step.</param>
    /// <param name="key">The step.</param>
    /// <param name="getSequel">Returns what has followed it so far.</param>
    /// <param name="hadReturned">Whether the action had returned before the step.</param>
    private IEnumerable<Wait> WaitForWorkers(RaceAction action, StepKey key, Func<StepSequel> getSequel, bool hadReturned)
    {
        var profile = action.Profile;
        if (profile.Sequels.GetValueOrDefault(key) is [var known])
        {
            yield return Until(() => getSequel().RequestCount >= known.RequestCount, GetStallTime(action));
        }

        var mayStartWork = profile.HasLateWork && action.HasReturned && (!hadReturned || action.IsDone);
        var quietTime = (mayStartWork ? Timing.Delivery : Timing.Reaction) * profile.Patience;
        yield return Do(CollectFurtherRequests(action, quietTime));
        profile.Sequels[key] = [getSequel()];
        if (mayStartWork)
        {
            TimerDecisions.Add($"the work that {profile.Letter} leaves to a queue counted as started when no request came for a moment");
        }
    }

    private IEnumerable<Wait> WaitWhileSilent(RaceAction action)
    {
        var (profile, pause, start) = (action.Profile, action.Pause, Now);
        var usual = profile.SerialPauses.GetValueOrDefault(pause);

        // A turn that comes late would be taken for another action's, because nothing tells them apart.
        var isKnownStall = profile.Stalls.GetValueOrDefault(pause) >= StallsUntilKnown && !action.IsSilentAfterTurn;
        var isShort = (ShortPauses.Contains(pause) || isKnownStall) && IsAnotherUnderWay(action);
        var patience = isShort ? (2 * usual) + Timing.Reaction : GetStallTime(action);
        yield return Until(() => !action.IsSilent, patience);
        var elapsed = Now - start;
        if (action.IsSilent)
        {
            Traffic.ClaimDoubtfulRequest();
        }

        if (action.IsSilent)
        {
            profile.Stalls[pause] = profile.Stalls.GetValueOrDefault(pause) + 1;
            var place = action.IsSilentAfterTurn ? "for a lock or within the application" : "within the application";
            TimerDecisions.Add($"{profile.Letter} counted as waiting {place} when it was silent after {Name(action.Last)}");
        }

        if (_plan.IsSerial)
        {
            profile.SerialPauses[pause] = usual > TimeSpan.Zero && usual < elapsed ? usual : elapsed;
        }
        else if (elapsed > (2 * usual) + Timing.Processing && IsAnotherUnderWay(action))
        {
            LongPauses.Add(pause);
        }
    }

    /// <summary>Returns how long nothing may come until the requests after a step that no run has taken before count as complete.</summary>
    private TimeSpan GetCollectingTime(RaceAction action, RaceRequest? last)
    {
        var profile = action.Profile;
        if (last is { Request.HasResponse: false } || (profile.HasLateWork && action.IsDone))
        {
            return Timing.Delivery * profile.Patience;
        }

        if (profile.IsParallel)
        {
            return Timing.Reaction * profile.Patience;
        }

        return _plan.IsSerial ? Timing.Burst : TimeSpan.Zero;
    }

    private IEnumerable<Wait> CollectFurtherRequests(RaceAction action, TimeSpan quietTime)
    {
        var deadline = Now + GetStallTime(action);
        var count = -1;
        while (count < CountRequests() && Now < deadline)
        {
            count = CountRequests();
            yield return Until(() => !Traffic.IsReadPassing, deadline - Now);
            yield return Until(() => CountRequests() > count, quietTime);
        }

        if (action.Profile.IsParallel)
        {
            TimerDecisions.Add(
                $"the parallel requests of {action.Profile.Letter} counted as complete when no further one came for a moment");
        }

        int CountRequests() => action.Sent.Count + Traffic.PassedCount;
    }

    /// <summary>
    /// An actor spins when it repeats a request more often than in a serial order, although nobody else has done anything.
    /// </summary>
    private void DetectSpin(RaceActor actor, RaceRequest? last)
    {
        var action = actor.Action;
        if (actor.Next?.Request.Pattern is not { } next || !action.Uninterrupted.Contains(next))
        {
            return;
        }

        // Only its size shows that a turn is a repetition.
        var isTurn = actor.Next.Request.IsTurn;
        if (isTurn && action.Sent.Count(sent => sent.Request.Text == actor.Next.Request.Text) == 1)
        {
            return;
        }

        // A serial order has nothing to compare with, but a loop that repeats the very same read waits for a job.
        var isRepeated = action.Uninterrupted.Count(next.Equals) > MaxSpins && !actor.Next.Request.MayHaveEffect
            && actor.Next.Request.Text == last?.Request.Text;
        actor.IsSpinning = _plan.IsSerial ? isRepeated : action.Counts[next] >= action.Profile.SerialCounts.GetValueOrDefault(next);
        if (actor.IsSpinning && !isTurn && !_plan.IsSerial && last?.Request.Pattern == next && IsAnotherUnderWay(action))
        {
            action.Profile.Spins.Add((next, last.Response?.Text));
        }
    }

    private bool IsAnotherUnderWay(RaceAction action) =>
        Traffic.Actions.Append(Traffic.Jobs).Any(other => other != action && other.IsStarted && other.UnderWayCount > 0);
}
