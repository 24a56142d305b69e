using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps;

/// <summary>What the schedulers of a recording and of a failure share: they number the effects of the swept application.</summary>
/// <param name="setting">What all runs of the sweep have in common.</param>
internal abstract class EffectScheduler(EffectSetting setting) : Scheduler(setting.Timing)
{
    /// <summary>An application that keeps having effects while a request is held never becomes still.</summary>
    private const int MaxStillChecks = 10;

    /// <summary>The requests that may have an effect and have not ended, with the number that each gets if all of them have one.</summary>
    private readonly Dictionary<int, EffectId> _candidates = [];

    /// <summary>The candidates that are calls or messages like those of the idle system.</summary>
    private readonly HashSet<int> _idleCalls = [];

    private readonly HashSet<EffectId> _happened = [];

    /// <summary>The effects that came while the invariant was running. They may be its own, so they are no points.</summary>
    private readonly HashSet<EffectId> _happenedDuringCheck = [];

    /// <summary>The unreadable requests that count as housekeeping.</summary>
    private readonly HashSet<int> _unreadablePolls = [];

    /// <summary>The connection of the latest unreadable request that does not.</summary>
    private int? _busyConnection;

    private int _stillCount;

    /// <summary>The servers with unreadable requests that were left out, because they have the size of a poll.</summary>
    public SortedSet<string> PolledServers { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether the application has had any lasting effect.</summary>
    public bool HasBegun => _happened.Concat(_happenedDuringCheck).Any(id => !id.IsUncommitted);

    public bool HasActionFailed { get; private set; }

    protected EffectSetting Setting => setting;

    /// <summary>Grows whenever the application does something that lasts, or that its callers see.</summary>
    protected int Progress { get; set; }

    protected bool HasActionEnded { get; private set; }

    protected bool IsChecking { get; private set; }

    protected override void Observe(SweepEvent happened)
    {
        switch (happened)
        {
            case SweepEvent.RequestArrived { Request: { IsSwept: true, IsUnreadable: true } poll } when IsUnreadablePoll(poll):
                _unreadablePolls.Add(poll.Id);
                PolledServers.Add(poll.Pattern.Server);
                break;
            case SweepEvent.RequestArrived { Request: { IsSwept: true } request } when !IsChecking && MayCount(request):
                _busyConnection = request.IsUnreadable ? request.Connection : _busyConnection;
                if (request.Content is not null && setting.Housekeeping.Resembles(request))
                {
                    _idleCalls.Add(request.Id);
                }

                var id = _candidates[request.Id] = GetFirstId(request, id => IsTaken(id) || IsReserved(id, request));
                if (Holds(request, id))
                {
                    Emit(new SweepCommand.Hold(request.Id));
                }

                break;
            case SweepEvent.RequestDelivered { Request.IsSwept: true } delivered:
                End(delivered.Request, response: null);
                break;
            case SweepEvent.ResponseArrived { Request.IsSwept: true } arrived:
                End(arrived.Request, arrived.Response);
                break;
            case SweepEvent.ResponseArrived arrived when arrived.Request.Pattern.Server == setting.Application:
                OnResponded();
                break;
            case SweepEvent.RequestAbandoned abandoned:
                _candidates.Remove(abandoned.Id);
                break;
            case SweepEvent.ActionEnded ended:
                (HasActionEnded, HasActionFailed) = (true, ended.HasFailed);
                OnResponded();
                break;
            case SweepEvent.CheckChanged check:
                IsChecking = check.IsRunning;
                break;
            case SweepEvent.ApplicationStill:
                _stillCount++;
                break;
        }
    }

    /// <summary>Returns whether the application has had an effect, before or after the failure.</summary>
    protected bool HasHappened(EffectId id) => _happened.Contains(id) || _happenedDuringCheck.Contains(id);

    /// <summary>Returns whether the request for an effect has been sent, and has no outcome yet.</summary>
    protected bool IsUnderWay(EffectId id) => _candidates.ContainsValue(id);

    /// <summary>Is called when the application has responded to a caller, and when the action has ended.</summary>
    protected virtual void OnResponded() => Progress++;

    /// <summary>Returns whether a request that may have an effect is held.</summary>
    protected abstract bool Holds(WireRequest request, EffectId id);

    /// <summary>Is called for each effect, before the application learns of it.</summary>
    /// <param name="request">The request.</param>
    /// <param name="id">The effect.</param>
    /// <param name="wasAnnounced">Whether <see cref="Holds"/> was asked about it.</param>
    protected abstract void OnEffect(WireRequest request, EffectId id, bool wasAnnounced);

    /// <summary>Is called for a request that could have had an effect, and had none.</summary>
    protected virtual void OnNoEffect(WireRequest request)
    {
    }

    /// <summary>Waits until the application has done all that it can while requests are held, which is not an idle system.</summary>
    protected IEnumerable<Wait> WaitUntilStill()
    {
        TimerDecisions.Add(
            $"{setting.Application} counted as waiting for a held request after {SweepTiming.Format(Timing.Stillness)} without work");
        for (var checks = 0; checks < MaxStillChecks; checks++)
        {
            var (progress, stillCount) = (Progress, _stillCount);
            Emit(new SweepCommand.WatchApplication());
            yield return Until(() => _stillCount > stillCount);
            if (Progress == progress)
            {
                yield break;
            }
        }
    }

    private static EffectId GetFirstId(WireRequest request, Func<EffectId, bool> isUsed)
    {
        var id = new EffectId(request.Pattern.Server, request.Pattern.Name, 1)
        {
            IsUncommitted = request is { TransactionRole: TransactionRole.Write, MayHaveEffect: false },
        };

        // The names of points count all HTTP requests with one name, inside and outside of transactions.
        var sharesNumbers = request.Original?.HttpTarget is not null;
        while (isUsed(id) || (sharesNumbers && isUsed(id with { IsUncommitted = !id.IsUncommitted })))
        {
            id = id with { Number = id.Number + 1 };
        }

        return id;
    }

    /// <summary>After a crash, an open transaction leaves nothing. After a broken connection, the application's retry code runs.</summary>
    private bool MayCount(WireRequest request) =>
        request.MayHaveEffect || (!setting.IsCrash && request.TransactionRole == TransactionRole.Write);

    /// <summary>Only its size tells a poll. But the commit of an action has the size of every commit, and follows its statements.</summary>
    private bool IsUnreadablePoll(WireRequest request) =>
        setting.Housekeeping.Resembles(request) && (HasActionEnded || request.Connection != _busyConnection);

    private bool IsTaken(EffectId id) => _happened.Contains(id);

    /// <summary>The number of an action's call must not depend on whether a poll with the same name is under way.</summary>
    private bool IsReserved(EffectId id, WireRequest request) => _candidates.Any(
        candidate => candidate.Value == id && (!_idleCalls.Contains(candidate.Key) || _idleCalls.Contains(request.Id)));

    private void End(WireRequest request, ProtocolResponse? response)
    {
        var wasAnnounced = _candidates.Remove(request.Id, out var announced);
        var isHousekeeping = request.IsUnreadable ? _unreadablePolls.Remove(request.Id) : setting.Housekeeping.Contains(request, response);
        if (isHousekeeping || !(Housekeeping.HasEffect(request, response) || announced is { IsUncommitted: true }))
        {
            if (wasAnnounced)
            {
                OnNoEffect(request);
            }
        }
        else if (IsChecking && !wasAnnounced)
        {
            _happenedDuringCheck.Add(GetFirstId(request, HasHappened));
        }
        else
        {
            // Parallel requests with one name keep the numbers of their arrival. A poll that is under way will probably find nothing.
            var keepsPlaces = wasAnnounced && !setting.Housekeeping.Resembles(request);
            var id = GetFirstId(request, id => IsTaken(id) || (keepsPlaces && IsReserved(id, request)));
            _happened.Add(id);
            Progress++;
            OnEffect(request, id, wasAnnounced);
        }
    }
}

/// <summary>What all runs of a sweep of effects have in common.</summary>
/// <param name="Timing">The durations.</param>
/// <param name="Housekeeping">What the idle system sends.</param>
/// <param name="Application">The name of the swept application; null for the test process.</param>
/// <param name="IsCrash">Whether the application crashes at each point. Otherwise a connection breaks.</param>
internal sealed record EffectSetting(SweepTiming Timing, Housekeeping Housekeeping, string? Application, bool IsCrash);
