namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>One finding of the report: all that have one cause, on whichever route.</summary>
internal sealed class FindingGroup
{
    private readonly List<RouteSweep> _sweeps = [];

    /// <summary>Its findings, the worst first.</summary>
    public IReadOnlyList<RouteSweep> Sweeps => _sweeps;

    /// <summary>The finding whose details the report shows.</summary>
    public RouteSweep Shown => _sweeps[0];

    /// <summary>The routes and pairs on which it was found.</summary>
    public List<string> Names => [.. _sweeps.Select(sweep => sweep.Name).Distinct()];

    /// <summary>What must be accepted to accept all of it.</summary>
    public List<AcceptedFinding> Findings => [.. _sweeps.SelectMany(sweep => sweep.Findings).Distinct()];

    /// <summary>Groups the findings among some sweeps, and puts wrong data first.</summary>
    public static List<FindingGroup> Of(IEnumerable<RouteSweep> sweeps)
    {
        var findings = sweeps.Where(sweep => sweep.IsFinding).OrderBy(sweep => sweep.Verdict).ToList();
        var byCause = new Dictionary<string, FindingGroup>();
        var byEntry = new Dictionary<AcceptedFinding, FindingGroup>();
        var groups = new List<FindingGroup>();
        foreach (var sweep in findings.OrderBy(sweep => sweep.Cause is null))
        {
            var group = FindGroup(sweep) ?? new FindingGroup();
            if (group._sweeps.Count == 0)
            {
                groups.Add(group);
            }

            group._sweeps.Add(sweep);
            if (sweep.Cause is { } cause)
            {
                byCause[cause] = group;
            }

            foreach (var entry in sweep.Findings)
            {
                byEntry.TryAdd(entry, group);
            }
        }

        return [.. groups.OrderBy(group => findings.FindIndex(sweep => ReferenceEquals(sweep, group.Shown)))];

        FindingGroup? FindGroup(RouteSweep sweep)
        {
            if (sweep.Cause is { } cause)
            {
                return byCause.GetValueOrDefault(cause);
            }

            // Requests of different kinds to one route often meet the same bug.
            return sweep.Findings.Count > 0 && sweep.Findings.All(byEntry.ContainsKey) ? byEntry[sweep.Findings[0]] : null;
        }
    }
}
