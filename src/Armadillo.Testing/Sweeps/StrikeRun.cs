using System.Diagnostics;
using Armadillo.Testing.Links;

namespace Armadillo.Testing.Sweeps;

/// <summary>A run up to one point. It freezes the connections there, so that the speed of the kill does not matter.</summary>
/// <param name="session">The session.</param>
/// <param name="application">The name of the application; null for the test process.</param>
/// <param name="point">The point.</param>
/// <param name="effects">The recorded effects.</param>
/// <param name="isCrash">Whether all connections of the application freeze, and not only that of the effect.</param>
internal sealed class StrikeRun(
    WireSession session, string? application, SweepPoint point, IReadOnlyList<RecordedEffect> effects, bool isCrash)
    : EffectRun(session, application)
{
    private readonly Dictionary<EffectId, WireExchange> _withheld = [];
    private readonly HashSet<ConnectionTap> _frozen = [];
    private bool _isOver;

    /// <summary>The late effect of the point, while it is held.</summary>
    public WireExchange? Late { get; private set; }

    /// <summary>The effect at which the connections froze; null before, and for a point without one.</summary>
    public WireExchange? Struck { get; private set; }

    public bool IsFrozen { get; private set; }

    /// <summary>Whether the sweep must act now.</summary>
    public bool IsReached => IsFrozen || Late is not null || (point.After is null && _withheld.Count > 0);

    public bool IsHolding => _withheld.Count > 0;

    public override bool HoldsRequest(WireExchange exchange)
    {
        if (IsFrozen && isCrash && !_isOver && IsSwept(exchange.Connection))
        {
            // The application has opened another connection.
            Freeze(exchange.Connection);
            return true;
        }

        return base.HoldsRequest(exchange);
    }

    public void ReleaseLate()
    {
        var late = Late;
        Late = null;
        late?.ReleaseRequest();
    }

    /// <summary>Freezes all connections of the application.</summary>
    public void FreezeAll()
    {
        IsFrozen = true;
        Session.Wire.Connections.FindAll(IsSwept).ForEach(Freeze);
        _withheld.Values.ToList().ForEach(AddToStory);
    }

    /// <summary>Breaks the frozen connections, and lets all other traffic pass from now on.</summary>
    public void End()
    {
        _isOver = true;
        Session.Wire.LastEffect = Stopwatch.GetTimestamp();
        _frozen.ToList().ForEach(connection => connection.Break());
        _withheld.Values.ToList().ForEach(exchange => exchange.ReleaseRequest());
        ReleaseLate();
    }

    protected override bool Holds(WireExchange exchange, EffectId id)
    {
        // Housekeeping may use the name of an effect for another statement.
        var pattern = RequestPattern.Of(exchange);
        var isHousekeeping = Session.Wire.Housekeeping.HasPattern(pattern) && exchange.Connection.UnreadableReason is null
            && !effects.Any(effect => effect.Id == id && effect.Pattern == pattern);
        if (_isOver || IsFrozen || isHousekeeping)
        {
            return false;
        }

        if (point.IsLate && id == point.After && Late is null)
        {
            Late = exchange;
            return true;
        }

        return point.Without.Contains(id) && _withheld.TryAdd(id, exchange);
    }

    protected override void OnEffect(WireExchange exchange, EffectId id)
    {
        if (_isOver || IsFrozen || id != point.After)
        {
            return;
        }

        Struck = exchange;
        if (isCrash)
        {
            FreezeAll();
        }
        else
        {
            IsFrozen = true;
            Freeze(exchange.Connection);
        }
    }

    private void Freeze(ConnectionTap connection)
    {
        connection.Freeze();
        _frozen.Add(connection);
    }
}
