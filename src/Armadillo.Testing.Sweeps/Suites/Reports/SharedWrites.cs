namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>
/// Gives one cause to the findings that one write makes on several routes, as a filter does that notes each visit. The other findings of
/// those routes stay apart from them.
/// </summary>
internal static class SharedWrites
{
    public static IEnumerable<RouteSweep> Join(IReadOnlyList<RouteSweep> sweeps)
    {
        var shared = sweeps.SelectMany(ListParts).Where(part => part.Write is not null).GroupBy(part => part.Write!.Key)
            .Where(parts => parts.DistinctBy(part => part.Name).Count() > 1).ToDictionary(parts => parts.Key, parts => parts.ToList());
        foreach (var sweep in sweeps)
        {
            var byWrite = ListParts(sweep).ToLookup(part => part.Write is { } write && shared.ContainsKey(write.Key));
            if (!byWrite.Contains(true))
            {
                yield return sweep.Write is { IsLog: true } log ? sweep with { IgnoreOffer = log.Patterns } : sweep;
                continue;
            }

            foreach (var part in byWrite[true])
            {
                yield return Share(part, shared[part.Write!.Key]);
            }

            foreach (var part in byWrite[false])
            {
                yield return part with { Cause = byWrite[false].First().Cause };
            }
        }
    }

    private static IEnumerable<RouteSweep> ListParts(RouteSweep sweep) => sweep.PartsByWrite.DefaultIfEmpty(sweep);

    private static RouteSweep Share(RouteSweep part, List<RouteSweep> all)
    {
        var write = part.Write!;
        var hasOwnTitle = part.Sweep == SweepKinds.LostResponses && all.Exists(other => other.Title != part.Title);

        // Ignoring the only work of the routes would hide every bug in it.
        var isBesideWork = all.Where(other => other.Write!.LeavesOtherWork).DistinctBy(other => other.Name).Count() > 1;
        return part with
        {
            Cause = part.Cause is not null && all.TrueForAll(other => other.Cause == part.Cause) ? part.Cause : write.Key,
            Title = hasOwnTitle ? $"write to {string.Join(" and ", write.Patterns)} that stays when the request fails" : part.Title,
            IgnoreOffer = (isBesideWork && !write.ChangesNumber) || write.IsLog ? write.Patterns : part.IgnoreOffer,
        };
    }
}
