namespace Armadillo.Testing.Sweeps.Races;

/// <summary>
/// One run of a race: follows a plan step by step, and then lets each actor go on for as long as it can. <see cref="StepChooser"/> says
/// whose step is next, and this class takes it.
/// </summary>
/// <remarks>
/// <para>
/// The race sweep releases one request at a time. If an action waits for a lock in a server, the sweep lets another action continue. It
/// cannot see a lock in the application, so it assumes one after a period of silence, and lists that guess under <c>Decided by a timer</c>.
/// </para>
/// <para>
/// A timeout that the sweep's own delay has caused in the application is not a finding. An order does not count if the actions repeatedly
/// deviate from it, or if no action can take a step for 30 s. The summary mentions all these cases. A serial order waits until the
/// background jobs are held at their polls, but for at most 1 s if a job never stops sending.
/// </para>
/// </remarks>
internal sealed class RaceScheduler : Scheduler
{
    /// <summary>An action that takes so many steps is in a loop that only the sweep keeps it in.</summary>
    private const int MaxSteps = 2000;

    private readonly RaceRun _run;
    private readonly StepChooser _chooser;
    private readonly SpinDetector _spins;
    private readonly PauseWait _pauses;
    private readonly SequelWait _sequels;
    private readonly ChoiceWait _choice;

    public RaceScheduler(RaceKnowledge knowledge, RacePlan plan)
        : base(knowledge.Timing)
    {
        _run = new RaceRun(knowledge, plan, Emit, () => Now, TimerDecisions);
        _chooser = new StepChooser(_run);
        _spins = new SpinDetector(_run);
        _pauses = new PauseWait(_run);
        _sequels = new SequelWait(_run, _pauses);
        _choice = new ChoiceWait(_run, _chooser, _sequels);
    }

    public RaceTraffic Traffic => _run.Traffic;

    public List<RaceStep> Steps => _chooser.Steps;

    /// <inheritdoc cref="StepChooser.HasDiverged"/>
    public bool HasDiverged => _chooser.HasDiverged;

    /// <inheritdoc cref="PauseWait.ShortPauses"/>
    public IReadOnlySet<ActionPause> ShortPauses { get => _pauses.ShortPauses; init => _pauses.ShortPauses = value; }

    /// <inheritdoc cref="PauseWait.LongPauses"/>
    public HashSet<ActionPause> LongPauses => _pauses.LongPauses;

    protected override void Observe(SweepEvent happened) => Traffic.Observe(happened);

    protected override IEnumerable<Wait> Run()
    {
        yield return Do(JobWait.UntilHeld(_run));
        while (Steps.Count < MaxSteps)
        {
            yield return Do(_choice.UntilClear());
            if (_chooser.Choose() is not var (actor, step))
            {
                break;
            }

            yield return Do(TakeStep(actor, step));
        }

        _chooser.End();
        Traffic.End();
        Traffic.Actions.Where(action => !action.IsStarted).ToList().ForEach(Start);
        yield return Until(() => Traffic.Actions.All(action => action.HasReturned), Timing.Standstill);
        yield return Until(() => Traffic.HaveJobsSettled, Timing.Silence);
        Emit(new SweepCommand.Finish());
    }

    private IEnumerable<Wait> TakeStep(RaceActor actor, RaceStep step)
    {
        Traffic.BeginStep(actor);
        if (!actor.Action.IsStarted)
        {
            Start(actor.Action);
            yield return Do(LetRun(actor));
            (actor, step) = _chooser.ChooseBranch(actor, step);
        }
        else if (actor.Deferred is { } deferred)
        {
            actor.Deferred = null;
            Traffic.Release(deferred);
            yield return Do(LetRun(actor));
        }

        var request = actor.Next is { State: not RaceRequestState.Queued } next ? next : null;
        step = step with { Request = request, IsResumption = request is { State: not RaceRequestState.Held } };
        _chooser.Add(step);
        _spins.OnStep(actor, step);
        if (request is not null)
        {
            actor.Action.Last = request;
            yield return Do(Deliver(actor, request, step.DefersResponse));
        }
    }

    /// <summary>Takes a request to its server, and its response to the actor, unless the server or the plan keeps it back.</summary>
    private IEnumerable<Wait> Deliver(RaceActor actor, RaceRequest request, bool defersResponse)
    {
        if (request.State == RaceRequestState.Held)
        {
            actor.Action.Profile.Servers.Add(request.Request.Pattern.Server);
        }

        if (request is { State: RaceRequestState.Held, Request.IsOutgoing: false })
        {
            request.State = RaceRequestState.InServer;
            Emit(new SweepCommand.Release(request.Request.Id));
            yield return Do(ServerWait.UntilSettled(_run, request));
            if (request.State == RaceRequestState.InServer)
            {
                request.HasWaited = true;
                _run.Knowledge.Waiters.Add(request.Request.Pattern);
                yield break;
            }
        }

        var isAnswered = request.State == RaceRequestState.Answered;
        if (isAnswered && !Traffic.IsFirstInLine(request))
        {
            yield break;
        }

        if (isAnswered && defersResponse)
        {
            Traffic.Remove(request);
            actor.Deferred = request;
            yield break;
        }

        Traffic.Release(request);
        yield return Do(LetRun(actor));
    }

    /// <summary>Lets an actor go on within the application, and collects the requests that follow from its step.</summary>
    private IEnumerable<Wait> LetRun(RaceActor actor)
    {
        actor.IsSpinning = _spins.IsKnownToSpin(actor.Action);
        if (!actor.IsSpinning)
        {
            var last = actor.Action.Last;
            yield return Do(_sequels.UntilComplete(actor.Action, Steps));
            _spins.OnSequel(actor, last);
        }
    }

    private void Start(RaceAction action)
    {
        action.IsStarted = true;
        Emit(new SweepCommand.StartAction(action.Profile.Letter - 'A'));
    }
}
