using System.Collections.Immutable;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Links;

namespace Armadillo.Testing.FailurePoints;

/// <summary>The failure points at the requests to the servers of one topology. The links show it the requests while one is on.</summary>
/// <param name="getLinks">Returns the links, which are created after the instances; null for a topology without.</param>
/// <remarks>
/// While a failure point is active, the tap shows each whole request to <c>RequestFailurePoints</c>, after any sweep has let it pass.
/// <c>SelectedRequest</c> decides what happens, and <c>TapInterference</c> carries that out. A point acts only when the server has
/// responded to all earlier requests of the connection, so the state of the transaction is known, and the server's next bytes belong to the
/// request. A hit counts when the client gets the error, so a request that has failed earlier for its own reason does not use up
/// <c>Once()</c>. A failed HTTP request leaves no state on the connection, so there the link simply sends the error itself. Where only the
/// server knows whether a statement gets an error, a trial lets it decide (<c>ReadOnlyTrial</c>, <c>ScriptTrial</c>). An error with lasting
/// consequences makes the reader amend the rest of its connection, for example to renumber RabbitMQ's confirmations after a rejected
/// publish. A slow statement waits in the link, because one that slept in the server could not be stopped at the end of its test.
/// </remarks>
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
