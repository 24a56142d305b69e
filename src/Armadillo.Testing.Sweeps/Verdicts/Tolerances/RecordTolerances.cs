using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Records;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>A job library records each attempt and lease. What the jobs do is still compared.</summary>
internal sealed class JobRecords() : RowTolerance(SweepTolerances.JobRecords)
{
    public override Acceptance? Explain(RowDifference difference, Comparison comparison)
    {
        if (JobTables.FindLibrary(difference.Row) is not { } library)
        {
            return null;
        }

        return Accept($"the records of {library} in {difference.Row.Table.Name} differ; a job that has not run yet is not compared");
    }
}

/// <summary>A heartbeat falls into some runs and not into others.</summary>
internal sealed class HousekeepingRows() : RowTolerance(SweepTolerances.Housekeeping)
{
    public override Acceptance? Explain(RowDifference difference, Comparison comparison)
    {
        if (!comparison.Allowed.Background.IsHousekeeping(difference.Row, comparison.WrittenTables))
        {
            return null;
        }

        var row = difference.Row;
        var change = row.Counterpart is null ? "rows" : string.Join(", ", row.ListChangedFields().Select(Field.ToColumn).Distinct());
        return Accept($"{row.Table.Name} differs in {change}, which the idle system was seen to write too");
    }
}

/// <summary>A cache entry may be missing at any time, but never stale.</summary>
internal sealed class EvictedKey() : RowTolerance(SweepTolerances.EvictedKey)
{
    public override Acceptance? Explain(RowDifference difference, Comparison comparison)
    {
        if (CacheEvidence.GetKey(difference.Masked) is not { } key || !comparison.Allowed.EvictedKeys.Contains(key))
        {
            return null;
        }

        var wasThere = comparison.ExpectedKeys[key].Contains(RowKind.Removed);
        var isMissing = !comparison.SeenKeys[key].Contains(RowKind.Added) && (comparison.SeenKeys[key].Any() || !wasThere);
        if (!isMissing)
        {
            return null;
        }

        return Accept($"a key of {difference.Row.Table.Name} on {difference.Row.Server} is missing, and counted as an evicted cache entry");
    }
}

/// <summary>A time in whole seconds changes only if a second has passed since the record was last written.</summary>
internal sealed class ClockTick() : RowTolerance(SweepTolerances.ClockTick)
{
    public override Acceptance? Explain(RowDifference difference, Comparison comparison)
    {
        var row = difference.Row;
        var run = difference.IsExpected ? comparison.Expected.Masked.Result : comparison.Seen.Result;
        if (!BackgroundRows.HasOnlyNewTimes(row) || !row.ListChangedFields().All(IsTick))
        {
            return null;
        }

        return Accept(
            $"a row of {row.Table.Name} differs only in whether a second had passed for {string.Join(", ", row.ListChangedFields())}");

        bool IsTick(string name)
        {
            var (one, other) = (ClockTime.Parse(row.GetValue(name))!.Value, ClockTime.Parse(row.GetCounterpartValue(name))!.Value);
            var isInSeconds = !ClockTime.IsPrecise(one) && !ClockTime.IsPrecise(other);
            return isInSeconds && (one - other).Duration() < run.End - run.Start + TimeSpan.FromSeconds(1) && IsInRun(one);
        }

        // A counter with the digits of a Unix time is no clock. A time zone shifts a time by whole quarters of an hour.
        bool IsInRun(DateTimeOffset time)
        {
            var offset = time - run.End;
            var shifted = time - TimeSpan.FromMinutes(15 * Math.Round(offset.TotalMinutes / 15));
            return offset.Duration() < TimeSpan.FromDays(1) && shifted > run.Start.AddSeconds(-1) && shifted <= run.End;
        }
    }
}

/// <summary>Upkeep that an action does only now and then is in some controls and not in others.</summary>
internal sealed class OccasionalRows() : RowTolerance(SweepTolerances.OccasionalRows)
{
    public override Acceptance? Explain(RowDifference difference, Comparison comparison)
    {
        if (!comparison.Allowed.IsOccasional(difference.Masked))
        {
            return null;
        }

        return Accept($"{difference.Row.Subject} differs in rows that not all undisturbed runs have");
    }
}
