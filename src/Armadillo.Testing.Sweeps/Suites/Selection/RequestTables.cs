using Armadillo.Testing.Protocols;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>The tables that a request reads and writes. Two requests can race only if one writes what the other uses.</summary>
internal sealed class RequestTables
{
    /// <summary>The tables whose content can change what the request does.</summary>
    private readonly HashSet<string> _reads;

    private readonly bool _mayReadAnything;
    private readonly bool _hasWritten;

    /// <param name="original">The run of the request as the test sent it.</param>
    /// <param name="replays">The first and second replay of the request; empty if the request cannot be replayed.</param>
    public RequestTables(RequestRun original, IReadOnlyList<CopyRun> replays)
    {
        var statements = replays.Append(original).SelectMany(run => run.Statements)
            .Where(statement => statement.Request is { IsOutgoing: false } or { IsUnreadable: true }).ToList();
        var changes = replays.SelectMany(replay => replay.Changes).Where(row => row.Kind != RowKind.Sent);
        Writes = [.. CopyComparison.ListWrittenTables(statements), .. changes.Select(row => row.Table.Name.ToLowerInvariant())];
        _hasWritten = statements.Exists(statement => statement.HasEffect);
        _reads = [.. statements.SelectMany(statement => ListReads(statement.Request, replays))];
        _mayReadAnything = replays.Count > 0
            ? replays.Any(replay => replay.MayReadAnything)
            : statements.Exists(statement => statement.Request.Footprint is not { IsComplete: true });
    }

    /// <summary>The tables that the request or one of its replays has written.</summary>
    public HashSet<string> Writes { get; }

    /// <summary>Returns whether one of the two requests writes a table on which the other depends.</summary>
    public bool ConflictsWith(RequestTables other) => DependsOn(other) || other.DependsOn(this);

    /// <summary>Lists the tables on whose content a statement depends.</summary>
    /// <remarks>
    /// A table to which the statement only appends is left out. Otherwise a log or an outbox would make every two requests conflict.
    /// </remarks>
    private static IEnumerable<string> ListReads(WireRequest request, IReadOnlyList<CopyRun> replays)
    {
        if (request.Footprint is not { } footprint || request.TransactionRole == TransactionRole.Commit)
        {
            return [];
        }

        var hasQuery = request.Statements.SelectMany(statement => statement.Tables).Any(access => access.Kind == TableAccessKind.Read);
        var appended = footprint.Writes
            .Where(table => !hasQuery && replays.Count > 0 && replays.All(replay => OnlyAddsTo(table, replay)));
        return footprint.Reads.Union(footprint.Writes).Except(appended);
    }

    private static bool OnlyAddsTo(string table, CopyRun replay) =>
        replay.Changes.Where(row => row.Table.Name.Equals(table, StringComparison.OrdinalIgnoreCase)).ToList() is [_, ..] rows
        && rows.TrueForAll(row => row.Kind == RowKind.Added);

    private bool DependsOn(RequestTables other) => other._hasWritten && (_mayReadAnything || _reads.Overlaps(other.Writes));
}
