namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>One table of the page and of the CI summary. A row with a finding and a gap is in two, so that no cell has both.</summary>
/// <param name="Title">Its heading.</param>
/// <param name="Column">The heading of its remarks.</param>
/// <param name="Rows">Its rows.</param>
/// <param name="Describe">Returns the remark of a row.</param>
internal sealed record RowTable(string Title, string Column, List<RouteRow> Rows, Func<RouteRow, string> Describe)
{
    /// <summary>Whether its rows need no attention.</summary>
    public bool IsFolded { get; init; }

    public string Heading => $"{Title} ({Rows.Count})";

    public static RowTable OfFindings(List<RouteRow> rows) =>
        new("Routes with findings", "Finding", rows.FindAll(row => row.HasFinding), row => row.Findings);

    /// <summary>Returns the tables that follow the findings, except the empty ones.</summary>
    public static List<RowTable> ListOthers(List<RouteRow> rows)
    {
        var incomplete = rows.FindAll(row => !row.IsUncalled && (row.Gaps.Length > 0 || row.Verdict == RouteVerdict.PartlySwept));
        List<RowTable> tables =
        [
            new("Not fully checked", "What was left out", incomplete, row => row.Gaps),
            new("Accepted", "Reason", rows.FindAll(row => row.Reasons.Length > 0), row => row.Reasons) { IsFolded = true },
            new("Passed", "Remarks", rows.FindAll(row => row.Verdict == RouteVerdict.Passed), row => row.Tolerated) { IsFolded = true },
            new("Not called by any test", "Remarks", rows.FindAll(row => row.IsUncalled), _ => "") { IsFolded = true },
        ];
        return tables.FindAll(table => table.Rows.Count > 0);
    }
}
