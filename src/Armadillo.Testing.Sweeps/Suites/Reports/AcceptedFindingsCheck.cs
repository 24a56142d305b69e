namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Checks the file of accepted findings against a finished run, and finds its invalid, obsolete and unchecked entries.</summary>
/// <param name="ledger">The endpoints of the application, and the sweeps of this run.</param>
/// <param name="rows">The results of the routes and pairs, as the report shows them.</param>
/// <param name="accepted">The entries of the file, and which of them have accepted a finding.</param>
internal sealed class AcceptedFindingsCheck(SuiteLedger ledger, List<RouteRow> rows, AcceptedFindings accepted)
{
    /// <summary>The entries that are no longer needed, because their route has passed the sweep without them or no longer exists.</summary>
    public List<AcceptedFinding> Obsolete => field ??= [.. accepted.Unused.Where(IsObsolete)];

    /// <summary>The entries of this shard that the run could not check, because their sweep was incomplete or failed.</summary>
    public IEnumerable<AcceptedFinding> Unchecked => accepted.Unused.Except(Obsolete).Except(OfOtherShards);

    /// <summary>The unused entries whose routes belong to other shards, wholly or in part.</summary>
    public List<AcceptedFinding> OfOtherShards => field ??= [.. accepted.Unused.Except(Obsolete).Where(ConcernsOtherShard)];

    /// <summary>The routes of the application, in upper case because entries are matched without regard to case.</summary>
    private List<string> KnownRoutes =>
        field ??= ledger.ListRoutes().ConvertAll(route => RouteNames.RemoveVariants(route).ToUpperInvariant());

    /// <summary>Returns a message for each invalid entry. Any such entry fails the run.</summary>
    public List<string> ListProblems()
    {
        var problems = new List<string>();
        foreach (var (index, entry) in accepted.Entries.Index())
        {
            var (name, text) = ($"Entry {index + 1} of {accepted.FilePath}", AcceptedFindings.Format(entry));
            if (!entry.HasReason)
            {
                problems.Add($"{name} has no reason, so it accepts nothing. Say why the finding is acceptable, or remove it:\n  {text}");
            }
            else if (ListAccidentalMatches(entry) is [_, ..] others)
            {
                problems.Add($"{name} is the name of a route, but its * has also accepted a finding on {string.Join(", ", others)}. "
                    + $"Write {EntryRoute.LiteralStar} for that route alone, or ** for any text:\n  {text}");
            }
        }

        return problems;
    }

    /// <summary>Returns the paragraphs for the end of the report.</summary>
    public List<string> ListRemarks()
    {
        var wildcards = accepted.Entries.Distinct()
            .Where(entry => accepted.GetRoute(entry).HasWildcard && accepted.ListCovered(entry).Count > 0);
        var file = accepted.FilePath;
        List<string> remarks =
        [
            string.Join('\n', ListProblems()),
            List($"These entries of {file} have a * in their route:", wildcards.Select(DescribeCoverage)),
            List($"These entries of {file} are no longer needed:", Obsolete.Select(AcceptedFindings.Format)),
            List(
                $"These entries of {file} were not checked, because their sweeps were incomplete or have other findings:",
                Unchecked.Select(AcceptedFindings.Format)),
        ];
        if (OfOtherShards.Count > 0)
        {
            remarks.Add($"Entries of {file} that concern other shards, and were not checked here: {OfOtherShards.Count}.");
        }

        return remarks.FindAll(remark => remark.Length > 0);

        static string List(string heading, IEnumerable<string> lines) =>
            string.Concat(lines.Select(line => $"\n  {line}")) is [_, ..] items ? heading + items : "";
    }

    private string DescribeCoverage(AcceptedFinding entry)
    {
        var names = accepted.ListCovered(entry);
        var routeCount = names.SelectMany(name => name.Split(RouteNames.PairSeparator)).Distinct().Count();
        return $"{AcceptedFindings.Format(entry)}\n    covers {SweepText.Count(names.Count, "finding")} on "
            + $"{SweepText.Count(routeCount, "route")}: {string.Join(", ", names)}";
    }

    /// <summary>Lists the other routes on which an entry has accepted a finding, although its <c>*</c> was meant literally.</summary>
    /// <remarks>A route without an endpoint has a star for each id, and earlier releases printed its entry with that star.</remarks>
    private List<string> ListAccidentalMatches(AcceptedFinding entry)
    {
        var route = accepted.GetRoute(entry);
        var names = rows.Select(row => row.Name).Concat(ledger.ListWritersOfOtherShards());
        if (!route.HasWildcard || !names.Any(route.IsNameOf))
        {
            return [];
        }

        return [.. accepted.ListCovered(entry).Where(name => !route.IsNameOf(name))];
    }

    private bool IsObsolete(AcceptedFinding entry)
    {
        // Every shard sees that a route was removed, but only the shard of that route reports it.
        if (IsRouteRemoved(entry))
        {
            return BelongsToThisShard(entry);
        }

        return HasPassedWithout(entry) && !ConcernsOtherShard(entry);
    }

    private bool BelongsToThisShard(AcceptedFinding entry) =>
        ledger.Shard.Owns(accepted.GetRoute(entry).Routes.Select(EntryRoute.Unescape));

    private bool ConcernsOtherShard(AcceptedFinding entry)
    {
        if (ledger.Shard.IsWhole)
        {
            return false;
        }

        var route = accepted.GetRoute(entry);
        if (route.HasWildcard && !IsRouteRemoved(entry))
        {
            return ledger.ListPossibleRowsOfOtherShards().Any(route.Names);
        }

        return !BelongsToThisShard(entry);
    }

    private bool HasPassedWithout(AcceptedFinding entry)
    {
        // The routes that the setting excludes have no rows.
        var route = accepted.GetRoute(entry);
        if (route.HasWildcard && !ledger.IncludesAllRoutes)
        {
            return false;
        }

        if (entry.IsForUnsweptRoute)
        {
            var named = rows.FindAll(row => route.Names(row.Name));
            return named.Count > 0 && named.TrueForAll(row => row.Verdict != RouteVerdict.NotSwept);
        }

        var sweeps = rows.Where(row => row.RequiredSweeps.Contains(entry.Sweep) && route.Names(row.Name)).SelectMany(row => row.Sweeps)
            .Where(sweep => sweep.Sweep == entry.Sweep || sweep.Sweep.Length == 0).ToList();
        return sweeps.Count > 0 && sweeps.TrueForAll(sweep => sweep is { HasPassed: true, Gaps.Count: 0 });
    }

    private bool IsRouteRemoved(AcceptedFinding entry) => KnownRoutes.Count > 0
        && accepted.GetRoute(entry).Routes.Any(route => IsRouteRemoved(RouteNames.RemoveVariants(route).ToUpperInvariant()));

    private bool IsRouteRemoved(string route)
    {
        // Only routes whose methods may write are known without a request.
        var (pattern, method) = (new EntryRoute(route), route.Split(' ')[0]);
        if (method == "GET" || (pattern.HasWildcard && method.Contains('*', StringComparison.Ordinal)))
        {
            return false;
        }

        if (pattern.HasWildcard)
        {
            return !KnownRoutes.Exists(declared => pattern.Names(declared.StartsWith('*') ? method + declared[1..] : declared));
        }

        return !KnownRoutes.Exists(declared => RouteNames.Reaches(EntryRoute.Unescape(route), declared));
    }
}
