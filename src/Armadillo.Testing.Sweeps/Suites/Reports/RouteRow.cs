using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>One row of the report: a route or a pair of routes.</summary>
/// <param name="Name">The route.</param>
/// <param name="Sweeps">Its sweeps and what was left out, the worst first.</param>
/// <param name="RequiredSweeps">The kinds of sweep that it needs to pass.</param>
internal sealed record RouteRow(string Name, IReadOnlyList<RouteSweep> Sweeps, IReadOnlyList<string> RequiredSweeps)
{
    public const string Uncalled = "no test of this run has called it";

    /// <summary>A row passes only if each required sweep has passed, and nothing was left out.</summary>
    public RouteVerdict Verdict
    {
        get
        {
            if (!Sweeps[0].HasPassed)
            {
                return Sweeps[0].Verdict;
            }

            var isComplete = Sweeps.All(sweep => sweep is { HasPassed: true, Gaps.Count: 0 })
                && RequiredSweeps.All(kind => Sweeps.Any(sweep => sweep.Sweep == kind));
            return isComplete ? Sweeps[0].Verdict : RouteVerdict.PartlySwept;
        }
    }

    public bool HasFinding => Sweeps[0].IsFinding;

    /// <summary>Whether a test has written through the route, and no sweep of it has come to a result.</summary>
    public bool IsUnsweptWriter =>
        Verdict == RouteVerdict.NotSwept && Sweeps.Any(sweep => sweep is { HasWritten: true, Routes.Count: 1, Test: not null });

    public bool IsUncalled => Sweeps is [{ Gaps: [{ Kind: GapKind.Endpoint, Text: Uncalled }] }];

    /// <summary>Names each kind of sweep that has found something once, with the kinds of bug.</summary>
    public string Findings =>
        Join(Sweeps.Where(sweep => sweep.IsFinding).GroupBy(Introduce, sweep => sweep.Title, DescribeFindings));

    /// <summary>Says why findings are accepted.</summary>
    public string Reasons =>
        Join(Sweeps.SelectMany(sweep => sweep.Accepted, (sweep, entry) => $"{sweep.Description} accepted: {entry.Reason}"));

    /// <summary>Says what was left out, each thing once.</summary>
    public string Gaps
    {
        get
        {
            var gaps = Sweeps.SelectMany(sweep => sweep.Gaps, (sweep, gap) => (Sweep: sweep, Gap: gap))
                .ToLookup(entry => entry.Sweep is { Verdict: RouteVerdict.NotSwept, Sweep.Length: > 0 });
            var refusals = gaps[true].GroupBy(entry => entry.Gap.Observation, entry => entry.Sweep.Sweep, DescribeRefusal);
            var others = gaps[false].ToLookup(
                entry => entry.Gap.Kind is GapKind.Endpoint or GapKind.Request or GapKind.TimeLimit or GapKind.Copy,
                entry => entry.Gap.Observation);
            return Chain(Join(refusals.Concat(others[true])), Introduce("not covered", others[false]));
        }
    }

    /// <summary>Says which differences the passed sweeps have taken to be harmless.</summary>
    public string Tolerated =>
        Introduce("tolerated", Sweeps.SelectMany(sweep => ToleranceText.List(sweep.Summary?.Tolerances ?? SweepTolerances.None)));

    /// <summary>All of that in one line. After findings, the rest is a column of its own.</summary>
    public string Remarks
    {
        get
        {
            var rest = Chain(Reasons, Gaps, Tolerated);
            return HasFinding && rest.Length > 0 ? $"{Findings}  (also: {rest})" : Findings + rest;
        }
    }

    private static string DescribeFindings(string description, IEnumerable<string?> titles)
    {
        var known = titles.OfType<string>().Distinct().Order(StringComparer.Ordinal).ToList();
        if (known.Count == 0)
        {
            return description;
        }

        return $"{description}: {string.Join(", and ", known)}{(titles.Contains(null) ? ", and a finding of no known kind" : "")}";
    }

    private static string Introduce(RouteSweep finding) => finding.IsWarning ? $"{finding.Description} (a warning)" : finding.Description;

    private static string DescribeRefusal(string reason, IEnumerable<string> kinds) =>
        $"{string.Join(" and ", kinds.Distinct().Order(StringComparer.Ordinal)).Replace('-', ' ')} could not be checked: {reason}";

    private static string Introduce(string label, IEnumerable<string> remarks) => remarks.Any() ? $"{label}: {Join(remarks)}" : "";

    private static string Join(IEnumerable<string> remarks) => string.Join("; ", remarks.Distinct().Order(StringComparer.Ordinal));

    private static string Chain(params string[] parts) => string.Join("; ", parts.Where(part => part.Length > 0));
}
