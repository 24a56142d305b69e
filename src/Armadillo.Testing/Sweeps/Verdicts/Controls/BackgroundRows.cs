using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>Tells which rows an application writes whatever its callers do.</summary>
/// <param name="housekeepingTables">The tables that the idle system writes, in lower case.</param>
/// <param name="disallowed">The tolerances that the test has made findings. Their rows count as the actions'.</param>
internal sealed class BackgroundRows(IReadOnlySet<string> housekeepingTables, SweepTolerances disallowed)
{
    /// <summary>Returns whether a record has changed in times and in nothing else.</summary>
    public static bool HasOnlyNewTimes(ResultRow row) => row.Counterpart is not null && row.ListChangedFields()
        .All(name => ClockTime.Parse(row.GetValue(name)) is not null && ClockTime.Parse(row.GetCounterpartValue(name)) is not null);

    /// <param name="row">The row.</param>
    /// <param name="writtenTables">The tables that other requests than the housekeeping have written.</param>
    public bool IsHousekeeping(ResultRow row, IReadOnlySet<string> writtenTables)
    {
        var table = row.Table.Name.ToLowerInvariant();
        if (row.Kind is RowKind.Sent or RowKind.Response || !housekeepingTables.Contains(table))
        {
            return false;
        }

        return !writtenTables.Contains(table) || HasOnlyNewTimes(row);
    }

    /// <summary>Returns the test of whether a row of a result is the work of the actions.</summary>
    public Func<ResultRow, bool> GetFilter(RunResult result)
    {
        var written = result.ListWrittenTables();
        var allowsJobs = !disallowed.HasFlag(SweepTolerances.JobRecords);
        var allowsHousekeeping = !disallowed.HasFlag(SweepTolerances.Housekeeping);
        return row => !(allowsJobs && JobTables.FindLibrary(row) is not null) && !(allowsHousekeeping && IsHousekeeping(row, written));
    }
}
