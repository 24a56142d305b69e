using Armadillo.Testing.Kits;
using Armadillo.Testing.Records;

namespace Armadillo.Testing.FailureData;

/// <summary>
/// The rows that failed tests have read of one server's baseline. An application may write right after a reset, so a table is read after
/// each reset until two reads agree.
/// </summary>
internal sealed class BaselineRows
{
    /// <summary>A smaller table is always read again.</summary>
    private const int MinSettledRows = 1000;

    /// <summary>The names of the tables that are not read again, in lower case.</summary>
    private readonly HashSet<string> _settled = [];

    /// <summary>Whether a read has listed all tables, so that one which a test has dropped is known.</summary>
    private bool _hasAllNames;

    public DataSnapshot Known { get; private set; } = new();

    /// <summary>Returns the rows of the baseline. The server has just been reset.</summary>
    /// <param name="reader">The reader of the server.</param>
    /// <param name="wanted">The tables that the test may have written; null for all.</param>
    /// <param name="ofTest">Those tables before the reset.</param>
    /// <param name="deadline">Ends the read.</param>
    public async Task<DataSnapshot> ReadAsync(RecordReader reader, HashSet<string>? wanted, DataSnapshot ofTest, Deadline deadline)
    {
        var names = wanted ?? (_hasAllNames ? [.. Known.Names, .. ofTest.Names] : null);
        var unsettled = names?.Except(_settled).ToHashSet();
        var counterpart = new DataSnapshot { Tables = ofTest.Tables, Unread = Known.Unread };
        var current = await new SnapshotRead(reader, deadline) { Wanted = unsettled, Counterpart = counterpart }.RunAsync()
            .ConfigureAwait(false);

        var namesakes = current.Tables.Values.GroupBy(table => table.LowerName);
        _settled.UnionWith(namesakes.Where(tables => tables.All(HasSettled)).Select(tables => tables.Key));
        _hasAllNames |= names is null;
        var retained = Known.Select(name => unsettled?.Contains(name) is false);
        Known = new DataSnapshot { Tables = retained.Tables, Unread = Known.Unread }.Merge(current);

        var rows = Known.Select(name => wanted?.Contains(name) is not false);
        if (!Known.CanBeKept)
        {
            Known = new DataSnapshot { Unread = Known.Unread };
            _settled.Clear();
            _hasAllNames = false;
        }

        return rows;
    }

    /// <summary>A table with parts is cheap to read again, and each reset gives some of them new versions.</summary>
    private bool HasSettled(RecordTable table) => table is { Parts.Count: 0, Records.Count: >= MinSettledRows }
        && Known.Tables.TryGetValue(table.QualifiedName, out var earlier) && RecordChanges.List(earlier, table).Count == 0;
}
