using Armadillo.Testing.Protocols;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>
/// Takes the writes that the setting <c>SweepIgnore</c> covers out of what a request has done. They then make no two requests a pair, and
/// no copy different from its original. A request without other writes is swept only for its responses.
/// </summary>
internal static class IgnoredWrites
{
    /// <param name="statements">The statements of a request.</param>
    /// <param name="isIgnored">Returns whether a write changes only what is ignored.</param>
    public static List<LoggedRequest> Remove(IReadOnlyList<LoggedRequest> statements, Func<LoggedRequest, bool> isIgnored)
    {
        var kept = statements.Where(statement => IsCommit(statement) || !isIgnored(statement)).ToList();
        if (kept.Count == statements.Count)
        {
            return kept;
        }

        var writes = kept.Select(statement => statement.Request).Where(request => request.TransactionRole == TransactionRole.Write);
        var footprints = writes.Select(request => request.Footprint).ToList();
        if (footprints.TrueForAll(footprint => footprint is { IsComplete: true }))
        {
            var tables = footprints.SelectMany(footprint => footprint!.Writes).ToHashSet();
            kept.RemoveAll(statement =>
                IsCommit(statement) && statement.Request.Footprint is { Writes: [_, ..] committed } && !tables.Overlaps(committed));
        }

        return kept;
    }

    /// <summary>Returns whether <see cref="Remove"/> has taken out a write that has had an effect.</summary>
    public static bool HasRemovedEffect(IEnumerable<LoggedRequest> statements, IEnumerable<LoggedRequest> kept) =>
        kept.Count(statement => statement.HasEffect) < statements.Count(statement => statement.HasEffect);

    /// <summary>
    /// Returns the shapes of the writes that the data shows to be ignored. Some mappers write all columns of a row, whichever has changed.
    /// A copy may differ from its original in such a write, but it still races, because it can undo the change of another request.
    /// </summary>
    /// <param name="result">What a copy has changed.</param>
    /// <param name="compared">The same without what is ignored.</param>
    public static HashSet<string> FindShapes(RunResult result, RunResult compared)
    {
        var tables = ListTables(result).Except(ListTables(compared)).ToHashSet();
        var writes = result.Requests.Where(statement => !IsCommit(statement)
            && statement.Request is { IsOutgoing: false, Footprint: { IsComplete: true, Writes: [_, ..] written } }
            && tables.IsSupersetOf(written));
        return [.. writes.Select(statement => statement.Shape)];

        static IEnumerable<string> ListTables(RunResult run) => run.Rows.Select(row => row.Table.Name.ToLowerInvariant());
    }

    private static bool IsCommit(LoggedRequest statement) => statement.Request.TransactionRole == TransactionRole.Commit;
}
