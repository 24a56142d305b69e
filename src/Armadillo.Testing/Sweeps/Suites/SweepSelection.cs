using System.Diagnostics;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Chooses which requests of a test are swept: one for each route and set of statements, and each pair that shares rows.</summary>
/// <param name="options">The settings.</param>
/// <param name="accepted">The findings that do not end a sweep.</param>
internal sealed class SweepSelection(ArmadilloOptions options, AcceptedFindings accepted)
{
    /// <summary>A route whose statements contain generated names would be swept again for every request.</summary>
    private const int MaxKindsPerRoute = 8;

    /// <summary>A request that cannot be replayed is tried again in so many tests.</summary>
    private const int MaxAttempts = 3;

    /// <summary>So often two kinds of request that both change rows are tried, until two of them change the same one.</summary>
    private const int MaxPairAttempts = 16;

    private readonly List<string> _sweeps = SweepKinds.Parse(options.Sweep);
    private readonly ResetExclusions _routes = new(options.SweepRoutes);
    private readonly List<RequestGroup> _kinds = [];
    private readonly HashSet<(RequestGroup, RequestGroup)> _sweptPairs = [];
    private readonly Dictionary<(RequestGroup, RequestGroup), int> _pairAttempts = [];
    private readonly Stopwatch _clock = new();

    /// <summary>The time that the sweeps have taken.</summary>
    public TimeSpan Elapsed => _clock.Elapsed;

    /// <summary>Why each kind of request that could not be swept in any test was left out.</summary>
    public IEnumerable<RouteSweep> Obstacles =>
        _kinds.Where(kind => FindSwept(kind.Example) is null).Select(kind => kind.Obstacle).OfType<RouteSweep>();

    public bool IsOutOfTime => options.SweepTimeLimit is { } limit && _clock.Elapsed >= limit;

    public bool Includes(string route) => _routes.IsEmpty || _routes.Contains(route);

    /// <summary>Returns whether sweeping the requests of a test may change its data.</summary>
    public bool MayHaveWork(IReadOnlyList<RecordedRequest> requests) =>
        !IsOutOfTime && (requests.Count > 1 || FindSwept(requests[0]) is null);

    /// <summary>Sweeps what is new among the writing requests of a test.</summary>
    public async Task<List<RouteSweep>> SweepAsync(IReadOnlyList<RecordedRequest> requests, TestIdentity test)
    {
        var results = new List<RouteSweep>();
        var included = requests.Where(request => Includes(request.Route)).ToList();
        _clock.Start();
        try
        {
            foreach (var request in included)
            {
                await SweepAloneAsync(request, test, results).ConfigureAwait(false);
            }

            foreach (var (index, later) in included.Index().Where(_ => _sweeps.Contains(SweepKinds.Races)))
            {
                foreach (var earlier in included[..index].Where(later.MayShareRowsWith))
                {
                    await SweepPairAsync(earlier, later, results).ConfigureAwait(false);
                }
            }
        }
        finally
        {
            _clock.Stop();
        }

        return results.ConvertAll(result => result with { Test = test });
    }

    /// <summary>Returns the first line of a failure, without secrets.</summary>
    public static string Describe(RecordedRequest request, Exception failure) =>
        request.Traffic[0].Lease.Topology.HideSecrets(failure.Message.ReplaceLineEndings("\n").Split('\n')[0]);

    private static bool ShareRows(RunResult one, RunResult other)
    {
        return ListOldRows(one).Intersect(ListOldRows(other)).Any();

        static IEnumerable<string> ListOldRows(RunResult result) =>
            result.Rows.Where(row => row.Kind == RowKind.Removed).Select(row => $"{row.Source}\n{string.Join('\n', row.Fields)}");
    }

    private static void HideSecrets(RecordedRequest request)
    {
        var secrets = request.Earlier.Append(request).SelectMany(sent => RequestSecrets.Find(sent.Captured)).ToList();
        request.Traffic.ForEach(traffic => traffic.Lease.Topology.Parts.Secrets.Add(secrets));
    }

    private static string Explain(RecordedRequest request, string mismatch)
    {
        if (request.WasOverlapped)
        {
            return $"{mismatch}; it overlapped with another request";
        }

        var cause = RequestState.HasCheckpoints(request)
            ? "the application or a mock may use up a value in memory"
            : "its servers can only be reset to their baseline, so the data that the test has written without a request is missing";
        return $"{mismatch}; {cause}";
    }

    /// <summary>Values may change the text of a statement, so writes are compared by their names.</summary>
    private static List<string> ListMissingWrites(RecordedTraffic original, List<LoggedRequest> copy) =>
    [
        .. original.Requests.Where(logged => logged.Request.Kind == RequestKind.Write).Select(logged => logged.Name)
            .Except(copy.Select(logged => logged.Name)),
    ];

    private RequestGroup? FindSwept(RecordedRequest request) => _kinds.Find(kind => kind.IsSwept && kind.Covers(request));

    private RequestGroup Classify(RecordedRequest request)
    {
        if ((FindSwept(request) ?? _kinds.Find(kind => kind.Covers(request))) is { } known)
        {
            return known;
        }

        _kinds.Add(new RequestGroup(request));
        return _kinds[^1];
    }

    private string? FindObstacle(RecordedRequest request)
    {
        if (IsOutOfTime)
        {
            return "SweepTimeLimit had passed";
        }

        if (FindSwept(request) is null && _kinds.Count(kind => kind.IsSwept && kind.Example.Route == request.Route) >= MaxKindsPerRoute)
        {
            return $"it sends more than {MaxKindsPerRoute} different sets of statements, and only the first were swept";
        }

        return request.Captured.Obstacle ?? RequestState.FindObstacle(request);
    }

    private async Task SweepAloneAsync(RecordedRequest request, TestIdentity test, List<RouteSweep> results)
    {
        var kind = Classify(request);
        if (kind.IsSwept || kind.Attempts++ >= MaxAttempts)
        {
            return;
        }

        string? obstacle;
        try
        {
            obstacle = FindObstacle(request) ?? await TrySweepAsync(request, kind, results).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            // The test may have left a fault or a disposed service behind, and the other routes are still worth sweeping.
            obstacle = Describe(request, e);
        }

        kind.IsSwept = obstacle is null;
        kind.Obstacle = obstacle is null ? null : new RouteSweep([request.Route], "", RouteVerdict.NotSwept, obstacle) { Test = test };
    }

    /// <returns>Why the request cannot be swept; null when it was.</returns>
    private async Task<string?> TrySweepAsync(RecordedRequest request, RequestGroup kind, List<RouteSweep> results)
    {
        HideSecrets(request);
        var cached = new List<RequestPattern>();
        foreach (var traffic in request.Traffic.Where(traffic => traffic.HasWritten))
        {
            var sweep = new RequestSweep(request, traffic, accepted);
            var (probe, mismatch) = await sweep.ProbeAsync(request).ConfigureAwait(false);
            if (mismatch is not null)
            {
                return Explain(request, mismatch);
            }

            kind.ChangesRows |= probe!.Rows.Any(row => row.Kind == RowKind.Removed);
            cached.AddRange(
                traffic.Requests.Select(logged => logged.Request.Pattern).Except(sweep.Probed.Select(logged => logged.Request.Pattern)));
            if (ListMissingWrites(traffic, sweep.Probed) is [_, ..] missing)
            {
                var reason = traffic.Lease.Topology.HideSecrets(Explain(request, $"its copy does not send {string.Join(", ", missing)}"));
                results.Add(new RouteSweep([request.Route], "", RouteVerdict.NotSwept, reason));
            }

            if (_sweeps.Contains(SweepKinds.Races))
            {
                results.Add(await sweep.RaceAsync(request).ConfigureAwait(false));
            }

            if (_sweeps.Contains(SweepKinds.LostResponses))
            {
                results.Add(await sweep.LoseResponsesAsync(request).ConfigureAwait(false));
            }
        }

        kind.CachedStatements.UnionWith(cached);
        return null;
    }

    /// <summary>The routes of a pair are sorted, so that its name does not depend on which test comes first.</summary>
    private async Task SweepPairAsync(RecordedRequest earlier, RecordedRequest later, List<RouteSweep> results)
    {
        RecordedRequest[] pair = string.CompareOrdinal(earlier.Route, later.Route) <= 0 ? [earlier, later] : [later, earlier];
        var key = (Classify(pair[0]), Classify(pair[1]));
        var isCopy = RecordedRequest.AreCopies(earlier.Captured, later.Captured);
        if (_sweptPairs.Contains(key) || isCopy || !key.Item1.IsSwept || !key.Item2.IsSwept)
        {
            return;
        }

        var attempts = _pairAttempts[key] = _pairAttempts.GetValueOrDefault(key) + 1;
        if (attempts > MaxAttempts && !(key.Item1.ChangesRows && key.Item2.ChangesRows))
        {
            return;
        }

        var omitted = new RouteSweep([pair[0].Route, pair[1].Route], SweepKinds.Races, RouteVerdict.NotSwept, "SweepTimeLimit had passed");
        if (attempts > MaxPairAttempts)
        {
            results.Add(omitted with { Text = $"only the first {MaxPairAttempts} pairs were tried, and none of them could race" });
            _sweptPairs.Add(key);
            return;
        }

        try
        {
            if ((IsOutOfTime ? omitted : await TryRaceAsync(pair, [earlier, later]).ConfigureAwait(false)) is { } result)
            {
                results.Add(result);
                _sweptPairs.Add(key);
            }
        }
        catch (Exception e)
        {
            results.Add(omitted with { Text = Describe(later, e) });
        }
    }

    /// <returns>Null when the requests share no row, or cannot both run from the data before either.</returns>
    private async Task<RouteSweep?> TryRaceAsync(RecordedRequest[] pair, RecordedRequest[] origins)
    {
        HideSecrets(origins[^1]);
        foreach (var origin in origins.Where(origin => FindObstacle(origin) is null))
        {
            foreach (var traffic in origin.Traffic.Where(traffic => traffic.HasWritten))
            {
                var sweep = new RequestSweep(origin, traffic, accepted);
                var other = pair.First(request => !ReferenceEquals(request, origin));
                if (await sweep.ProbeAsync(other).ConfigureAwait(false) is ({ } one, _)
                    && await sweep.ProbeAsync(origin).ConfigureAwait(false) is ({ } own, _) && ShareRows(one, own))
                {
                    return await sweep.RaceAsync(pair).ConfigureAwait(false);
                }
            }
        }

        return null;
    }

    /// <summary>The requests to one route that send the same statements.</summary>
    private sealed class RequestGroup(RecordedRequest example)
    {
        public RecordedRequest Example => example;

        public bool IsSwept { get; set; }

        public int Attempts { get; set; }

        public RouteSweep? Obstacle { get; set; }

        /// <summary>Whether its copy has changed or deleted a record, as opposed to adding some.</summary>
        public bool ChangesRows { get; set; }

        /// <summary>What the example has sent, and its copy has not. A warm cache saves reads, and makes no new kind.</summary>
        public HashSet<RequestPattern> CachedStatements { get; } = [];

        public bool Covers(RecordedRequest request) => request.Route == example.Route && request.Writes.SetEquals(example.Writes)
            && request.Statements.IsSubsetOf(example.Statements)
            && CachedStatements.IsSupersetOf(example.Statements.Except(request.Statements));
    }
}
