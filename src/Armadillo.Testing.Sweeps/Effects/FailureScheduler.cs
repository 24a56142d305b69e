namespace Armadillo.Testing.Sweeps;

/// <summary>
/// A run with a failure at one point. It freezes the connections there, so that the speed of the kill does not matter. It hands the run
/// back when the action has ended, and once more when the work that the failure has interrupted was resumed.
/// </summary>
/// <param name="setting">What all runs of the sweep have in common.</param>
/// <param name="point">The point.</param>
/// <param name="effects">The recorded effects.</param>
/// <param name="recoveryTimeout">How long the test allows for a recovery.</param>
/// <remarks>
/// <para>
/// The sweep checks the result when the system is idle, the consumers have subscribed again, and every poll has run once. If the system
/// does not become idle, the sweep fails. If only a consumer or a poll is late, the summary says so.
/// </para>
/// <para>
/// A job scheduler resumes interrupted work only when a lease has expired, and the system looks idle until then. So if recorded effects are
/// missing, the sweep waits for them for <c>RecoveryTimeout</c>, but at least 10 s. It waits for the effects of the request itself only if
/// the application polls a server. If background work had begun before the failure and none of its remaining effects follows, the sweep
/// fails. The summary names the other effects that never came.
/// </para>
/// </remarks>
internal sealed class FailureScheduler(
    EffectSetting setting, SweepPoint point, IReadOnlyList<RecordedEffect> effects, TimeSpan recoveryTimeout) : EffectScheduler(setting)
{
    /// <summary>The requests that never arrive at this point.</summary>
    private readonly Dictionary<EffectId, WireRequest> _withheld = [];

    /// <summary>The late effect of the point, while it is held.</summary>
    private WireRequest? _late;

    /// <summary>The request at which the connections froze; null before, and for a point without one.</summary>
    private WireRequest? _last;

    /// <summary>The effects that background work still owed at the failure; none if no such work had begun.</summary>
    private List<EffectId> _owed = [];

    private bool _isOver;
    private bool _isAtMark;
    private bool _isKilled;
    private bool _isRetried;
    private bool _hasInvariantHeld;

    /// <summary>Recognizes the requests that cannot be read.</summary>
    public RequestMatcher Matcher { get; init; } = new(effects, variableSizes: new HashSet<EffectId>());

    /// <summary>Whether the failure has happened.</summary>
    public bool HasReachedPoint { get; private set; }

    /// <summary>
    /// Whether the application had had a lasting effect by then. What a new process does at its start is not the action's.
    /// </summary>
    public bool HadBegun { get; private set; }

    /// <summary>Whether a retry came only after the invariant had held. It may not have ended yet.</summary>
    public bool HasSeenLateRetry { get; private set; }

    /// <summary>The next effect of background work that the failure has interrupted for longer than the wait; null for none.</summary>
    public EffectId? Unresumed { get; private set; }

    /// <summary>How long the run waits for interrupted work.</summary>
    public TimeSpan ResumptionTimeout => SweepTiming.Max(recoveryTimeout, Timing.Resumption);

    private bool IsAtPoint => HasReachedPoint || _isAtMark || _late is not null || (point.After is null && _withheld.Count > 0);

    protected override IEnumerable<Wait> Run()
    {
        Emit(new SweepCommand.StartAction(0));
        yield return Do(ReachPoint());
        if (HasReachedPoint)
        {
            yield return Do(Fail());
        }

        _isOver = true;
        foreach (var request in _withheld.Values.Append(_late).OfType<WireRequest>())
        {
            Emit(new SweepCommand.Release(request.Id));
        }

        yield return Until(() => HasActionEnded);
        Emit(new SweepCommand.Finish());

        yield return Until(() => _hasInvariantHeld);
        yield return Do(WaitForRetry());
        yield return Do(WaitForInterruptedWork());
        Emit(new SweepCommand.Finish());
    }

    protected override void Observe(SweepEvent happened)
    {
        base.Observe(happened);
        _isAtMark |= happened is SweepEvent.MarkPassed;
        _isKilled |= happened is SweepEvent.ApplicationKilled;
        _hasInvariantHeld |= happened is SweepEvent.InvariantHeld;
        _isRetried |= _isOver && !IsChecking && happened is SweepEvent.RequestArrived { Request: { IsSwept: true } request }
            && request.Pattern.Name == _last?.Pattern.Name && !Setting.Housekeeping.Resembles(request);
    }

    protected override bool Holds(WireRequest request, EffectId id) => Identify(request, id).Exists(known => HoldsAs(request, known));

    protected override void OnEffect(WireRequest request, EffectId id, bool wasAnnounced)
    {
        if (!_isOver && !HasReachedPoint && point.After is { } after && Identify(request, id).Contains(after))
        {
            Freeze(request);
        }
    }

    private static bool IsResumable(RecordedEffect effect) =>
        effect is { Id: { IsMarked: false, IsUncommitted: false }, IsUnreadable: false };

    /// <summary>The number of an unreadable request does not say which it is.</summary>
    private List<EffectId> Identify(WireRequest request, EffectId id) => request.IsUnreadable ? Matcher.Match(request) : [id];

    private bool HoldsAs(WireRequest request, EffectId id)
    {
        // Housekeeping may use the name of an effect for another statement.
        var isHousekeeping = Setting.Housekeeping.Resembles(request) && !request.IsUnreadable
            && !effects.Any(effect => effect.Id == id && effect.Pattern == request.Pattern && effect.IsPoll);
        if (_isOver || HasReachedPoint || isHousekeeping)
        {
            return false;
        }

        if (point.IsLate && id == point.After && _late is null)
        {
            _late = request;
            return true;
        }

        if (!point.Without.Contains(id) || !_withheld.TryAdd(id, request))
        {
            return false;
        }

        Progress++;
        return true;
    }

    private IEnumerable<Wait> ReachPoint()
    {
        // An action that waits for a withheld request does not end.
        yield return Until(() => IsAtPoint || HasActionEnded || _withheld.Count > 0);
        var deadline = Now + Timing.LatePoint;
        while (!HasReachedPoint)
        {
            yield return Until(() => IsAtPoint || HasMissedPoint(), deadline - Now);
            if (!IsAtPoint || HasReachedPoint)
            {
                yield break;
            }

            if (point.IsLate)
            {
                yield return Do(WaitUntilStill());
            }

            if (_late is { } late)
            {
                // If it turns out to have no effect, the point is left to the next request with its name.
                _late = null;
                Emit(new SweepCommand.Release(late.Id));
                yield return Until(() => IsAtPoint, Timing.LatePoint);
                if (Now > deadline && !HasReachedPoint)
                {
                    yield break;
                }
            }
            else if (!HasReachedPoint)
            {
                Freeze(_withheld.Values.FirstOrDefault());
            }
        }
    }

    /// <summary>
    /// Returns whether it is useless to wait for an unreadable request. After a failed action, the wait is still needed: SqlClient repeats
    /// the error of a login for five seconds, without connecting.
    /// </summary>
    private bool HasMissedPoint() => HasActionEnded && !HasActionFailed && _withheld.Count == 0
        && effects.FirstOrDefault(effect => effect.Id == point.Effect) is { IsUnreadable: true } effect
        && (!effect.IsInBackground || Matcher.HasOtherLogins(effect.Id.Server));

    private void Freeze(WireRequest? last)
    {
        (HasReachedPoint, HadBegun, _last) = (true, HasBegun, last);
        Emit(Setting.IsCrash ? new SweepCommand.FreezeApplication() : new SweepCommand.FreezeConnection(last!.Id));
        foreach (var request in _withheld.Values.Prepend(last).OfType<WireRequest>())
        {
            Emit(new SweepCommand.Show(request.Id));
        }
    }

    /// <summary>An effect that is under way may be carried out unseen, and one of another worker has a point of its own.</summary>
    private List<EffectId> ListOwed()
    {
        var background = effects.Where(effect => effect.IsInBackground && IsResumable(effect)).ToList();
        if (!background.Exists(effect => HasHappened(effect.Id)))
        {
            return [];
        }

        var next = background.Where(effect => !effect.Overlaps.Contains(point.Effect)).Select(effect => effect.Id);
        return [.. next.Where(id => !HasHappened(id) && (!IsUnderWay(id) || _withheld.ContainsKey(id)))];
    }

    private IEnumerable<Wait> Fail()
    {
        if (point.After is not null && _last is { HasResponse: false })
        {
            var time = SweepTiming.Format(Timing.Processing);
            TimerDecisions.Add($"{_last.Pattern.Name} gets no response, and counted as done after {time}");
            yield return Pause(Timing.Processing);
        }

        _owed = ListOwed();
        if (Setting.IsCrash)
        {
            Emit(new SweepCommand.ShowFailure(_isAtMark ? $"is killed at {point.Id}" : "is killed"));
            Emit(new SweepCommand.Kill());
            yield return Until(() => _isKilled);
        }
        else
        {
            Emit(new SweepCommand.ShowFailure($"loses its connection to {_last!.Pattern.Server}"));
        }

        Emit(new SweepCommand.BreakFrozen());
    }

    /// <summary>
    /// An application that has not passed the error on to its caller may try again after a backoff, and looks idle until then.
    /// </summary>
    private IEnumerable<Wait> WaitForRetry()
    {
        var id = point.Effect;
        if (Setting.IsCrash || _isRetried || (HasActionFailed && !effects.Any(effect => effect.Id == id && effect.IsInBackground)))
        {
            yield break;
        }

        var timeout = SweepTiming.Max(recoveryTimeout, Timing.Backoff);
        yield return Until(() => _isRetried, timeout);
        HasSeenLateRetry = _isRetried;
        if (!_isRetried)
        {
            TimerDecisions.Add($"no further effect followed '{point.Id}' within {SweepTiming.Format(timeout)}");
        }
    }

    /// <summary>
    /// A job scheduler or an inbox resumes interrupted work only when a lease has expired, and the system looks idle until then, so the
    /// duplicate would come after the verdict.
    /// </summary>
    private IEnumerable<Wait> WaitForInterruptedWork()
    {
        // Nobody resumes the work of a request in an application that does nothing by itself.
        var hasPollers = Setting.Housekeeping.Requests.Count > 0;
        var resumable = effects.Where(IsResumable)
            .Where(effect => HadBegun && (effect.IsInBackground || hasPollers)).Select(effect => effect.Id).ToList();
        yield return Until(() => resumable.TrueForAll(HasHappened), ResumptionTimeout);

        // Work that has gone on in another way, as a job does that finds itself done, will not be repeated.
        Unresumed = _owed.Exists(HasHappened) ? null : _owed.Find(id => resumable.Contains(id));
        if (resumable.Find(id => !HasHappened(id)) is { } missing)
        {
            TimerDecisions.Add($"{missing.Name} did not follow '{point.Id}' within {SweepTiming.Format(ResumptionTimeout)}");
        }
    }
}
