using Armadillo.Testing.Links;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps.Races;

/// <summary>
/// Holds every request of one try, and decides whose it is. Only one action runs at a time, so a request belongs to the action that is
/// silent, or to a background job, which is parked until the try ends. A mistake costs coverage but causes no false alarm, because every
/// delay could also happen in production. It lives on the loop of the links.
/// </summary>
/// <param name="racers">The two actions.</param>
/// <param name="housekeeping">The polls of the idle system.</param>
/// <param name="background">The other requests that no action has waited for. This try adds to them.</param>
/// <param name="isScheduled">Returns whether the requests of a connection are steps.</param>
internal sealed class RaceTraffic(
    IReadOnlyList<Racer> racers, Housekeeping housekeeping, HashSet<RequestPattern> background, Func<ConnectionTap, bool> isScheduled)
    : IWireRun
{
    /// <summary>Who has sent the last request on each connection; null for a background job.</summary>
    private readonly Dictionary<ConnectionTap, Racer?> _owners = [];

    private readonly List<WireExchange> _parked = [];
    private readonly List<WireExchange> _released = [];

    /// <summary>The parked requests that have arrived since an action was last resumed.</summary>
    private readonly List<WireExchange> _recent = [];

    private bool _isOver;

    /// <summary>The action that was resumed last; null before the start.</summary>
    public Racer? Running { get; private set; }

    /// <summary>Whether background jobs go on, because an action seems to need them.</summary>
    public bool IsBackgroundRunning { get; private set; }

    /// <summary>Whether this try has shown something new about the actions, so that it may have attributed requests wrongly.</summary>
    public bool HasLearned { get; set; }

    public int ParkedCount => _parked.Count;

    /// <summary>Whether a request that nobody is known to send has arrived since an action was resumed.</summary>
    public bool HasUnknownRequest => _recent.Exists(exchange => !IsBackground(RequestPattern.Of(exchange)));

    /// <summary>Whether all polls that an action sends too are parked, so that they cannot be mistaken for the action's.</summary>
    public bool AreSharedPollsParked => housekeeping.Patterns.Where(IsUsedByAction)
        .All(pattern => _parked.Exists(exchange => RequestPattern.Of(exchange) == pattern));

    /// <summary>Whether the background jobs have ended what they had begun, so that a reset does not meet their transactions.</summary>
    public bool HasBackgroundSettled => _released.TrueForAll(exchange =>
        exchange.IsAbandoned || exchange.Request.MayWait || (!exchange.IsInServer && !exchange.Connection.HasOpenWork));

    public bool HoldsRequest(WireExchange exchange)
    {
        var connection = exchange.Connection;
        if (_isOver || exchange.Request is { Kind: RequestKind.Session } or { HasResponse: false } || !isScheduled(connection))
        {
            return false;
        }

        // A transaction keeps its owner. That of a background job may end, because an action could wait for its locks.
        var pattern = RequestPattern.Of(exchange);
        var owner = connection.HasOpenWork ? _owners.GetValueOrDefault(connection) : FindOwner(pattern);
        _owners[connection] = owner;
        if (owner is not null)
        {
            Assign(exchange, owner);
            return true;
        }

        // Before the start, a job must get as far as a request that an action sends too.
        var isPassing = Running is null && !IsUsedByAction(pattern) && !AreSharedPollsParked;
        if (connection.HasOpenWork || isPassing || (IsBackgroundRunning && IsBackground(pattern)))
        {
            return false;
        }

        _parked.Add(exchange);
        _recent.Add(exchange);
        return true;
    }

    public void OnDelivered(WireExchange exchange)
    {
    }

    /// <summary>A commit must not set both actions running, so responses are held too.</summary>
    public bool HoldsResponse(WireExchange exchange) => !_isOver && racers.Any(racer => racer.Requests.Contains(exchange));

    /// <summary>Notes that an action goes on within the application.</summary>
    public void Resume(Racer racer)
    {
        Running = racer;
        IsBackgroundRunning = false;
        _recent.Clear();
    }

    /// <summary>Gives a silent action the unknown requests that have arrived since it was resumed.</summary>
    public void AdoptUnknown(Racer racer) =>
        _recent.FindAll(exchange => !IsBackground(RequestPattern.Of(exchange))).ForEach(exchange => Adopt(exchange, racer));

    /// <summary>Gives an action that stays silent the parked request that it most likely waits for.</summary>
    /// <returns>Whether there was one.</returns>
    public bool TryAdopt(Racer racer)
    {
        // It has sent this one together with an earlier one, or a background job sends the same.
        var parallel = _parked.Find(exchange => !_recent.Contains(exchange) && !IsBackground(RequestPattern.Of(exchange)));
        if ((parallel ?? _recent.FirstOrDefault()) is not { } adopted)
        {
            return false;
        }

        if (parallel is not null)
        {
            racer.Action.ParallelPatterns.Add(RequestPattern.Of(parallel));
        }

        Adopt(adopted, racer);
        return true;
    }

    /// <summary>Lets the background jobs go on until an action takes its next step.</summary>
    public void RunBackground()
    {
        IsBackgroundRunning = true;
        _parked.ToList().ForEach(Release);
    }

    /// <summary>Drops the requests of closed connections, and releases parked ones that others queue behind on their connection.</summary>
    public void Tidy()
    {
        foreach (var racer in racers)
        {
            racer.Requests.FindAll(exchange => exchange.IsAbandoned).ForEach(exchange =>
            {
                racer.Requests.Remove(exchange);
                exchange.ReleaseRequest();
                exchange.ReleaseResponse();
            });
        }

        // A client that sends the requests of all its callers through one connection gets the responses in that order.
        _parked.FindAll(exchange => exchange.Connection.HasFollowers(exchange) && IsBackground(RequestPattern.Of(exchange))
            && (exchange.Request.IsIndependent || !_recent.Contains(exchange))).ForEach(Release);
    }

    /// <summary>Releases everything.</summary>
    /// <param name="areActionsDone">Whether the actions have ended without the requests that are still parked.</param>
    public void End(bool areActionsDone)
    {
        _isOver = true;
        if (areActionsDone)
        {
            background.UnionWith(_parked.Select(RequestPattern.Of));
        }

        _parked.ToList().ForEach(Release);
        foreach (var exchange in racers.SelectMany(racer => racer.Requests).ToList())
        {
            exchange.ReleaseRequest();
            exchange.ReleaseResponse();
        }
    }

    private static void Assign(WireExchange exchange, Racer racer)
    {
        var pattern = RequestPattern.Of(exchange);
        racer.Action.Patterns.Add(pattern);
        racer.Action.Transitions.Add((racer.LastPattern, pattern));
        racer.Requests.Add(exchange);
    }

    private bool IsBackground(RequestPattern pattern) => housekeeping.HasPattern(pattern) || background.Contains(pattern);

    private bool IsUsedByAction(RequestPattern pattern) => racers.Any(racer => racer.Action.Patterns.Contains(pattern));

    private Racer? FindOwner(RequestPattern pattern)
    {
        if (IsBackgroundRunning && IsBackground(pattern))
        {
            return null;
        }

        // Both are silent when one has released a lock in the application, for which the other was waiting.
        var candidates = racers.OrderBy(racer => racer != Running).ToList();
        return candidates.Find(racer => racer.IsSilent && racer.Action.Transitions.Contains((racer.LastPattern, pattern)))
            ?? candidates.Find(racer => racer is { IsStarted: true, HasReturned: false } && racer.Action.ParallelPatterns.Contains(pattern))
            ?? candidates.Find(racer => racer.IsSilent && racer.Action.Patterns.Contains(pattern));
    }

    private void Adopt(WireExchange exchange, Racer racer)
    {
        HasLearned = true;
        _parked.Remove(exchange);
        _recent.Remove(exchange);
        _owners[exchange.Connection] = racer;
        if (racer.Next is { } earlier)
        {
            racer.Action.ParallelPatterns.UnionWith([RequestPattern.Of(earlier), RequestPattern.Of(exchange)]);
        }

        Assign(exchange, racer);
    }

    private void Release(WireExchange exchange)
    {
        _parked.Remove(exchange);
        _recent.Remove(exchange);
        _released.Add(exchange);
        exchange.ReleaseRequest();
    }
}
