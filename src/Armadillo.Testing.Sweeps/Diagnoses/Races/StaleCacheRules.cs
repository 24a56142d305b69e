using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps.Diagnoses;

/// <summary>A key on one server has kept a value that the data on another server no longer has.</summary>
internal static class StaleCacheRules
{
    /// <summary>An action has set a key after another has evicted or set it, although it had used the data before the other.</summary>
    public static Diagnosis? FindLateFill(RaceEvidence evidence)
    {
        var uses = evidence.Run.Uses;
        foreach (var fill in Enumerable.Reverse(uses).Where(use => use is { Use.Kind: TableAccessKind.Overwrite, IsLasting: true }))
        {
            var sources = uses.FindAll(use => use.Action == fill.Action && use.Server != fill.Server && use.Position < fill.Position);
            var invalidations = uses.Where(use => use.Action != fill.Action && use.Position < fill.Position && use.MayMeet(fill))
                .Where(use => IsUndone(evidence, use, fill)).Select(use => use.Action).ToHashSet();
            var change = uses.Find(change => invalidations.Contains(change.Action) && sources.Exists(change.IsHiddenFrom));
            if (change is null || !evidence.Wrong.MayInclude(fill.Use.Table) || IsSourceWrong(evidence, change))
            {
                continue;
            }

            var (filler, changer) = (evidence.Name(fill.Action), evidence.Name(change.Action));
            return new Diagnosis(BugKind.StaleCache, $"stale cache of {change.Use.Table}", fill.Request)
            {
                Outcome = evidence.Wrong.Describe(fill.Use.Table) ?? $"{fill.Request.Pattern.Name} stored an old value",
                Explanation = $"The value that {filler} stored is from before {changer}'s change of {change.Use.Table}, "
                    + $"and {changer} had already evicted or set the key.",
                IsSql = change.Request.IsSql,
            };
        }

        return null;
    }

    /// <summary>A key that gets the same value in every order cannot be stale.</summary>
    private static bool IsUndone(RaceEvidence evidence, TracedUse invalidation, TracedUse fill)
    {
        var value = fill.Use.Values.GetValueOrDefault(TableAccess.ValueColumn);
        var current = invalidation.Use.Kind switch
        {
            TableAccessKind.Overwrite => invalidation.Use.Values.GetValueOrDefault(TableAccess.ValueColumn),
            TableAccessKind.Delete => evidence.FindValueAfter(fill, TableAccess.ValueColumn, invalidation.Action),
            _ => value,
        };
        return current != value;
    }

    /// <summary>Then the cache only repeats another bug.</summary>
    private static bool IsSourceWrong(RaceEvidence evidence, TracedUse change)
    {
        // A group of keys may have the name of its table.
        if (evidence.Wrong.HasData)
        {
            return evidence.Wrong.Includes(change.Server, change.Use.Table);
        }

        Diagnosis?[] others =
        [
            StaleValueRules.FindLostUpdate(evidence), CheckRules.FindCheckOfWrittenTable(evidence), StaleValueRules.FindWriteSkew(evidence),
        ];
        return others.Any(other => other?.Step.Pattern.Server == change.Server);
    }
}
