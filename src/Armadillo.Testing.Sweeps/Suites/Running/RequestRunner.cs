using Armadillo.Testing.Protocols;
using Armadillo.Testing.Runs;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Sends and sweeps the copies of one test's requests, each with all the fixtures that its application uses.</summary>
/// <param name="publisher">Has the accepted findings, and the count for the lines of progress.</param>
/// <param name="ledger">Has the settings of the verdicts.</param>
/// <param name="getTimeLeft">Returns what is left of the setting <c>SweepTimeLimit</c>; null without a limit.</param>
internal sealed class RequestRunner(SuitePublisher publisher, SuiteLedger ledger, Func<TimeSpan?> getTimeLeft) : ISweepRunner
{
    private readonly List<LiveRequest> _requests = [];
    private readonly AcceptedFindings _accepted = publisher.Accepted;
    private SecretMask? _mask;

    public TimeSpan? TimeLeft => getTimeLeft();

    public bool IsOutOfTime => TimeLeft <= TimeSpan.Zero;

    /// <summary>Learns the requests whose secrets must stay out of the report.</summary>
    public void Add(IEnumerable<LiveRequest> requests)
    {
        _requests.AddRange(requests);
        _mask = null;
    }

    public async Task<IReadOnlyList<CopyRun>> SendAsync(RecordedRequest origin, IReadOnlyList<RecordedRequest> order)
    {
        var (first, requests) = ((LiveRequest)origin, order.Cast<LiveRequest>().ToList());
        using var fakes = WatchFakes(requests);
        return await new CopyProbe(CreateHost(first, requests, fakes), first, ledger.Ignored).SendAsync(requests).ConfigureAwait(false);
    }

    public Task WaitForNextSecondAsync() => Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System);

    public async Task<IReadOnlyList<RouteSweep>> SweepAsync(string kind, RecordedRequest origin, IReadOnlyList<RecordedRequest> requests)
    {
        var (first, swept) = ((LiveRequest)origin, requests.Cast<LiveRequest>().ToList());
        using var fakes = WatchFakes(swept);
        var host = CreateHost(first, swept, fakes, publisher.CountSoFar);

        // A row may hold the secret of any request before. The topology keeps them, so only those of a test that is swept are added.
        host.Topology.Parts.Secrets.Add(ListSecrets().Concat(swept.SelectMany(request => RequestSecrets.Find(request.Captured))));
        return await new RequestSweep(host, first.State.IsQuiet, _accepted, ledger).RunAsync(kind, swept).ConfigureAwait(false);
    }

    public string HideSecrets(string text)
    {
        if (_mask is null)
        {
            var topologies = _requests.SelectMany(request => request.State.Servers.Topologies).Distinct().ToList();
            _mask = new SecretMask(topologies[0].Workspace.Directory);
            _mask.Add(ListSecrets().Concat(topologies.SelectMany(topology => topology.Parts.Secrets.ListKnownValues())));
        }

        // The name of a statement may have a key, in which a reader has replaced the numbers.
        return _mask.Apply(_mask.ForRewritten(RequestNames.Generalize, int.MaxValue)(text));
    }

    /// <summary>Asks a GraphQL endpoint for its mutations. That is done among the copies, because a stand-in might write instead.</summary>
    /// <returns>Null when it does not tell.</returns>
    public async Task<List<string>?> ListMutationsAsync(LiveRequest request)
    {
        List<string>? routes = null;
        await CreateHost(request, []).TryCallAsync("The introspection", async token =>
            routes = await request.RunAsync(() => request.Captured.ListMutationsAsync!(token)).ConfigureAwait(false)).ConfigureAwait(false);
        return routes;
    }

    /// <summary>Servers without a checkpoint return to their baseline, and get the earlier requests of the test again.</summary>
    private static async Task RestoreAsync(LiveRequest origin, List<TopologyLease> leases, bool hasCheckpoints, CancellationToken token)
    {
        if (hasCheckpoints)
        {
            await origin.State.RestoreAsync(leases, token).ConfigureAwait(false);
            return;
        }

        foreach (var lease in leases)
        {
            await lease.ResetAsync().ConfigureAwait(false);
        }

        foreach (var earlier in origin.ListEarlier())
        {
            (await earlier.SendAsync(token).ConfigureAwait(false)).Response.Dispose();
        }
    }

    private static FakeCallLog WatchFakes(List<LiveRequest> requests) =>
        new(requests.Select(request => request.Host.FindService<ApplicationFakes>()).OfType<ApplicationFakes>().Distinct());

    private SweepHost CreateHost(LiveRequest origin, List<LiveRequest> requests, FakeCallLog? fakes = null, string? countSoFar = null)
    {
        var states = requests.Append(origin).Select(request => request.State).ToList();
        var leases = origin.State.Leases.Where(lease => states.Exists(state => state.Used.Contains(lease))).ToList();
        var servers = origin.State.Servers.Select(leases.Select(lease => lease.Topology));
        var statements = requests.Append(origin).SelectMany(request => request.Original.Statements);
        var hasCheckpoints = origin.State.FindServerWithoutCheckpoint(statements) is null;
        return new SweepHost(servers, token => RestoreAsync(origin, leases, hasCheckpoints, token), static _ => { }, CancellationToken.None)
        {
            AdviceOnObserving = "",
            Invariant = null,
            Arrange = null,
            NamesOptions = false,
            CountSoFar = countSoFar,
            Fakes = fakes,
            Cost = publisher.Cost,
            ActionName = string.Join(" and ", requests.Select(request => request.Route)),
            ApplicationName = requests.Select(request => request.Host.Name).Distinct().ToList() is [var name] ? name : "the application",
        };
    }

    /// <summary>The earlier requests include those that the setting <c>SweepRoutes</c> excludes.</summary>
    private IEnumerable<string> ListSecrets()
    {
        var earlier = _requests.FindLast(request => request.Previous is not null)?.ListEarlier() ?? [];

        // A reader has stored nothing, and its query may name a column, which a mask would change in the entries of findings.
        return _requests.Where(request => !request.OnlyReads).Union(earlier).SelectMany(request => RequestSecrets.Find(request.Captured));
    }
}
