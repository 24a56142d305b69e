using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Records;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>Tells which rows an application writes whatever its callers do.</summary>
/// <param name="idleRows">The records that the system has changed in runs without any action.</param>
/// <param name="disallowed">The tolerances that the test has made findings. Their rows count as the actions'.</param>
internal sealed class BackgroundRows(IEnumerable<ResultRow> idleRows, SweepTolerances disallowed)
{
    private readonly ILookup<string, ResultRow> _idleRows = idleRows.Where(row => row.Delivery is null).ToLookup(row => row.Source);

    /// <summary>Returns whether a record has changed in times and in nothing else.</summary>
    public static bool HasOnlyNewTimes(ResultRow row) => row.Counterpart is not null && row.ListChangedFields()
        .All(name => ClockTime.Parse(row.GetValue(name)) is not null && ClockTime.Parse(row.GetCounterpartValue(name)) is not null);

    /// <summary>Returns whether the idle system was seen to make a change like that of a row.</summary>
    /// <param name="row">The row.</param>
    /// <param name="writtenTables">The tables that other requests than the housekeeping have written.</param>
    public bool IsHousekeeping(ResultRow row, IReadOnlySet<string> writtenTables)
    {
        var idleRows = _idleRows[row.Source];
        if (writtenTables.Contains(row.Table.Name.ToLowerInvariant()))
        {
            return idleRows.Any(idle => HasSameKey(row, idle) && IsSameChange(row, idle)) && HasOnlyNewTimes(row);
        }

        // The key of a heartbeat may be new in each run or process, and its first beat after a reset adds the row.
        return idleRows.Any(idle =>
            IsSameChange(row, idle) || (HasSameKey(row, idle) && (row.Counterpart is null) != (idle.Counterpart is null)));
    }

    /// <summary>Returns the test of whether a row of a result is the work of the actions. A call that only reads is none.</summary>
    public Func<ResultRow, bool> GetFilter(RunResult result)
    {
        var written = result.ListWrittenTables();
        var allowsJobs = !disallowed.HasFlag(SweepTolerances.JobRecords);
        var allowsHousekeeping = !disallowed.HasFlag(SweepTolerances.Housekeeping);
        return row => row.Delivery is not { IsSafe: true } && !(allowsJobs && JobTables.FindLibrary(row) is not null)
            && !(allowsHousekeeping && IsHousekeeping(row, written));
    }

    private static bool HasSameKey(ResultRow row, ResultRow idle) =>
        row.Table.KeyFields.All(name => row.GetValue(name) == idle.GetValue(name));

    private static bool IsSameChange(ResultRow row, ResultRow idle)
    {
        if (row.Counterpart is null || idle.Counterpart is null)
        {
            // A trigger may add the work of an action to the table in which the idle system logs.
            var words = idle.Fields.Where(field => field.Value?.All(char.IsLetter) == true);
            return row.Counterpart == idle.Counterpart && row.Kind == idle.Kind && !words.Except(row.Fields).Any();
        }

        return !row.ListChangedFields().Select(Field.ToColumn).Except(idle.ListChangedFields().Select(Field.ToColumn)).Any();
    }
}
