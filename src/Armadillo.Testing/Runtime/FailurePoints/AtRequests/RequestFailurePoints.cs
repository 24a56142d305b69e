using System.Collections.Immutable;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Links;

namespace Armadillo.Testing.FailurePoints;

/// <summary>The failure points at the requests to the servers of one topology. The links show it the requests while one is on.</summary>
/// <param name="getLinks">Returns the links, which are created after the instances; null for a topology without.</param>
internal sealed class RequestFailurePoints(Func<TopologyLinks?> getLinks) : IRequestInterceptor
{
    private ImmutableArray<RequestFailurePoint> _points = [];

    public TopologyLinks? Links => getLinks();

    /// <summary>Decides whether a fixture or a set-up holds a new point; null without a fixture.</summary>
    public IFailurePointOwners? Owners { get; set; }

    /// <summary>Returns the applications in the test process that use the servers.</summary>
    public Func<IEnumerable<ApplicationHost>> FindHosts { get; set; } = static () => [];

    /// <summary>The points whose results have not been reported, including those that are cleared. Oldest first.</summary>
    public ImmutableArray<RequestFailurePoint> All => _points;

    public void Add(RequestFailurePoint point) => ImmutableInterlocked.Update(ref _points, all => all.Add(point));

    /// <returns>Whether it was there.</returns>
    public bool Remove(RequestFailurePoint point) => ImmutableInterlocked.Update(ref _points, all => all.Remove(point));

    /// <summary>Tells the links that a point was turned on or off. What was posted to them before has run afterwards.</summary>
    public void Publish() => Links?.SetInterceptor(this);

    public bool Watches(LinkTarget target) => _points.Any(point => point.IsOn && point.Scope.FindServer(target) is not null);

    public bool WatchesEvents(LinkTarget target, string? database) => _points.Any(point =>
        point is { IsOn: true, Fail.Error.ComesUnasked: true }
        && point.Counter.Claims < point.Fail.Limit
        && point.Scope.FindServer(target) is not null
        && (point.Scope.Database is null || point.Scope.Database == database));

    public Func<Interference?>? Intercept(WireExchange exchange)
    {
        foreach (var point in _points.Where(point => point.Fail.Action == FailAction.SlowStatement))
        {
            if (point.Waiting.Cancel(exchange) is { } substitute)
            {
                return () => new Interference.Error(substitute, static _ => { });
            }
        }

        var selected = new List<SelectedStatement>();
        foreach (var point in _points.Where(point => !exchange.IsEvent || point.Fail.Error is { ComesUnasked: true }))
        {
            selected.AddRange(point.Select(exchange).Select(index => new SelectedStatement(index, point)));
        }

        return selected.Count == 0 ? null : new SelectedRequest(exchange, [.. selected.OrderBy(statement => statement.Index)]).Decide;
    }
}

/// <summary>Knows which fixture or set-up is calling.</summary>
internal interface IFailurePointOwners
{
    /// <summary>Makes a point hold for each test of the calling fixture or set-up.</summary>
    /// <returns>False when the caller is a test, or may be one.</returns>
    bool TryHold(IHeldFailurePoint point);

    /// <summary>Ends a held point whose handle is being disposed, if the caller may do that.</summary>
    /// <returns>Whether it has ended. Otherwise it is on again for the next test.</returns>
    bool TryRelease(IHeldFailurePoint point);
}
