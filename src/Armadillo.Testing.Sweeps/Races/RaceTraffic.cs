namespace Armadillo.Testing.Sweeps.Races;

/// <summary>
/// Holds every request of one run, and decides whose it is. Drivers put no trace ids on the wire, but only one actor runs at a time, so a
/// request follows from the last step unless it is known to be another's. A mistake costs coverage and causes no false alarm, because
/// every delay could also happen in production.
/// </summary>
/// <remarks>
/// A request belongs to an action if the action makes no progress without it. A run that has learned something new in this way is repeated
/// before it counts.
/// </remarks>
/// <param name="knowledge">What earlier runs have shown. This run adds to it.</param>
/// <param name="emit">Takes the commands.</param>
internal sealed class RaceTraffic(RaceKnowledge knowledge, Action<SweepCommand> emit)
{
    private const int MaxPatience = 8;

    /// <summary>An action that seems to send a poll so often has been confused with the job.</summary>
    private const int MaxSharedPolls = 8;

    private readonly Dictionary<int, RaceRequest> _requests = [];

    /// <summary>The held requests of jobs that have not been scheduled.</summary>
    private readonly List<RaceRequest> _polls = [];

    /// <summary>Those of them that have arrived since the last step began.</summary>
    private readonly List<RaceRequest> _recentPolls = [];

    /// <summary>The requests of jobs that were let through and have not ended their transaction, by connection.</summary>
    private readonly HashSet<int> _busyConnections = [];

    /// <summary>The passing reads that have no response yet.</summary>
    private readonly HashSet<int> _passing = [];

    /// <summary>The connections whose transaction a passing read has begun, so that it is an action's although it has no actor.</summary>
    private readonly HashSet<int> _passedTransactions = [];

    /// <summary>A request that was given to a held action while the running one was silent, with the former's patience before.</summary>
    private (RaceRequest Request, RaceAction Holder, int Patience)? _doubtful;

    private bool _isOver;
    private bool _hasLogin;

    public IReadOnlyList<RaceAction> Actions { get; } = [.. knowledge.Actions.Select(profile => new RaceAction(profile))];

    public RaceAction Jobs { get; } = new(knowledge.Jobs);

    public IEnumerable<RaceActor> Actors => Actions.Append(Jobs).SelectMany(action => action.Actors);

    /// <summary>The action that has taken the last step; null before the start.</summary>
    public RaceAction? Running { get; private set; }

    /// <summary>Whether the scheduler is waiting for the requests that follow from that step.</summary>
    public bool IsCollecting { get; set; }

    /// <summary>The polls at which jobs must be held before the start. Until then, their other requests pass.</summary>
    public HashSet<RequestPattern> WantedPolls { get; } = [];

    public bool AreWantedPollsHeld => WantedPolls.All(pattern => FindPoll(pattern) is not null);

    /// <summary>Whether jobs run freely until the next step, because an action seems to wait for them.</summary>
    public bool AreJobsRunning { get; private set; }

    /// <summary>Whether the jobs have ended what they had begun, so that a reset does not meet their transactions.</summary>
    public bool HaveJobsSettled => _busyConnections.Count == 0;

    /// <summary>Whether this run has shown something new about the actions, so that it may have attributed requests wrongly.</summary>
    public bool HasLearned { get; private set; }

    /// <summary>The requests of jobs that were held and not scheduled.</summary>
    public List<WireRequest> HeldPolls { get; } = [];

    public int PollCount => _polls.Count;

    /// <summary>The number of reads that were no steps.</summary>
    public int PassedCount { get; private set; }

    public bool IsReadPassing => _passing.Count > 0;

    public bool HasReleasedJobs { get; private set; }

    public void Observe(SweepEvent happened)
    {
        switch (happened)
        {
            case SweepEvent.RequestQueued queued when !Passes(queued.Request):
                Add(queued.Request, RaceRequestState.Queued);
                break;
            case SweepEvent.RequestArrived arrived when Passes(arrived.Request):
                PassedCount++;
                _passing.Add(arrived.Request.Id);
                break;
            case SweepEvent.RequestArrived arrived:
                Add(arrived.Request, RaceRequestState.Held);
                break;
            case SweepEvent.ResponseArrived arrived:
                OnResponse(arrived);
                break;
            case SweepEvent.ResponseContinued continued:
                OnResponseContinued(continued.Id);
                break;
            case SweepEvent.RequestAbandoned abandoned when _requests.TryGetValue(abandoned.Id, out var request):
                _busyConnections.Remove(request.Request.Connection);
                Release(request);
                break;
            case SweepEvent.RequestAbandoned abandoned:
                _passing.Remove(abandoned.Id);
                break;
            case SweepEvent.LockWaitFound found when _requests.TryGetValue(found.Id, out var request):
                request.IsWaiting = true;
                break;
            case SweepEvent.ActionEnded ended:
                Actions[ended.Index].HasReturned = true;
                break;
        }
    }

    public void BeginStep(RaceActor actor)
    {
        (Running, AreJobsRunning, actor.Action.LastActor) = (actor.Action, false, actor);
        _recentPolls.Clear();
        _doubtful = null;
    }

    /// <summary>Returns whether an actor can start, send a request, or get a response.</summary>
    public bool CanStep(RaceActor actor) => !actor.Action.IsStarted || actor.Deferred is not null
        || actor.Next is { State: RaceRequestState.Held }
        || (actor.Next is { State: RaceRequestState.Answered } answered && IsFirstInLine(answered));

    /// <summary>A client that shares a connection between its callers gets the responses in the order of the requests.</summary>
    public bool IsFirstInLine(RaceRequest request) => !Actors.SelectMany(actor => actor.Requests).Any(other =>
        other.Request.Connection == request.Request.Connection && other.Request.Id < request.Request.Id && other.Request.HasResponse);

    /// <summary>Gives the new requests to actors, in an order that is the same in every run.</summary>
    public void AssignArrivals()
    {
        foreach (var action in Actions.Append(Jobs).Where(action => action.Arrivals.Count > 0))
        {
            var byConnection = action.Arrivals.GroupBy(arrival => arrival.Request.Connection)
                .OrderBy(group => !action.Actors.Exists(actor => actor.Transaction == group.Key))
                .ThenBy(group => group.First().Request.Pattern.ToString(), StringComparer.Ordinal)
                .ThenBy(group => group.First().Request.Text, StringComparer.Ordinal).ToList();
            action.Arrivals.Clear();
            byConnection.ForEach(group => FindActor(action, group.Key).Requests.AddRange(group));
        }
    }

    /// <summary>Makes the held poll of a job an actor.</summary>
    /// <returns>Null when the poll is not there.</returns>
    public RaceActor? StartJob(string name, RequestPattern pattern)
    {
        if (FindPoll(pattern) is not { } poll)
        {
            return null;
        }

        _polls.Remove(poll);
        Jobs.Actors.Add(new RaceActor(Jobs, name) { Requests = { poll } });
        return Jobs.Actors[^1];
    }

    public RaceRequest? FindPoll(RequestPattern pattern) => _polls.Find(poll => poll.Request.Pattern == pattern);

    /// <summary>Gives an action that stays silent the first request that looked like a poll, because it may send the same.</summary>
    /// <returns>Whether there was one.</returns>
    public bool TryClaimPoll(RaceAction action)
    {
        if (action.Counts.Any(count => count.Value >= MaxSharedPolls && knowledge.SharedPolls.Contains(count.Key)))
        {
            return false;
        }

        if (_recentPolls.Find(_polls.Contains) is not { } poll)
        {
            return false;
        }

        _polls.Remove(poll);
        knowledge.SharedPolls.Add(poll.Request.Pattern);
        HasLearned = true;
        Attribute(poll, action);
        return true;
    }

    /// <summary>
    /// Gives the running action, which has stayed silent, a request that only another action was known to send. Code that meets a held
    /// lock sends statements that no serial order has shown for it.
    /// </summary>
    public void ClaimDoubtfulRequest()
    {
        if (_doubtful is not var (request, holder, patience) || !holder.Arrivals.Remove(request))
        {
            return;
        }

        holder.Sent.Remove(request);
        holder.Profile.Patience = patience;
        holder.Profile.Transitions.Remove((holder.Pause.After, request.Request.Pattern));
        Attribute(request, Running!);
    }

    /// <summary>Gives up on the overdue turns of actions that have returned, and so did not wait for a response.</summary>
    /// <param name="isAlone">Whether no other action can hold a lock, so that the server must be one that does not respond.</param>
    public void DropUnansweredTurns(bool isAlone)
    {
        var turns = Actions.Where(action => action.HasReturned).SelectMany(action => action.Actors).SelectMany(actor => actor.Requests)
            .Where(request => request is { Request.IsTurn: true, IsOverdue: true, State: RaceRequestState.InServer }).ToList();
        foreach (var turn in turns)
        {
            Remove(turn);
            HasLearned |= isAlone && knowledge.OneWayServers.Add(turn.Request.Pattern.Server);
        }
    }

    public void RunJobs()
    {
        AreJobsRunning = true;
        HasReleasedJobs |= _polls.Count > 0;
        _polls.ToList().ForEach(ReleasePoll);
    }

    /// <summary>Lets a request, or its response, pass for good.</summary>
    public void Release(RaceRequest request)
    {
        emit(new SweepCommand.Release(request.Request.Id));
        Remove(request);
    }

    /// <summary>Ends the part of a request in the schedule.</summary>
    public void Remove(RaceRequest request)
    {
        request.State = RaceRequestState.Done;
        _polls.Remove(request);
        foreach (var action in Actions.Append(Jobs))
        {
            action.Arrivals.Remove(request);
            action.Actors.ForEach(actor => actor.Requests.Remove(request));
        }
    }

    /// <summary>Releases everything.</summary>
    public void End()
    {
        _isOver = true;

        // The turns of a login are steps that the next run, with a pooled connection, does not have. A client without a pool always does.
        HasLearned |= _hasLogin && !knowledge.HadLogin;
        knowledge.HadLogin = _hasLogin;
        HeldPolls.AddRange(_polls.Select(poll => poll.Request));
        _polls.ToList().ForEach(ReleasePoll);
        AssignArrivals();
        foreach (var actor in Actors)
        {
            actor.Requests.Append(actor.Deferred).OfType<RaceRequest>().ToList().ForEach(Release);
            actor.Deferred = null;
        }
    }

    private static RaceActor FindActor(RaceAction action, int connection)
    {
        var actor = action.Actors.Find(actor => actor.Transaction == connection || actor.Next?.Request.Connection == connection);

        // What comes after an action has returned is work that it has started.
        var free =
            action.Actors.FindAll(actor => actor is { Next: null, Deferred: null } && !(action.HasReturned && actor.Name.Length == 1));
        actor ??= free.Find(actor => actor == action.LastActor) ?? free.Find(actor => actor.Transaction is null);
        if (actor is null)
        {
            // The first numbers of jobs belong to their polls.
            var number = action.Actors.Count + (action.Profile.Letter == RaceKnowledge.JobLetter ? 100 : 1);
            actor = new RaceActor(action, $"{action.Profile.Letter}{number}");
            action.Actors.Add(actor);
        }

        return actor;
    }

    private bool Passes(WireRequest request) => knowledge.PassingReads.Contains(request) && !knowledge.Housekeeping.Resembles(request);

    private void Add(WireRequest request, RaceRequestState state)
    {
        if (request.FollowsUnansweredTurn)
        {
            HasLearned |= knowledge.OneWayServers.Add(request.Pattern.Server);
        }

        // A blocking pop of a worker is sent before its work exists, and must be in the server when the work comes.
        if (_isOver || !RaceKnowledge.IsScheduled(request) || (request.MayWait && FindAction(request) is not { HasReturned: false }))
        {
            return;
        }

        if (request.IsTurn && knowledge.OneWayServers.Contains(request.Pattern.Server))
        {
            return;
        }

        _hasLogin |= request is { IsTurn: true, IsOnNewConnection: true };
        if (!_requests.TryGetValue(request.Id, out var known))
        {
            known = _requests[request.Id] = new RaceRequest(request);
            _polls.FindAll(poll => poll.Request.Connection == request.Connection).ForEach(ReleasePoll);
            Place(known);
        }

        if (known.State != RaceRequestState.Done)
        {
            known.State = state;
            if (state == RaceRequestState.Held)
            {
                emit(new SweepCommand.Hold(request.Id));
            }
        }
    }

    private void Place(RaceRequest added)
    {
        var request = added.Request;
        var owner = Actors.FirstOrDefault(actor => actor.Transaction == request.Connection)?.Action;

        // The transaction of a job may end, because an action could wait for its locks.
        var isInTransactionOfJob = owner is null && request.ContinuesTransaction && !_passedTransactions.Contains(request.Connection);
        if (!isInTransactionOfJob && (owner ?? FindAction(request)) is { } action)
        {
            Attribute(added, action);
            return;
        }

        var isOnItsWay = Running is null && !WantedPolls.Contains(request.Pattern) && !AreWantedPollsHeld;
        if (isInTransactionOfJob || isOnItsWay || AreJobsRunning)
        {
            added.State = RaceRequestState.Done;
            MarkBusy(request);
            return;
        }

        _polls.Add(added);
        _recentPolls.Add(added);
    }

    /// <returns>Null for the request of a job that is not scheduled.</returns>
    private RaceAction? FindAction(WireRequest request)
    {
        // Two actions are silent when one has released a lock in the application, for which the other was waiting.
        var pattern = request.Pattern;
        var started = Actions.Where(action => action.IsStarted).OrderBy(action => action != Running).ToList();
        var isPoll = knowledge.Housekeeping.Resembles(request);
        if (isPoll && AreJobsRunning)
        {
            return null;
        }

        var expecting = started.Find(action => (action.IsSilent || (action == Running && IsCollecting && !isPoll))
            && action.Profile.Transitions.Contains((action.Pause.After, pattern))
            && !(isPoll && action.Counts.GetValueOrDefault(pattern) >= MaxSharedPolls));
        if (expecting is not null || isPoll || Running == Jobs)
        {
            return expecting ?? (isPoll ? null : Jobs);
        }

        // Only an action with parallel work can send a request while it is held, or after it has returned.
        var knowing = started.FindAll(action => action.Profile.Patterns.Contains(pattern));
        var running = Running is { HasReturned: false } ? Running : null;
        return knowing.Find(action => action == running) ?? knowing.Find(action => action.IsSilent)
            ?? knowing.Find(action => action.Profile.IsParallel && (action == Running || !action.Counts.ContainsKey(pattern)))
            ?? running ?? started.Find(action => action.IsSilent) ?? Running;
    }

    private void Attribute(RaceRequest request, RaceAction action)
    {
        var profile = action.Profile;
        var isAwaited = action == Running && IsCollecting;
        action.HasWoken |= action.IsSilent && !isAwaited;
        var isBeside = action.UnderWayCount > 0 || action.HasReturned;
        if (isBeside && IsCollecting && Running is { IsSilent: true } && !profile.HasLateWork)
        {
            _doubtful ??= (request, action, profile.Patience);
        }

        if (isBeside && (!profile.IsParallel || !(isAwaited || action.HasWoken)))
        {
            // The scheduler has gone on before this request came, so what it knows about the sequels of steps is wrong.
            profile.Patience = profile.IsParallel ? Math.Min(MaxPatience, 2 * profile.Patience) : 1;
            profile.IsParallel = true;
            profile.Sequels.Clear();
            HasLearned = true;
        }

        knowledge.PassingReads.CheckAgainst(request.Request);
        profile.Patterns.Add(request.Request.Pattern);
        profile.Transitions.Add((action.Pause.After, request.Request.Pattern));
        action.Arrivals.Add(request);
        action.Sent.Add(request);
    }

    private void OnResponse(SweepEvent.ResponseArrived arrived)
    {
        var connection = arrived.Request.Connection;
        var request = _requests.GetValueOrDefault(arrived.Request.Id);
        request?.Response = arrived.Response;
        if (_passing.Remove(arrived.Request.Id) && !arrived.Request.ContinuesTransaction)
        {
            _passedTransactions.Add(connection);
        }

        if (!arrived.Response.IsInTransaction)
        {
            _passedTransactions.Remove(connection);
            _busyConnections.Remove(connection);
            Actors.FirstOrDefault(actor => actor.Transaction == connection)?.Transaction = null;
        }

        if (request is { State: RaceRequestState.InServer })
        {
            request.State = RaceRequestState.Answered;
            emit(new SweepCommand.Hold(arrived.Request.Id));
            if (arrived.Response.IsInTransaction)
            {
                Actors.First(actor => actor.Requests.Contains(request)).Transaction = connection;
            }
        }
    }

    /// <summary>Makes the rest of a response a step, if its action has waited for it while others went on.</summary>
    private void OnResponseContinued(int id)
    {
        var action = Actions.FirstOrDefault(action => action.IsSilent && action.Last?.Request.Id == id);
        if (_isOver || action is null || (action == Running && IsCollecting))
        {
            return;
        }

        (action.Last!.State, action.Last.HasWaited) = (RaceRequestState.Answered, true);
        action.LastActor!.Requests.Add(action.Last);
        emit(new SweepCommand.Hold(id));
    }

    private void ReleasePoll(RaceRequest poll)
    {
        MarkBusy(poll.Request);
        Release(poll);
    }

    private void MarkBusy(WireRequest request)
    {
        if (request is { HasResponse: true, MayWait: false })
        {
            _busyConnections.Add(request.Connection);
        }
    }
}
