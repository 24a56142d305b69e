using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps.Diagnoses;

/// <summary>An action has passed a check that another has then made untrue. In a serial order, it leaves the guarded write out.</summary>
internal static class CheckRules
{
    /// <summary>Both actions have inserted into the table that was checked, or have changed the row that was checked.</summary>
    public static Diagnosis? FindCheckOfWrittenTable(RaceEvidence evidence)
    {
        var guarded = ListGuardedWrites(evidence).Where(stale => IsInsertAfterInsert(stale) || IsChangeOfSameRow(stale));
        if (guarded.MinBy(stale => (!evidence.Wrong.MayInclude(stale.Write.Use.Table), RankEvidence(stale))) is not { } found)
        {
            return null;
        }

        return IsInsertAfterInsert(found) ? DescribeInsert(evidence, found) : DescribeChange(evidence, found);
    }

    /// <summary>An action has inserted a row, although another has changed what it depends on, such as its parent.</summary>
    public static Diagnosis? FindCheckOfOtherTable(RaceEvidence evidence)
    {
        if (evidence.Wrong is { AreKnown: true, HasData: false })
        {
            return null;
        }

        var found = ListGuardedWrites(evidence).FirstOrDefault(stale =>
            stale.Write is { Use.Kind: TableAccessKind.Insert, IsLasting: true } && evidence.Wrong.MayInclude(stale.Write.Use.Table));
        return found is null ? null : DescribeInsert(evidence, found);
    }

    /// <summary>
    /// The guarded write itself may be harmless, but some write that a serial order lacks must have done the harm. A read that the serial
    /// order lacks too comes after the check.
    /// </summary>
    private static IEnumerable<StaleWrite> ListGuardedWrites(RaceEvidence evidence)
    {
        var harmful = evidence.Run.Uses.Where(write => write.IsLasting && evidence.Wrong.MayInclude(write.Use.Table))
            .SelectMany(write => evidence.Run.Actions.Where(other => other != write.Action && evidence.IsSkippedAfter(write, other)),
                (write, other) => (write.Action, Other: other))
            .ToHashSet();
        return evidence.Run.ListStaleWrites().Where(stale => harmful.Contains((stale.Write.Action, stale.Missed.Action))
            && !stale.Write.HasError && evidence.IsSkippedAfter(stale.Write, stale.Missed.Action)
            && evidence.IsSentAfter(stale.Read, stale.Missed.Action));
    }

    /// <summary>A read without a known condition may meet any insert, so it says less than a write of the same row.</summary>
    private static int RankEvidence(StaleWrite stale)
    {
        if (!IsInsertAfterInsert(stale))
        {
            return 1;
        }

        return stale.Read.Use.Conditions.Count > 0 ? 0 : 2;
    }

    private static bool IsInsertAfterInsert(StaleWrite stale) =>
        stale.Write.Use.Kind is TableAccessKind.Insert or TableAccessKind.Overwrite && stale.Missed.Use.Kind == stale.Write.Use.Kind
            && stale.Write.MayMeet(stale.Missed);

    private static bool IsChangeOfSameRow(StaleWrite stale) =>
        stale.Write.Use.Kind != TableAccessKind.Insert && stale.Missed.Use.Kind != TableAccessKind.Insert
            && stale.Write.HasSameRowAs(stale.Missed);

    private static Diagnosis DescribeInsert(RaceEvidence evidence, StaleWrite stale)
    {
        var (read, missed, write) = stale;
        return new Diagnosis(BugKind.CheckBeforeInsert, $"check before an insert into {write.Use.Table}", write.Request)
        {
            Outcome = evidence.Wrong.Describe(write.Use.Table) ?? $"{write.Action} passed a check that it fails after {missed.Action}",
            Explanation = $"{write.Action} checked {read.Use.Table} before {missed.Action}'s write was committed, and then inserted. "
                + $"When it runs after {missed.Action}, it does not insert.",
            IsSql = write.Request.IsSql,
            Partner = read.Request,
        };
    }

    private static Diagnosis DescribeChange(RaceEvidence evidence, StaleWrite stale)
    {
        var (read, missed, write) = stale;
        var change = write.Use.Kind == TableAccessKind.Delete ? "a delete from" : "an update of";
        return new Diagnosis(BugKind.CheckBeforeUpdate, $"check before {change} {write.Use.Table}", write.Request)
        {
            Outcome = evidence.Wrong.Describe(write.Use.Table) ?? $"{write.Action} passed a check that it fails after {missed.Action}",
            Explanation = $"{write.Action} checked {read.Use.Table} before {missed.Action}'s change of the same row was committed, "
                + $"and then wrote. When it runs after {missed.Action}, it does not write.",
            IsSql = write.Request.IsSql,
            Partner = read.Request,
        };
    }
}
