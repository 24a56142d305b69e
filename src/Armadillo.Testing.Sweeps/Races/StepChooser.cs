namespace Armadillo.Testing.Sweeps.Races;

/// <summary>
/// Decides which actor takes the next step. That is the one that the plan names. After the plan, it is the actor of the last step, then
/// another of its action, then one of any action that has started, and only then a new action. An actor that spins gives way.
/// </summary>
/// <param name="run">The run.</param>
internal sealed class StepChooser(RaceRun run)
{
    /// <summary>The actor that has taken the last step.</summary>
    private RaceActor? _current;

    public List<RaceStep> Steps { get; } = [];

    /// <summary>Whether the steps are not those of the plan.</summary>
    public bool HasDiverged { get; private set; }

    /// <summary>The next step of the plan; null after its end, and when the run has left it.</summary>
    public RaceStep? Planned => HasDiverged ? null : run.Plan.Steps.ElementAtOrDefault(Steps.Count);

    private RaceTraffic Traffic => run.Traffic;

    /// <returns>Null when all actors have ended, or none can go on.</returns>
    public (RaceActor Actor, RaceStep Step)? Choose()
    {
        var canGoOn = CanGoOn();
        var ready = ListReady();
        var chosen = FindPlannedPoll() is { } poll ? Traffic.StartJob(Planned!.Actor, poll) : ready.Find(IsPlanned);
        LeavePlanIf(chosen is null);
        if (chosen is null && canGoOn)
        {
            chosen = ready.FirstOrDefault();
        }

        if (chosen is null)
        {
            return null;
        }

        var step = DescribeChoice(chosen, ready);
        _current = chosen;
        return (chosen, step);
    }

    /// <summary>Chooses again when a step has started an action, because only then are its parallel branches known.</summary>
    public (RaceActor Actor, RaceStep Step) ChooseBranch(RaceActor first, RaceStep step)
    {
        var branches = first.Action.Actors.FindAll(Traffic.CanStep);
        var chosen = branches.Find(IsPlanned) ?? first;
        _current = chosen;
        chosen.Action.LastActor = chosen;
        LeavePlanIf(!IsPlanned(chosen));
        var others = branches.Select(branch => branch.Name).Except([chosen.Name]);
        return (chosen, step with { Actor = chosen.Name, StartsAction = true, Alternatives = [.. step.Alternatives, .. others] });
    }

    /// <summary>Adds a step, now that its request is known.</summary>
    public void Add(RaceStep step)
    {
        LeavePlanIf(Planned?.Pattern is { } planned && planned != step.Pattern);
        Steps.Add(step);
    }

    /// <summary>Notes that there are no more steps. A run that ends before its actors or its plan do is not that plan's order.</summary>
    public void End()
    {
        var isWorkLeft = run.ActionsAndJobs.Any(action => !action.IsDone);
        HasDiverged |= isWorkLeft || Planned is not null;
    }

    /// <summary>Returns the actors that can take the next step, beginning with the one that does unless the plan says otherwise.</summary>
    public List<RaceActor> ListReady()
    {
        Traffic.AssignArrivals();
        var ready = Traffic.Actors.Where(Traffic.CanStep)
            .OrderByDescending(actor => actor.Action.IsStarted)
            .ThenByDescending(actor => actor == _current)
            .ThenByDescending(actor => actor.Action == _current?.Action)
            .ToList();
        var canOneProgress = ready.Exists(actor => actor is { IsSpinning: false, Action.IsStarted: true });
        var doSeveralSpin = ready is [{ IsSpinning: true }, { IsSpinning: true }, ..];
        if (canOneProgress)
        {
            ready.RemoveAll(actor => actor.IsSpinning);
        }
        else if (doSeveralSpin && ready[0] == _current)
        {
            // They take turns, because each may be waiting for another.
            ready.RemoveAt(0);
        }

        return ready;
    }

    /// <summary>An action that has not started cannot be what the others wait for. It starts when the plan or their end says so.</summary>
    public bool CanGoOn()
    {
        var ready = ListReady();
        var haveStartedOnesEnded = run.ActionsAndJobs.Where(action => action.IsStarted).All(action => action.IsDone);
        var canOneStep = ready.Exists(actor => actor.Action.IsStarted || IsPlanned(actor));
        var canPlannedJobStart = FindPlannedPoll() is { } poll && Traffic.FindPoll(poll) is not null;
        return haveStartedOnesEnded || canOneStep || canPlannedJobStart;
    }

    private RaceStep DescribeChoice(RaceActor chosen, List<RaceActor> ready)
    {
        var newJobs = run.Knowledge.Polls.Select((_, index) => RaceKnowledge.GetJobName(index)).Where(name => !Exists(name));
        var couldCurrentGoOn = _current is { IsSpinning: false } && ready.Contains(_current);
        var isPreemption = couldCurrentGoOn && chosen != _current;
        var preemptionsBefore = Steps.LastOrDefault()?.Preemptions ?? 0;
        return new RaceStep(chosen.Name)
        {
            Alternatives = [.. ready.Where(actor => actor != chosen).Select(actor => actor.Name), .. newJobs],
            IsContinuation = chosen == _current,
            Preemptions = isPreemption ? preemptionsBefore + 1 : preemptionsBefore,
            DefersResponse = Planned is { DefersResponse: true },
        };
    }

    /// <summary>An action that has not started stands for all its branches.</summary>
    private bool IsPlanned(RaceActor actor) =>
        actor.Action.IsStarted ? actor.Name == Planned?.Actor : actor.Name[0] == Planned?.Action;

    /// <summary>Returns the poll of the job that the plan starts next; null for other steps.</summary>
    private RequestPattern? FindPlannedPoll() => Planned is { } planned && !Exists(planned.Actor) ? run.FindPollOf(planned.Actor) : null;

    private bool Exists(string actor) => Traffic.Actors.Any(known => known.Name == actor);

    private void LeavePlanIf(bool isOtherStep) => HasDiverged |= isOtherStep && Planned is not null;
}
