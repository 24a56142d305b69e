using Armadillo.Testing.Protocols;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>The tables that a request reads and writes. Two requests can race only if one writes what the other uses.</summary>
internal sealed class DataAccess
{
    /// <summary>The tables whose content it depends on.</summary>
    private readonly HashSet<string> _reads;

    private readonly bool _mayReadAnything;
    private readonly bool _isWriter;

    /// <param name="original">What the request has done.</param>
    /// <param name="copies">Its copy and the repetition of that; none when it has no usable copy.</param>
    public DataAccess(RequestRun original, IReadOnlyList<CopyRun> copies)
    {
        var statements = copies.Append(original).SelectMany(run => run.Statements)
            .Where(statement => statement.Request is { IsOutgoing: false } or { IsUnreadable: true }).ToList();
        var changes = copies.SelectMany(copy => copy.Changes).Where(row => row.Kind != RowKind.Sent);
        Writes = [.. CopyComparison.ListWrittenTables(statements), .. changes.Select(row => row.Table.Name.ToLowerInvariant())];
        _isWriter = statements.Exists(statement => statement.HasEffect);
        _reads = [.. statements.SelectMany(statement => ListReads(statement.Request, copies))];
        _mayReadAnything = copies.Count > 0
            ? copies.Any(copy => copy.MayReadAnything)
            : statements.Exists(statement => statement.Request.Footprint is not { IsComplete: true });
    }

    public HashSet<string> Writes { get; }

    public bool ConflictsWith(DataAccess other) => DependsOn(other) || other.DependsOn(this);

    /// <summary>A log or an outbox gets rows from every request, and none of them depends on what is there.</summary>
    private static IEnumerable<string> ListReads(WireRequest request, IReadOnlyList<CopyRun> copies)
    {
        if (request.Footprint is not { } footprint || request.TransactionRole == TransactionRole.Commit)
        {
            return [];
        }

        var hasQuery = request.Statements.SelectMany(statement => statement.Tables).Any(access => access.Kind == TableAccessKind.Read);
        var appended = footprint.Writes.Where(table => !hasQuery && copies.Count > 0 && copies.All(copy => OnlyAddsTo(table, copy)));
        return footprint.Reads.Union(footprint.Writes).Except(appended);
    }

    private static bool OnlyAddsTo(string table, CopyRun copy) =>
        copy.Changes.Where(row => row.Table.Name.Equals(table, StringComparison.OrdinalIgnoreCase)).ToList() is [_, ..] rows
        && rows.TrueForAll(row => row.Kind == RowKind.Added);

    private bool DependsOn(DataAccess other) => other._isWriter && (_mayReadAnything || _reads.Overlaps(other.Writes));
}
