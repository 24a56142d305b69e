using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps.Diagnoses;

/// <summary>An action has written what it would not have written, had it seen the change of another.</summary>
internal static class StaleValueRules
{
    /// <summary>It has overwritten that very change.</summary>
    public static Diagnosis? FindLostUpdate(RaceEvidence evidence)
    {
        foreach (var (read, missed, write) in evidence.Run.ListStaleWrites())
        {
            var overwrites = write is { IsLasting: true, Use.Kind: TableAccessKind.Update or TableAccessKind.Overwrite }
                && missed.Position < write.Position && write.HasSameRowAs(missed) && evidence.Wrong.MayInclude(write.Use.Table);
            if (!overwrites || FindLostColumn(evidence, write, missed) is not { } column)
            {
                continue;
            }

            var (writer, other) = (evidence.Name(write.Action), evidence.Name(missed.Action));
            var subject = write.Use.Kind == TableAccessKind.Overwrite ? write.Use.Table : $"{write.Use.Table}.{column}";
            var outcome = evidence.Wrong.Describe(write.Use.Table, column) ?? $"{writer} overwrote the change of {other}";
            if (outcome.StartsWith($"{subject} ", StringComparison.OrdinalIgnoreCase))
            {
                outcome = $"it{outcome[subject.Length..]}";
            }

            return new Diagnosis(BugKind.LostUpdate, $"lost update of {subject}", write.Request)
            {
                Outcome = outcome,
                Explanation = $"The value that {writer} wrote comes from a read before {other}'s change, and so undid that change.",
                IsSql = write.Request.IsSql,
                Partner = read.Request,
            };
        }

        return null;
    }

    /// <summary>Each of two actions has changed what the other has read, in different rows.</summary>
    public static Diagnosis? FindWriteSkew(RaceEvidence evidence)
    {
        foreach (var (read, missed, write) in evidence.Run.ListStaleWrites())
        {
            var isDisjoint = write.Server != missed.Server || !write.MayMeet(missed)
                || write.Use.Kind == TableAccessKind.Insert || missed.Use.Kind == TableAccessKind.Insert;
            var isMutual = evidence.Run.Uses.Exists(other =>
                other.Action == missed.Action && !other.IsWrite && other.Position <= missed.Position && write.IsHiddenFrom(other));
            if (!isDisjoint || !isMutual || !(evidence.Wrong.MayInclude(write.Use.Table) || evidence.Wrong.MayInclude(missed.Use.Table)))
            {
                continue;
            }

            var column = write.Use.Values.Keys.FirstOrDefault(name => evidence.HasOtherValueAfter(write, name, missed.Action));
            if (column is null && !evidence.IsSkippedAfter(write, missed.Action))
            {
                continue;
            }

            var tables = string.Join(" and ", new[] { read.Use.Table, write.Use.Table }.Distinct().Order(StringComparer.Ordinal));
            var kind = missed.Use.Kind == TableAccessKind.Insert ? BugKind.WriteSkewOfNewRows : BugKind.WriteSkew;
            return new Diagnosis(kind, $"write skew on {tables}", write.Request)
            {
                Outcome = evidence.Wrong.Describe(write.Use.Table, column) ?? "neither action saw the write of the other",
                Explanation = $"{write.Action} and {missed.Action} each decided by a read that the other made untrue. "
                    + "They wrote different rows, so no lock made one of them wait.",
                IsSql = write.Request.IsSql && write.Server == missed.Server,
                Partner = read.Request,
            };
        }

        return null;
    }

    /// <summary>A job has no serial order, so only the wrong rows can tell its column.</summary>
    private static string? FindLostColumn(RaceEvidence evidence, TracedUse write, TracedUse missed)
    {
        var hasJob = evidence.GetOutcome(write.Action) is null || evidence.GetOutcome(missed.Action) is null;
        var common = write.Use.Values.Keys.Where(missed.Use.Writes).OrderBy(column => !evidence.Wrong.IsWrong(write.Use.Table, column));
        return common.FirstOrDefault(column =>
            hasJob ? evidence.Wrong.IsWrong(write.Use.Table, column) : evidence.HasOtherValueAfter(write, column, missed.Action));
    }
}
