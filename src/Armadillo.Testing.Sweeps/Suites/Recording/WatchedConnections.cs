using Armadillo.Testing.CallSites;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Links;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Logs what passes the connections of some fixtures while an original or an undisturbed copy runs.</summary>
internal sealed class WatchedConnections : IAsyncDisposable
{
    private readonly LinkGroup _links;
    private readonly CallSiteTracker _senders = new(findsLines: false);

    private WatchedConnections(SweptServers servers)
    {
        _links = servers.CreateLinkGroup();
        Clients = new WireClients(servers, swept: null);
        Wire = new WireDriver(_links, Clients, new HashSet<string>()) { CallSites = _senders };
    }

    public WireClients Clients { get; }

    public WireDriver Wire { get; }

    /// <summary>The number of the watched request. Later ones may be its calls to applications, so they count as its work.</summary>
    public long FirstRequest { get; set; }

    /// <returns>Null when a sweep is using the connections.</returns>
    public static async Task<WatchedConnections?> TryBeginAsync(SweptServers servers)
    {
        var connections = new WatchedConnections(servers);
        if (await connections._links.TrySetGateAsync(connections.Wire).ConfigureAwait(false))
        {
            connections._senders.Listen(connections._links);
            return connections;
        }

        await connections.DisposeAsync().ConfigureAwait(false);
        return null;
    }

    /// <summary>Returns what was sent since the last call, with the housekeeping apart.</summary>
    public ObservedTraffic Take(Housekeeping housekeeping)
    {
        var entries = new List<RunLogEntry>();

        // The test may have disposed its fixture meanwhile.
        Wire.Invoke(() =>
        {
            entries.AddRange(Wire.Log.List().Where(entry => entry is not LoggedRequest { Request.Kind: RequestKind.Session }));
            Wire.Log.Clear();
        });
        var isHousekeeping = entries.OfType<LoggedRequest>().Where(logged => logged.Request.Route != RequestRoute.Entry)
            .ToLookup(logged => IsHousekeeping(logged, housekeeping));
        var effects = isHousekeeping[true].Where(logged => logged is { HasEffect: true, Request.IsUnreadable: false });
        return new ObservedTraffic(MarkBackground(isHousekeeping[false]), [.. effects]);
    }

    /// <summary>Gives an application a moment for a write that it has not waited for, unless it has written already.</summary>
    /// <param name="host">The application.</param>
    /// <param name="housekeeping">What it sends while it is idle.</param>
    /// <param name="timing">The durations.</param>
    public async Task WaitForLateWriteAsync(ApplicationHost host, Housekeeping housekeeping, SweepTiming timing)
    {
        ApplicationThreads.Leave();
        var deadline = Deadline.After(timing.Delivery, TimeProvider.System);
        for (var round = 0; !deadline.HasPassed; round++)
        {
            var logged = _links.Invoke(Wire.Log.List)?.OfType<LoggedRequest>() ?? [];
            var own = logged.Where(statement => !IsHousekeeping(statement, housekeeping)).ToList();
            if (own.Exists(statement => statement is { HasEffect: true, Fate: RequestFate.Completed }))
            {
                return;
            }

            // A read of two servers may be the miss of a cache, which HybridCache fills on a thread that nothing ties to the application.
            var mayFillCache = own.DistinctBy(statement => statement.Request.Pattern.Server).Count() > 1;
            var isBusy = own.Exists(statement => statement.Fate == RequestFate.NoResponse) || ApplicationThreads.IsWorking(host);
            if (round > 0 && !mayFillCache && !isBusy)
            {
                return;
            }

            await Task.Delay(2 * timing.Burst, TimeProvider.System).ConfigureAwait(false);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _senders.Dispose();
        await _links.RemoveGateAsync().ConfigureAwait(false);
        Wire.Dispose();
    }

    /// <summary>A poll that is still waiting for its response has no outcome to go by.</summary>
    private static bool IsHousekeeping(LoggedRequest logged, Housekeeping housekeeping) =>
        logged is { Request.HasResponse: true, Response: null }
            ? housekeeping.Resembles(logged.Request)
            : housekeeping.Contains(logged.Request, logged.Response);

    /// <summary>Some drivers do not trace a commit, which belongs to the sender of its transaction.</summary>
    private List<LoggedRequest> MarkBackground(IEnumerable<LoggedRequest> statements)
    {
        var (marked, senders) = (new List<LoggedRequest>(), new Dictionary<int, long?>());
        foreach (var statement in statements)
        {
            var request = statement.Request;
            var ofTransaction = request.ContinuesTransaction ? senders.GetValueOrDefault(request.Connection) : null;
            var sender = senders[request.Connection] = request.HttpRequest ?? ofTransaction;
            marked.Add(statement with { IsBackground = sender < FirstRequest });
        }

        return marked;
    }
}

/// <summary>What has passed the connections during one request.</summary>
/// <param name="Statements">All but the housekeeping.</param>
/// <param name="HousekeepingEffects">The effects that the idle system has too.</param>
internal sealed record ObservedTraffic(List<LoggedRequest> Statements, List<LoggedRequest> HousekeepingEffects);
