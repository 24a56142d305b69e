using Armadillo.Testing.Kits;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>What has become of the requests of a run. Each is counted once.</summary>
/// <param name="Covered">Those that were swept, or are like one that was.</param>
/// <param name="WithoutWrite">Those that have changed nothing.</param>
/// <param name="LeftOut">Those that have a reason in the row of their route.</param>
/// <param name="Unselected">Those that the setting <c>SweepRoutes</c> excludes.</param>
/// <param name="OfOtherShards">Those whose routes belong to other shards.</param>
internal sealed record RequestCounts(int Covered = 0, int WithoutWrite = 0, int LeftOut = 0, int Unselected = 0, int OfOtherShards = 0)
{
    public int Total => Covered + WithoutWrite + LeftOut + Unselected + OfOtherShards;
}

/// <summary>
/// The list of all endpoints, requests and sweeps of a run, from which its rows are computed. It grows with the routes and the kinds of
/// request, and not with the tests. It only counts what belongs to another shard. Safe for use from several threads.
/// </summary>
/// <param name="options">The settings.</param>
internal sealed class SuiteLedger(ArmadilloOptions options)
{
    private readonly Lock _lock = new();
    private readonly ResetExclusions _selectedRoutes = new(options.SweepRoutes);
    private readonly HashSet<Endpoint> _endpoints = [];

    /// <summary>The routes to which each application has got a request.</summary>
    private readonly HashSet<Endpoint> _received = [];

    private readonly List<RouteSweep> _sweeps = [];

    /// <summary>What was left out, once for each route and reason.</summary>
    private readonly Dictionary<(string Name, string Sweep, string Reason, bool HasWritten), RouteSweep> _omissions = [];

    /// <summary>The most telling kind of call for each route that was called without a write.</summary>
    private readonly Dictionary<string, Call> _calls = [];

    /// <summary>The routes of other shards that may have written.</summary>
    private readonly HashSet<string> _routesOfOtherShards = [];

    /// <summary>Why a call has led to no sweep, the least telling first.</summary>
    private enum Call
    {
        None,
        WithoutServer,
        Refused,
        WithoutWrite,
        WithIgnoredWrites,
        WithoutChange,
        LikeHousekeeping,
    }

    /// <summary>The kinds of sweep that each writing request gets.</summary>
    public IReadOnlyList<string> Sweeps { get; } = SweepKinds.Parse(options.Sweep);

    /// <summary>The setting <c>SweepIgnore</c>.</summary>
    public IgnoreList Ignored { get; } = new(options.SweepIgnore);

    /// <summary>Whether <see cref="RouteVerdict.NeedsRetry"/> is only a warning.</summary>
    public bool CallerRepeats => options.SweepCallerRepeats;

    public RequestCounts Counts { get; private set; } = new();

    /// <summary>The part of the rows that this run has. The options have been validated.</summary>
    public SweepShard Shard { get; } = SweepShard.TryParse(options.SweepShard)!;

    /// <summary>Whether another shard has a writing request to sweep.</summary>
    public bool HasWorkForOtherShards { get; private set; }

    public bool IncludesAllRoutes => _selectedRoutes.IsEmpty;

    public bool Includes(string route) => _selectedRoutes.IsEmpty || _selectedRoutes.Contains(route, RouteNames.RemoveVariants(route));

    /// <summary>Adds handlers that an application has declared, and whose methods may write.</summary>
    public void AddEndpoints(IEnumerable<string> routes, string application = "")
    {
        var endpoints = routes.Select(route => new Endpoint(route, application)).ToList();
        lock (_lock)
        {
            _endpoints.UnionWith(endpoints);
        }
    }

    /// <summary>Notes which application has got a request, because two of them may have the same route.</summary>
    public void AddReceiver(string route, string application)
    {
        lock (_lock)
        {
            _received.Add(new Endpoint(route, application));
        }
    }

    /// <summary>Adds a request whose kind was swept.</summary>
    /// <param name="hasVerdict">False when a sweep could prove nothing, which its own entry explains.</param>
    public void AddSwept(bool hasVerdict) =>
        Count(counts => hasVerdict ? counts with { Covered = counts.Covered + 1 } : counts with { LeftOut = counts.LeftOut + 1 });

    public void AddUnselected() => Count(counts => counts with { Unselected = counts.Unselected + 1 });

    /// <summary>Adds a request whose route belongs to another shard.</summary>
    public void AddOfOtherShard(RecordedRequest request)
    {
        lock (_lock)
        {
            HasWorkForOtherShards |= request is { Original.NeedsSweep: true, Obstacle: null };
            CountForOtherShard(request.Route, mayHaveWritten: request.Original.NeedsSweep);
        }
    }

    /// <param name="route">Null for a request that no endpoint has handled.</param>
    /// <param name="status">What its caller got.</param>
    public void AddWithoutWrite(string? route, string status) =>
        AddCall(route, status is ['4' or '5', _, _] ? Call.Refused : Call.WithoutWrite);

    /// <summary>Adds a request that has written what was there already.</summary>
    public void AddWithoutChange(string route) => AddCall(route, Call.WithoutChange);

    /// <summary>Adds a request that has written only what the setting <c>SweepIgnore</c> covers.</summary>
    public void AddWithIgnoredWrites(string route) => AddCall(route, Call.WithIgnoredWrites);

    /// <summary>Adds a request whose only effects cannot be told from those of the idle system.</summary>
    public void AddLikeHousekeeping(string route) => AddCall(route, Call.LikeHousekeeping);

    /// <summary>Adds a request to an application that uses no fixture, such as a stub.</summary>
    public void AddWithoutServer(string? route) => AddCall(route, Call.WithoutServer);

    /// <summary>Adds a request that may have written, and that no sweep stands for.</summary>
    public void AddLeftOut(string route, SweepGap gap, TestIdentity? test, bool hasWritten = false)
    {
        if (!Shard.Owns(route))
        {
            CountForOtherShard(route, mayHaveWritten: true);
            return;
        }

        Count(counts => counts with { LeftOut = counts.LeftOut + 1 });
        Add(RouteSweep.LeftOut([route], gap) with { Test = test, HasWritten = hasWritten && gap.Kind != GapKind.TimeLimit });
    }

    public void Add(RouteSweep sweep)
    {
        lock (_lock)
        {
            if (sweep.Verdict != RouteVerdict.NotSwept)
            {
                _sweeps.Add(sweep);
                return;
            }

            var key = (sweep.Name, sweep.Sweep, sweep.Gaps[0].Observation, sweep.HasWritten);
            if (!_omissions.TryGetValue(key, out var known) || string.CompareOrdinal(sweep.TestName, known.TestName) < 0)
            {
                _omissions[key] = sweep;
            }
        }
    }

    /// <summary>Returns the routes that are known to exist.</summary>
    public List<string> ListRoutes()
    {
        lock (_lock)
        {
            var swept = _sweeps.Concat(_omissions.Values).SelectMany(sweep => sweep.Routes);
            return [.. _endpoints.Select(endpoint => endpoint.Route).Union(swept).Union(_routesOfOtherShards)];
        }
    }

    /// <summary>Returns how many declared routes of this run have no row of their own yet.</summary>
    public int CountUnreachedRoutes()
    {
        lock (_lock)
        {
            var reached = _sweeps.Concat(_omissions.Values).Where(sweep => sweep.Routes.Count == 1).Select(sweep => sweep.Name);
            return ListUnreached([.. reached]).Count();
        }
    }

    /// <summary>Returns the routes of other shards that may have written.</summary>
    public List<string> ListWritersOfOtherShards()
    {
        lock (_lock)
        {
            return [.. _routesOfOtherShards];
        }
    }

    /// <summary>Returns the name of each route and each pair that may have a row in another shard.</summary>
    public IEnumerable<string> ListPossibleRowsOfOtherShards()
    {
        List<string> routes;
        lock (_lock)
        {
            routes = [.. ListRoutes().Union(_received.Select(call => call.Route)).Order(StringComparer.Ordinal)];
        }

        var alone = routes.Select(route => new[] { route });
        var pairs = routes.SelectMany((_, index) => routes.Skip(index), (first, second) => new[] { first, second });
        return alone.Concat(pairs).Where(row => !Shard.Owns(row)).Select(row => string.Join(RouteNames.PairSeparator, row));
    }

    /// <summary>Returns a row for each endpoint, each other route that has written, and each pair, with wrong data first.</summary>
    /// <param name="listsUnreached">False for no rows of the endpoints that have not been reached.</param>
    public List<RouteRow> ListRows(bool listsUnreached = true)
    {
        lock (_lock)
        {
            List<RouteSweep> sweeps = [.. SharedWrites.Join(_sweeps), .. _omissions.Values];
            if (listsUnreached)
            {
                sweeps.AddRange(ListUnreached([.. sweeps.Where(sweep => sweep.Routes.Count == 1).Select(sweep => sweep.Name)]));
            }

            return
            [
                .. sweeps.GroupBy(sweep => sweep.Name).Select(CreateRow).OrderBy(row => row.Verdict)
                    .ThenBy(row => row.Name.Split(' ', 2)[^1], StringComparer.Ordinal).ThenBy(row => row.Name, StringComparer.Ordinal),
            ];
        }
    }

    private static SweepGap Describe(Call call) => new(GapKind.Endpoint, call switch
    {
        Call.LikeHousekeeping => "before it responded, it wrote only what the application also writes in the background",
        Call.WithoutChange => "its writes changed no data",
        Call.WithIgnoredWrites => "it wrote only what SweepIgnore names, and no copy of it did the same",
        Call.WithoutWrite => "it wrote nothing to an observed server before it responded",
        Call.Refused => "each request to it got an error and wrote nothing",
        Call.WithoutServer => "its application uses no observed server of a fixture",
        _ => RouteRow.Uncalled,
    });

    /// <param name="reached">The routes that have a row already.</param>
    private IEnumerable<RouteSweep> ListUnreached(HashSet<string> reached)
    {
        var own = _endpoints.Where(endpoint => Includes(endpoint.Route) && Shard.Owns(endpoint.Route));
        foreach (var namesakes in own.GroupBy(endpoint => endpoint.Route))
        {
            var declared = namesakes.Key;
            if (!reached.Any(route => RouteNames.Reaches(route, declared)))
            {
                yield return RouteSweep.LeftOut([declared], Explain(declared));
                continue;
            }

            var receivers = _received.Where(call => RouteNames.Reaches(call.Route, declared)).Select(call => call.Application);
            foreach (var application in namesakes.Select(endpoint => endpoint.Application).Except(receivers))
            {
                if (namesakes.Count() > 1)
                {
                    yield return RouteSweep.LeftOut([$"{declared} [{application}]"], Describe(Call.None));
                }
            }
        }
    }

    private RouteRow CreateRow(IGrouping<string, RouteSweep> sweeps) =>
        new(sweeps.Key, [.. sweeps.OrderBy(sweep => sweep.Verdict)], sweeps.First().Routes.Count == 1 ? Sweeps : [SweepKinds.Races]);

    private SweepGap Explain(string endpoint) =>
        Describe(_calls.Where(call => RouteNames.Reaches(call.Key, endpoint)).Select(call => call.Value).DefaultIfEmpty(Call.None).Max());

    private void AddCall(string? route, Call call)
    {
        if (route is not null && !Shard.Owns(route))
        {
            CountForOtherShard(route, mayHaveWritten: false);
            return;
        }

        lock (_lock)
        {
            Counts = Counts with { WithoutWrite = Counts.WithoutWrite + 1 };
            if (route is not null && call > _calls.GetValueOrDefault(route))
            {
                _calls[route] = call;
            }
        }
    }

    private void CountForOtherShard(string route, bool mayHaveWritten)
    {
        lock (_lock)
        {
            Counts = Counts with { OfOtherShards = Counts.OfOtherShards + 1 };
            if (mayHaveWritten)
            {
                _routesOfOtherShards.Add(route);
            }
        }
    }

    private void Count(Func<RequestCounts, RequestCounts> change)
    {
        lock (_lock)
        {
            Counts = change(Counts);
        }
    }

    private sealed record Endpoint(string Route, string Application);
}
