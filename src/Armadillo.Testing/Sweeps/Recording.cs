using Armadillo.Testing.Links;

namespace Armadillo.Testing.Sweeps;

/// <summary>
/// A run without a failure, which finds the effects. In slow motion it holds each effect until the application can do no more, and
/// releases the newest first. What arrives while an effect is held does not wait for it, so the two can happen in either order.
/// </summary>
/// <param name="session">The session.</param>
/// <param name="application">The name of the application; null for the test process.</param>
/// <param name="toHold">The effects of an earlier recording for slow motion; none for a run at full speed.</param>
internal sealed class Recording(WireSession session, string? application, IReadOnlyList<RecordedEffect> toHold)
    : EffectRun(session, application)
{
    private readonly List<WireExchange> _held = [];
    private readonly List<(WireExchange First, WireExchange Second)> _overlaps = [];
    private readonly HashSet<WireExchange> _overtaken = [];
    private readonly Dictionary<WireExchange, RecordedEffect> _byExchange = [];
    private readonly List<RecordedEffect> _effects = [];

    /// <summary>A poll that is held is followed by the next one, which would be the newest forever.</summary>
    private readonly HashSet<RequestPattern> _emptyPolls = [];

    private bool _hasResponded;
    private bool _hasActionEnded;

    public bool IsHolding => _held.Count > 0;

    /// <summary>Whether an effect of the earlier recording has not happened yet.</summary>
    public bool IsIncomplete => toHold.Any(expected => !_effects.Exists(effect => effect.Id == expected.Id));

    public override void OnResponded()
    {
        base.OnResponded();
        _hasResponded |= !Session.IsChecking;
        _overtaken.UnionWith(_held);
    }

    public void OnActionEnded()
    {
        _hasActionEnded = true;
        OnResponded();
    }

    public void AddMarkedPoint(string name)
    {
        if (!Session.IsChecking)
        {
            var id = new EffectId("", name, _effects.Count(effect => effect.Id.IsMarked && effect.Id.Name == name) + 1);
            _effects.Add(new RecordedEffect(id, new RequestPattern("", name, name)));
        }
    }

    public void ReleaseNewest()
    {
        var newest = _held[^1];
        _held.Remove(newest);
        newest.ReleaseRequest();
    }

    /// <summary>Releases everything, and holds nothing more.</summary>
    public void EndSlowMotion()
    {
        toHold = [];
        while (IsHolding)
        {
            ReleaseNewest();
        }
    }

    public List<RecordedEffect> ListEffects()
    {
        foreach (var (first, second) in _overlaps)
        {
            if (_byExchange.TryGetValue(first, out var one) && _byExchange.TryGetValue(second, out var other))
            {
                one.Overlaps.Add(other.Id);
                other.Overlaps.Add(one.Id);
            }
        }

        return [.. _effects];
    }

    protected override bool Holds(WireExchange exchange, EffectId id)
    {
        _overlaps.AddRange(_held.Select(held => (held, exchange)));
        var pattern = RequestPattern.Of(exchange);
        var isPoll = _emptyPolls.Contains(pattern) || Session.Wire.Housekeeping.HasPattern(pattern) || exchange.Request.MayWait;
        if (isPoll || !toHold.Any(effect => effect.Id == id))
        {
            return false;
        }

        Progress++;
        _held.Add(exchange);
        return true;
    }

    protected override void OnEffect(WireExchange exchange, EffectId id)
    {
        var effect = new RecordedEffect(id, RequestPattern.Of(exchange))
        {
            FollowsResponse = _hasResponded,
            IsOvertaken = _overtaken.Contains(exchange),
            IsInBackground = _hasActionEnded || _overtaken.Contains(exchange),
            IsUnreadable = exchange.Connection.UnreadableReason is not null,
        };
        _hasResponded = false;
        if (!_effects.Exists(other => other.Id == id))
        {
            _effects.Add(effect);
            _byExchange[exchange] = effect;
        }
    }

    protected override void OnNoEffect(WireExchange exchange) => _emptyPolls.Add(RequestPattern.Of(exchange));
}
