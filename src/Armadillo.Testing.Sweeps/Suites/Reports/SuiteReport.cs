using Armadillo.Testing.Callbacks;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>What the sweeps of a run have shown, when it has ended or so far.</summary>
/// <param name="ledger">The endpoints, requests and sweeps.</param>
/// <param name="accepted">The file of accepted findings.</param>
/// <param name="isPartial">Whether the run goes on, so that nothing is known about the routes and entries that it has not reached.</param>
/// <remarks>
/// <para>
/// A remark that begins with <c>tolerated:</c> names a difference that a tolerance has accepted. Neither that nor background work, such as
/// a heartbeat, changes the verdict.
/// </para>
/// <para>
/// A finding may suggest a line for <c>SweepIgnore</c>, for example if only <c>ConcurrencyStamp</c> differs. First check that nobody relies
/// on that data: a password hash also differs in every run. To follow several suggestions from one report, merge their lists. Long values
/// in a URL count as secrets too, and are then also masked in rows and statements.
/// </para>
/// </remarks>
internal sealed class SuiteReport(SuiteLedger ledger, AcceptedFindings accepted, bool isPartial = false)
{
    public bool IsPartial => isPartial;

    /// <summary>When the run has begun, in UTC.</summary>
    public DateTimeOffset StartTime { get; init; }

    /// <summary>The time that the sweeps have taken.</summary>
    public TimeSpan Elapsed { get; init; }

    public SweepCost Cost { get; init; } = new();

    /// <summary>How many tests have failed by themselves.</summary>
    public int FailedTestCount { get; init; }

    /// <summary>Has added the entries for the findings to the file; null when the run writes none.</summary>
    public EntryWriter? Writer { get; init; }

    public RequestCounts Counts { get; } = ledger.Counts;

    public SweepShard Shard => ledger.Shard;

    /// <summary>Whether the run fails because it proves nothing. A shard may just have got none of the suite's routes.</summary>
    public bool HasSweptNothing => SweptCount == 0 && !ledger.HasWorkForOtherShards;

    public string Sweeps => string.Join(" and ", ledger.Sweeps).Replace('-', ' ');

    /// <summary>The routes, wrong data first.</summary>
    public List<RouteRow> Rows { get; } = ledger.ListRows(listsUnreached: !isPartial);

    /// <summary>The findings, one for each cause.</summary>
    public List<FindingGroup> Findings => field ??= FindingGroup.Of(Rows.SelectMany(row => row.Sweeps));

    /// <summary>The findings that fail the run.</summary>
    public IEnumerable<FindingGroup> Failures => Findings.Where(finding => finding.Sweeps.Any(sweep => !sweep.IsWarning));

    public int SweptCount => CountRoutes(sweep => sweep.Verdict != RouteVerdict.NotSwept);

    /// <summary>How many routes have a finding, alone or in a pair.</summary>
    public int AffectedCount => CountRoutes(sweep => sweep.IsFinding);

    /// <summary>A doubt for each route that a test has written through, that was not swept, and that no entry accepts.</summary>
    /// <remarks>It is computed at once, because <see cref="Entries"/> must know which entries it has used.</remarks>
    public List<Doubt> UnsweptRoutes { get; } = isPartial ? [] : ListUnsweptRoutes(ledger, accepted);

    public AcceptedFindingsCheck Entries => field ??= new AcceptedFindingsCheck(ledger, Rows, accepted);

    public string Describe(FindingGroup finding) => FindingText.Describe(finding, accepted, Writer);

    public string DescribeNextSteps(FindingGroup finding) => FindingText.DescribeNextSteps(finding, accepted, Writer);

    /// <summary>Returns the paragraphs about the file of accepted findings, and about what is ignored.</summary>
    public List<string> ListEntryRemarks()
    {
        var remarks = UnsweptRoutes.ConvertAll(doubt => $"{doubt}");
        if (Writer is { AddedCount: > 0 })
        {
            var entries = Writer.AddedCount == 1 ? "1 entry" : $"{Writer.AddedCount} entries";
            remarks.Add($"This run has added {entries} to {accepted.FilePath}. An entry accepts its finding once it has a reason.");
        }

        if (Writer?.Failure is { } failure)
        {
            remarks.Add($"Entries could not be added to {accepted.FilePath}: {failure}");
        }

        const string Ignore = nameof(ArmadilloOptions.SweepIgnore);
        if (ledger.Ignored.Matched.ToList() is [_, ..] matched)
        {
            remarks.Add($"Because of {Ignore}, this was not compared: {string.Join(", ", matched)}.");
        }

        if (!isPartial && ledger.Ignored.Unmatched.ToList() is [_, ..] unmatched)
        {
            remarks.Add($"{Ignore} has {string.Join(", ", unmatched)}, which nothing in this run has matched.");
        }

        return isPartial ? remarks : [.. remarks, .. Entries.ListRemarks()];
    }

    private static List<Doubt> ListUnsweptRoutes(SuiteLedger ledger, AcceptedFindings accepted) =>
    [
        .. from row in ledger.ListRows(listsUnreached: false)
        let finding = AcceptedFinding.ForUnsweptRoute(row.Name)
        where row.IsUnsweptWriter && accepted.Use(finding) is null
        select new Doubt(
            $"A test has written through {row.Name}, but the route was not swept: {row.Gaps}.",
            $"Remove that cause, or put this entry with a reason into {accepted.FilePath}:\n  "
                + AcceptedFindings.Format(finding.ToEntry())),
    ];

    private int CountRoutes(Func<RouteSweep, bool> counts) =>
        Rows.SelectMany(row => row.Sweeps).Where(counts).SelectMany(sweep => sweep.Routes).Distinct().Count();
}
