using Armadillo.Testing.Protocols;
using Armadillo.Testing.Records;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>What one undisturbed copy of a request has done.</summary>
internal sealed record CopyRun(string Status, string User, IReadOnlyList<LoggedRequest> Statements)
    : RequestRun(Status, User, Statements)
{
    /// <summary>The records that it has changed, and the messages and calls that it has sent.</summary>
    public IReadOnlyList<ResultRow> Changes { get; init; } = [];

    /// <summary>The commands that it has given to fakes. They do not make it a writer.</summary>
    public IReadOnlyList<FakeCall> FakeCalls { get; init; } = [];

    /// <summary>The fields of its response.</summary>
    public IReadOnlyList<Field> Response { get; init; } = [];

    /// <summary>The shapes of its writes that have changed only what is ignored, although they name more.</summary>
    public IReadOnlySet<string> IgnoredShapes { get; init; } = new HashSet<string>();

    /// <summary>Whether all data that it may have changed could be read.</summary>
    public bool AreChangesKnown { get; init; } = true;

    /// <summary>Whether a statement may read tables that it does not name, as through a view or a function.</summary>
    public bool MayReadAnything { get; init; }

    /// <summary>Whether it is a writer. Only the data tells that of a connection that cannot be read.</summary>
    public bool HasWritten => Effects.Any() || Changes.Count > 0 || (HasEffect && !AreChangesKnown);

    /// <summary>
    /// Whether it has left the data as it was, all the time. Of two effects, the second may only have undone the first. A single one that
    /// names no table may be DDL or a notification, which has no rows.
    /// </summary>
    public bool HasChangedNothing => AreChangesKnown && Changes.Count == 0 && Effects.ToList() switch
    {
        [] => true,
        [{ Request.Footprint: { IsBroadcast: false } footprint }] => footprint.Writes.Count > 0 || Status is ['4', _, _],
        _ => false,
    };

    /// <summary>Whether it has succeeded, and its statements or its data show that all that it has written is ignored.</summary>
    public bool HasChangedOnlyIgnoredData => (HasIgnoredWrites || IgnoredShapes.Count > 0) && Status is ['2' or '3', ..]
        && Changes.Count == 0
        && !IgnoredWrites.Remove(Statements, sent => IgnoredShapes.Contains(sent.Shape)).Exists(sent => sent.HasEffect);

    /// <summary>Describes its way without values: its status, its statements with their outcomes, and its changes.</summary>
    public string DescribeBehavior()
    {
        var statements = Statements.Where(statement => !statement.Request.IsUnreadable)
            .Select(statement => $"{statement.Shape}: {Classify(statement.Response)}");
        var calls = FakeCalls.Select(call => $"{call.Service}.{call.Method}");
        var lines = statements.Concat(Changes.Select(Describe)).Concat(calls).CountBy(line => line)
            .Select(line => line.Value == 1 ? line.Key : $"{line.Key}, several times").Order(StringComparer.Ordinal);
        return $"{Status} {AreChangesKnown}\n{string.Join('\n', lines)}";
    }

    /// <summary>Returns whether both have changed or deleted the same record.</summary>
    public bool SharesRecordsWith(CopyRun other) => ListOldRecords().Intersect(other.ListOldRecords()).Any();

    /// <summary>None, one and several rows are different outcomes, and two values are the same.</summary>
    private static string Classify(ProtocolResponse? response)
    {
        var rows = response?.RowCount is 0 or 1 ? response.RowCount : null;
        return $"{response?.ErrorCode}/{rows} {response?.HasEffect}";
    }

    private static string Describe(ResultRow row)
    {
        var columns = row.Counterpart is null ? [] : row.ListChangedFields().Select(name => new Field(name, null).Column);
        return $"{row.Kind} {row.Server} {row.Table.Name} {string.Join(' ', columns.Distinct().Order(StringComparer.Ordinal))}";
    }

    private IEnumerable<string> ListOldRecords() =>
        Changes.Where(row => row.Kind == RowKind.Removed).Select(row => $"{row.Source}\n{string.Join('\n', row.Fields)}");
}
