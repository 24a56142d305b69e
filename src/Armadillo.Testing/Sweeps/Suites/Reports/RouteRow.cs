namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>One row of the report: a route or a pair of routes.</summary>
/// <param name="Name">The route.</param>
/// <param name="Sweeps">Its sweeps and what was left out, the worst first.</param>
/// <param name="RequiredSweeps">The kinds of sweep that it needs to pass.</param>
internal sealed record RouteRow(string Name, IReadOnlyList<RouteSweep> Sweeps, IReadOnlyList<string> RequiredSweeps)
{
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

    /// <summary>Says what was found, why a finding is accepted, what was left out, and what a pass has tolerated.</summary>
    public string Remarks
    {
        get
        {
            IEnumerable<string>[] groups =
            [
                Sweeps.Where(sweep => sweep.IsFinding).Select(sweep => sweep.Remark),
                Sweeps.SelectMany(sweep => sweep.Accepted, (sweep, entry) => $"{sweep.Description} accepted: {entry.Reason}"),
                Sweeps.SelectMany(sweep => sweep.Gaps, Describe),
                Sweeps.Where(sweep => sweep.Summary is { Tolerances: not 0 }).Select(sweep => $"tolerated {sweep.Summary!.Tolerances}"),
            ];
            return string.Join("; ", groups.SelectMany(remarks => remarks.Distinct().Order(StringComparer.Ordinal)));
        }
    }

    private static string Describe(RouteSweep sweep, SweepGap gap)
    {
        if (sweep.Verdict == RouteVerdict.NotSwept && sweep.Sweep.Length > 0)
        {
            return $"no {sweep.Description}: {gap.Observation}";
        }

        return gap.Kind is GapKind.Endpoint or GapKind.Request or GapKind.Copy ? gap.Observation : $"not covered: {gap.Observation}";
    }
}
