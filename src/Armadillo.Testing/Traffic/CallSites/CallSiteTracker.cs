using System.Runtime.CompilerServices;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Links;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.CallSites;

/// <summary>Ties the requests on the links to the lines in the test process that have sent them, until it is disposed.</summary>
/// <param name="findsLines">False when it only matters for which HTTP request they were sent.</param>
/// <param name="action">The action whose requests are to be told from others; null for none.</param>
/// <remarks>
/// <para>
/// It listens to the tracing of the driver, which costs time for each statement only while it runs. The line is left out for
/// StackExchange.Redis, RabbitMQ.Client and MySql.Data; for a commit or rollback of Npgsql without EF Core, and for the rollback at the end
/// of a <c>using</c> block; when the driver first had to wait, for example for a full connection pool; for simultaneous HTTP calls to the
/// same URL from different source lines; and in a Release build, for most statements that are not awaited.
/// </para>
/// <para>
/// When a repository class sends the statement, the finding also shows the line of the handler that called it. That line may be missing if
/// the repository awaits something else before its first statement, if the handler does not await the call at once, or if the handler is in
/// a test class.
/// </para>
/// </remarks>
internal sealed class CallSiteTracker(bool findsLines = true, WatchedAction? action = null) : IDisposable
{
    private readonly SiteSource _sites = new(findsLines, action);
    private readonly ConditionalWeakTable<WireExchange, StrongBox<Sender>> _noted = [];
    private DriverCommands? _commands;
    private MapperTransactions? _transactions;
    private HttpClientCalls? _calls;

    /// <inheritdoc cref="DriverCommands.HasMissedCommand"/>
    public bool HasMissedCommand => _commands is { HasMissedCommand: true };

    /// <summary>Starts to listen to the clients that these links may have.</summary>
    public void Listen(LinkGroup links) =>
        Listen([.. links.Members.SelectMany(member => member.Callers.Endpoints).SelectMany(own => own.Targets)]);

    /// <summary>Starts to listen to the clients that these ports may have.</summary>
    public void Listen(IReadOnlyList<LinkTarget> targets)
    {
        _sites.WarmUp();
        var drivers = targets.Select(target => target.Protocol?.Tracing).OfType<DriverTracing>()
            .DistinctBy(driver => driver.SourceName).ToList();
        if (drivers.Count > 0)
        {
            _commands = new DriverCommands(_sites, drivers, targets.Select(target => target.Port).ToHashSet());
            _transactions = new MapperTransactions(_sites, drivers);
        }

        if (targets.Where(MayGetHttpCalls).Select(target => target.Port).ToHashSet() is { Count: > 0 } ports)
        {
            _calls = new HttpClientCalls(_sites, ports);
        }
    }

    /// <summary>
    /// Finds the sender of a request that has just arrived, while its client waits for the response. It must see every request, also
    /// one that no report shows, or the next would get its line.
    /// </summary>
    public void Note(WireExchange exchange)
    {
        if (exchange.Request.HasResponse && !_noted.TryGetValue(exchange, out _))
        {
            _noted.Add(exchange, new StrongBox<Sender>(Claim(exchange)));
        }
    }

    /// <summary>Like <see cref="Note"/>, for a caller that sees each request once, and keeps its sender.</summary>
    public Sender Claim(WireExchange exchange) =>
        HookBoundary.Get(SiteSource.Purpose, () => FindCommon(ListCandidates(exchange)), fallback: default);

    /// <returns>Null when the lines are not known.</returns>
    public CallSite? Find(WireExchange exchange) => _noted.TryGetValue(exchange, out var sender) ? sender.Value.Site : null;

    /// <summary>Returns the <see cref="Sender.HttpRequest"/> of a request that was noted.</summary>
    public long? FindHttpRequest(WireExchange exchange) => _noted.TryGetValue(exchange, out var sender) ? sender.Value.HttpRequest : null;

    public void Dispose()
    {
        _calls?.Dispose();
        _transactions?.Dispose();
        _commands?.Dispose();
        _sites.Dispose();
    }

    /// <summary>Other processes get other ports, so a call of theirs is never taken for one of the test process.</summary>
    private static bool MayGetHttpCalls(LinkTarget target) => target is { IsForTests: true, Protocol: null or HttpWireProtocol };

    private static Sender FindCommon(List<Sender> candidates)
    {
        var first = candidates.FirstOrDefault();
        return new Sender(
            candidates.TrueForAll(sender => sender.Site == first.Site) ? first.Site : null,
            candidates.TrueForAll(sender => sender.HttpRequest == first.HttpRequest) ? first.HttpRequest : null,
            candidates.TrueForAll(sender => sender.Origin == first.Origin) ? first.Origin : WorkOrigin.Unknown);
    }

    private List<Sender> ListCandidates(WireExchange exchange)
    {
        var target = exchange.Connection.Target;
        if (exchange.Request.SessionId is not { } session)
        {
            return _calls?.Claim(target.Port, exchange) ?? [];
        }

        // An interceptor may run commands of its own while a transaction ends.
        var connection = new DriverConnection(target.Port, session);
        var commands = _commands?.Claim(connection, isCommand: exchange.Request.Kind != RequestKind.Session);
        return commands is { Count: > 0 } ? commands : _transactions?.List(connection) ?? [];
    }
}
