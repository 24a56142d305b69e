using System.Diagnostics;
using System.Globalization;
using System.Text;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>The rows of one table or sequence at the baseline.</summary>
internal sealed class SavedTable(Table table, IReadOnlyCollection<Row> rows, bool hasValues, string? whyNotWritable)
{
    /// <summary>Applies to the next statement only.</summary>
    public const string ReadCommitted = "SET TRANSACTION ISOLATION LEVEL READ COMMITTED;";

    /// <summary>Of a larger table only the hashes are kept, which suffice to remove added rows.</summary>
    private const long MaxSize = 64 << 20;

    private static readonly string[] _largeSystemTables =
        ["help_relation", "help_topic", "time_zone_name", "time_zone_transition", "time_zone_transition_type"];

    private TimeSpan _comparisonTime;

    public Table Table => table;

    public IReadOnlyCollection<Row> Rows => rows;

    /// <summary>Whether it is a sequence from which applications may hold ids in advance, so that its position is not compared.</summary>
    public bool KeepsPosition { get; private init; }

    /// <summary>Null unless it is a sequence that counts in single steps, and continues after a reset.</summary>
    public AdvancingSequence? Advancing { get; private init; }

    /// <summary>Whether the reset can write all its rows again.</summary>
    public bool CanBeFilled => hasValues && whyNotWritable is null;

    /// <summary>Whether a reset has left its rows in another order than that of the baseline.</summary>
    public bool IsReordered { get; set; }

    /// <summary>Whether it has few rows, and <see cref="Rows"/> has the hashes of all of them.</summary>
    public bool IsSmall => Ranges is null && Checksum is null && rows.Count <= SavedRanges.MaxSmallRows;

    /// <summary>Null for a table that is compared row by row.</summary>
    private SavedRanges? Ranges { get; init; }

    /// <summary>Stands for the many rows of the time zones and the help, which the reset never writes; null for other tables.</summary>
    private string? Checksum { get; init; }

    /// <summary>Describes a table that was created after the baseline, so that the reset empties it.</summary>
    public static SavedTable CreateEmpty(Table table) =>
        new(table, [], hasValues: true, table.IsSequence ? "it is a new sequence" : FindWhyNotWritable(table));

    public static async Task<SavedTable> CaptureAsync(
        SqlSession session, Table table, CaptureOptions options, CancellationToken cancellationToken)
    {
        var (store, restoresRowOrder, counters) = options;
        var whyNotWritable = FindWhyNotWritable(table);
        if (table.Name is { Database: "mysql", Name: var name } && _largeSystemTables.Contains(name))
        {
            var checksum = await ReadChecksumAsync(session, table, cancellationToken).ConfigureAwait(false);

            // One row lets the reset notice that the table was emptied, which the server does not count.
            var first = await TableRows.ReadAsync(session, table, withValues: false, "LIMIT 1", cancellationToken).ConfigureAwait(false);
            return new SavedTable(table, first, hasValues: false, whyNotWritable) { Checksum = checksum };
        }

        var hasValues = whyNotWritable is null && table.Size <= MaxSize;
        var isReloaded = restoresRowOrder && hasValues && !table.HasPrimaryKey;
        var mayHaveRanges = !isReloaded && whyNotWritable is null && table is { IsTransactional: true, Columns.Count: > 0 };
        var limit = mayHaveRanges ? $"LIMIT {SavedRanges.MaxSmallRows + 1}" : "";
        var rows = await store.AddAsync(TableRows.StreamAsync(session, table, hasValues, limit, cancellationToken)).ConfigureAwait(false);
        if (mayHaveRanges && rows.Count > SavedRanges.MaxSmallRows)
        {
            var ranges = await SavedRanges.CaptureAsync(session, table, hasValues, store, cancellationToken).ConfigureAwait(false);
            return new SavedTable(table, ranges.Rows, hasValues, whyNotWritable) { Ranges = ranges };
        }

        if (!table.IsSequence || !hasValues)
        {
            return new SavedTable(table, rows, hasValues, whyNotWritable);
        }

        AdvancingSequence? advancing = null;
        var row = rows.First();
        var increment = GetNumber(table, row, "increment");
        if (Int128.Abs(increment) == 1)
        {
            if (counters is null || GetNumber(table, row, "cycle_option") != 0)
            {
                return new SavedTable(table, rows, hasValues, whyNotWritable);
            }

            var last = GetNumber(table, row, increment > 0 ? "maximum_value" : "minimum_value");
            advancing = new AdvancingSequence(table.Name, counters, increment, GetNumber(table, row, "next_not_cached_value"), last);
        }

        table = table with { Columns = [.. table.Columns.Where(column => column.Name is not ("next_not_cached_value" or "cycle_count"))] };
        rows = await TableRows.ReadAsync(session, table, withValues: false, cancellationToken).ConfigureAwait(false);
        return new SavedTable(table, rows, hasValues: false, "it is a sequence with other options now")
        {
            KeepsPosition = true,
            Advancing = advancing,
        };
    }

    /// <summary>Compares the table with the baseline, with and without uncommitted changes: either may be what remains.</summary>
    /// <param name="session">The connection of the reset.</param>
    /// <param name="isLocked">Whether the session has locked the table, so that it has no uncommitted changes.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns><see langword="null"/> when it is at the baseline.</returns>
    public async Task<TableChange?> CompareAsync(SqlSession session, bool isLocked, CancellationToken cancellationToken)
    {
        if (Checksum is not null)
        {
            var isEqual = Checksum == await ReadChecksumAsync(session, table, cancellationToken).ConfigureAwait(false);
            return isEqual ? null : CreateChange([], []);
        }

        var start = Stopwatch.GetTimestamp();
        var change = Ranges is null
            ? await CompareRowsAsync(session, cancellationToken).ConfigureAwait(false)
            : await CompareRangesAsync(session, Ranges, isLocked, cancellationToken).ConfigureAwait(false);
        _comparisonTime += Stopwatch.GetElapsedTime(start);
        return change;
    }

    /// <summary>Returns the time that comparisons have taken since the last call.</summary>
    public TimeSpan TakeComparisonTime()
    {
        var time = _comparisonTime;
        _comparisonTime = TimeSpan.Zero;
        return time;
    }

    private async Task<TableChange?> CompareRowsAsync(SqlSession session, CancellationToken cancellationToken)
    {
        var change = await FindChangeAsync(session, cancellationToken).ConfigureAwait(false);
        if (change is not null || !table.IsTransactional)
        {
            return change;
        }

        await session.ExecuteAsync(ReadCommitted, cancellationToken).ConfigureAwait(false);
        return await FindChangeAsync(session, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Saves one of the two scans if all transactions have ended whose writes the reset must find.</summary>
    private async Task<TableChange?> CompareRangesAsync(
        SqlSession session, SavedRanges ranges, bool isLocked, CancellationToken cancellationToken)
    {
        var changes = !isLocked && await LockHolders.MayExistAsync(session, cancellationToken).ConfigureAwait(false)
            ? await ranges.CompareAsync(session, table, isolation: "", cancellationToken).ConfigureAwait(false)
            : [];
        if (changes.Count == 0)
        {
            changes = await ranges.CompareAsync(session, table, ReadCommitted, cancellationToken).ConfigureAwait(false);
        }

        if (changes.Count == 0)
        {
            return null;
        }

        IsReordered |= !table.HasPrimaryKey && changes.Exists(change => !change.KeepsWrittenOrder);

        // All deletions come first, so that no unique value is in the way.
        var missing = RowStore.Join(changes.ConvertAll(change => change.Missing));
        return CreateChange(changes.SelectMany(change => GetDeletes(change.Surplus, change.Condition)), missing) with
        {
            Conditions = [.. changes.Where(change => change.Missing.Count > 0).Select(change => change.Condition)],
        };
    }

    private async Task<TableChange?> FindChangeAsync(SqlSession session, CancellationToken cancellationToken)
    {
        if (rows.Count == 0)
        {
            var any = await session.QueryAsync($"SELECT 1 FROM {table.AllRows} LIMIT 1", cancellationToken).ConfigureAwait(false);
            return any is [] ? null : CreateChange([$"DELETE FROM {table.Name.Quoted}"], rows);
        }

        var found = TableRows.StreamAsync(session, table, withValues: false, clause: "", cancellationToken).Select(row => row.Hash);
        var hashes = await RowHashes.ReadAsync(rows, found).ConfigureAwait(false);
        if (hashes.IsBaseline)
        {
            return null;
        }

        var current = hashes.ToList();
        var counts = current.CountBy(hash => hash).ToDictionary();
        var expected = rows.CountBy(row => row.Hash).ToDictionary();
        var hasMovedRows = hasValues && table is { IsTransactional: true, HasPrimaryKey: false };
        if (!hasMovedRows && counts.Count == expected.Count && counts.All(count => expected.GetValueOrDefault(count.Key) == count.Value))
        {
            return null;
        }

        // Without a clustered key, queries return rows in the order in which they were written. So all are written again.
        var isRewritten = !table.IsTransactional || !table.HasPrimaryKey;
        var missing = isRewritten ? rows : [.. rows.Where(row => !counts.ContainsKey(row.Hash))];
        IEnumerable<string> deletes = table.IsSequence ? []
            : isRewritten ? [$"DELETE FROM {table.Name.Quoted}"]
            : GetDeletes(counts.Keys.Except(expected.Keys), "TRUE");
        return CreateChange(deletes, missing);
    }

    private IEnumerable<string> GetDeletes(IEnumerable<string> hashes, string condition) => hashes.Chunk(10_000)
        .Select(some => $"DELETE FROM {table.Name.Quoted} WHERE {condition} AND {table.RowHash} IN ('{string.Join("','", some)}')");

    private TableChange CreateChange(IEnumerable<string> deletes, IReadOnlyCollection<Row> missing)
    {
        var obstacle = whyNotWritable ?? (missing.Count > 0 && !hasValues ? "it is too large to keep in memory" : null);
        return new TableChange(this, missing, deletes.Concat(TableRows.GetInserts(table, table.Name.Quoted, missing)), obstacle);
    }

    private static async Task<string> ReadChecksumAsync(SqlSession session, Table table, CancellationToken cancellationToken) =>
        (await session.QueryAsync($"CHECKSUM TABLE {table.Name.Quoted}", cancellationToken).ConfigureAwait(false))[0][1];

    private static string? FindWhyNotWritable(Table table) => table switch
    {
        { Name.Database: "mysql" } => "the server's accounts, routines, events or settings are stored there",
        { IsVersioned: true } => "it is system-versioned",
        { Engine: not ("InnoDB" or "Aria" or "MyISAM" or "MEMORY") } => $"its engine is {table.Engine}",
        _ => null,
    };

    private static Int128 GetNumber(Table sequence, Row row, string name) => Int128.Parse(
        Encoding.ASCII.GetString(row.Values[sequence.Columns.Index().First(column => column.Item.Name == name).Index]!),
        CultureInfo.InvariantCulture);
}

/// <summary>How a table gets back to the baseline.</summary>
/// <param name="Saved">The table.</param>
/// <param name="Inserted">The rows that the statements insert.</param>
/// <param name="Statements">The statements.</param>
/// <param name="Obstacle">Why they cannot be used; <see langword="null"/> when they can.</param>
internal sealed record TableChange(SavedTable Saved, IReadOnlyCollection<Row> Inserted, IEnumerable<string> Statements, string? Obstacle)
{
    /// <summary>Select the parts of the table that get the inserted rows.</summary>
    public IReadOnlyList<string> Conditions { get; init; } = ["TRUE"];
}
