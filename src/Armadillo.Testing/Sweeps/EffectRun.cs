using Armadillo.Testing.Links;

namespace Armadillo.Testing.Sweeps;

/// <summary>One run of the action: numbers the effects of the swept application, and keeps the story. It lives on the loop.</summary>
/// <param name="session">The session.</param>
/// <param name="application">The name of the application; null for the test process.</param>
internal abstract class EffectRun(WireSession session, string? application) : IWireRun
{
    private const int MaxRows = 2000;
    private const string Tests = "the test";

    /// <summary>The requests that may have an effect, except those that turned out to have none.</summary>
    private readonly Dictionary<WireExchange, EffectId> _candidates = [];

    private readonly Dictionary<(string Server, string Name), int> _candidateCounts = [];
    private readonly Dictionary<(string Server, string Name), int> _effectCounts = [];

    /// <summary>Like the counts above, but with the effects that came while the invariant was running.</summary>
    private readonly Dictionary<(string Server, string Name), int> _totalCounts = [];

    private readonly List<(WireExchange? Exchange, SequenceRow? Remark)> _story = [];

    /// <summary>Grows whenever the application does something that lasts, or that its callers see.</summary>
    public int Progress { get; protected set; }

    /// <summary>Whether the application has had any effect.</summary>
    public bool HasBegun => _totalCounts.Count > 0;

    protected WireSession Session => session;

    protected string Subject => application ?? Tests;

    public virtual bool HoldsRequest(WireExchange exchange)
    {
        if (!exchange.Request.MayHaveEffect || !IsSwept(exchange.Connection) || session.IsChecking)
        {
            return false;
        }

        var key = GetKey(exchange);
        _candidateCounts[key] = _candidateCounts.GetValueOrDefault(key) + 1;
        var id = _candidates[exchange] = new EffectId(key.Server, key.Name, _candidateCounts[key]);
        return Holds(exchange, id);
    }

    public void OnDelivered(WireExchange exchange)
    {
        if (!session.IsChecking)
        {
            AddToStory(exchange);
        }

        if (!exchange.Request.HasResponse)
        {
            End(exchange);
        }
    }

    public bool HoldsResponse(WireExchange exchange)
    {
        if (exchange.Connection.Target.Server == application && !IsSwept(exchange.Connection))
        {
            OnResponded();
        }

        End(exchange);
        return false;
    }

    /// <summary>Is called when the application has responded to a caller, and when the action has ended.</summary>
    public virtual void OnResponded() => Progress++;

    /// <summary>Returns whether the application has had an effect, before or after the failure.</summary>
    public bool HasHappened(EffectId id) => _totalCounts.GetValueOrDefault((id.Server, id.Name)) >= id.Number;

    public void AddRemark(string text, RowStyle style = RowStyle.Remark) => _story.Add((null, SequenceRow.Remark(Subject, text, style)));

    public void AddRemarkOfTest(string text) => _story.Add((null, SequenceRow.Remark(Tests, text)));

    /// <summary>Returns the story without the housekeeping.</summary>
    public List<SequenceRow> ListRows()
    {
        var rows = new List<SequenceRow>();
        foreach (var (exchange, remark) in _story)
        {
            if (exchange is null)
            {
                rows.Add(remark!);
            }
            else if (!IsPoll(exchange))
            {
                rows.Add(SequenceRow.Of(GetCaller(exchange.Connection), exchange));
            }
        }

        return rows;
    }

    /// <summary>Returns whether a request that may have an effect is held.</summary>
    /// <param name="exchange">The request.</param>
    /// <param name="id">What it would be if it, and all earlier ones that have not ended, had an effect.</param>
    protected abstract bool Holds(WireExchange exchange, EffectId id);

    /// <summary>Is called for each effect, before the application learns of it.</summary>
    protected abstract void OnEffect(WireExchange exchange, EffectId id);

    /// <summary>Is called for a request that could have had an effect, and had none.</summary>
    protected virtual void OnNoEffect(WireExchange exchange)
    {
    }

    /// <summary>A caller that cannot be identified, as in a container or without /proc, may be the application.</summary>
    protected bool IsSwept(ConnectionTap connection)
    {
        if (application is null)
        {
            return connection.Target.IsForTests;
        }

        return connection.Caller is { IsInstance: true } caller
            ? caller.Name == application
            : !connection.Target.IsForTests && connection.Target.Server != application;
    }

    protected void AddToStory(WireExchange exchange)
    {
        // Servers talk to each other all the time.
        var isOfInterest = IsSwept(exchange.Connection) || exchange.Connection.Target.IsForTests
            || exchange.Connection.UnreadableReason is null;
        if (_story.Count < MaxRows && isOfInterest)
        {
            _story.Add((exchange, null));
        }
    }

    private static (string Server, string Name) GetKey(WireExchange exchange) => (exchange.Connection.Target.Server, exchange.Request.Name);

    private bool IsPoll(WireExchange exchange)
    {
        var housekeeping = session.Wire.Housekeeping;
        if (exchange.Connection.UnreadableReason is not null && IsSwept(exchange.Connection))
        {
            return false;
        }

        var wasCutOff = exchange is { IsDelivered: true, Response: null, Request.HasResponse: true };
        return housekeeping.Contains(exchange) || (wasCutOff && housekeeping.HasPattern(RequestPattern.Of(exchange)));
    }

    private string GetCaller(ConnectionTap connection)
    {
        if (IsSwept(connection))
        {
            return Subject;
        }

        if (connection.Caller is { IsInstance: true } caller)
        {
            return caller.Name;
        }

        return connection.Target.IsForTests ? Tests : "another instance";
    }

    private void End(WireExchange exchange)
    {
        var key = GetKey(exchange);
        var wasCandidate = _candidates.Remove(exchange, out var id);

        // Nothing tells the housekeeping on an unreadable connection from the rest.
        var isHousekeeping = exchange.Connection.UnreadableReason is null && session.Wire.Housekeeping.Contains(exchange);
        var isEffect = exchange.HasEffect && !isHousekeeping && IsSwept(exchange.Connection);
        if (isEffect)
        {
            _totalCounts[key] = _totalCounts.GetValueOrDefault(key) + 1;
        }

        if (!isEffect || (session.IsChecking && !wasCandidate))
        {
            if (wasCandidate)
            {
                _candidateCounts[key]--;
                OnNoEffect(exchange);
            }

            return;
        }

        // A blocking pop may have been sent before the run began.
        if (!wasCandidate)
        {
            _candidateCounts[key] = _candidateCounts.GetValueOrDefault(key) + 1;
        }

        // Parallel requests with the same name keep the numbers of their arrival, unless polls without an effect have shifted those.
        var count = _effectCounts[key] = _effectCounts.GetValueOrDefault(key) + 1;
        var isShifted = id is null || session.Wire.Housekeeping.HasPattern(RequestPattern.Of(exchange))
            || id.Number > _candidateCounts[key];
        Progress++;
        OnEffect(exchange, isShifted ? new EffectId(key.Server, key.Name, count) : id!);
    }
}
