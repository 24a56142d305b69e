using System.Globalization;
using System.Text;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;

namespace Armadillo.Testing.MariaDb.Reset;

/// <summary>The rows of one table or sequence at the baseline.</summary>
internal sealed class SavedTable(Table table, List<Row> rows, bool hasValues, string? whyNotWritable)
{
    /// <summary>Of a larger table only the hashes are kept in memory, which suffice to remove added rows.</summary>
    private const long MaxSize = 64 << 20;

    public Table Table => table;

    public IReadOnlyList<Row> Rows => rows;

    /// <summary>Whether it is a sequence from which applications may hold ids in advance, so that its position is not compared.</summary>
    public bool KeepsPosition { get; private init; }

    /// <summary>Describes a table that was created after the baseline, so that the reset empties it.</summary>
    public static SavedTable CreateEmpty(Table table) =>
        new(table, [], hasValues: true, table.IsSequence ? "it is a new sequence" : FindWhyNotWritable(table));

    public static async Task<SavedTable> CaptureAsync(SqlSession session, Table table, CancellationToken cancellationToken)
    {
        var whyNotWritable = FindWhyNotWritable(table);
        var hasValues = whyNotWritable is null && table.Size <= MaxSize;
        var rows = await TableRows.ReadAsync(session, table, hasValues, cancellationToken).ConfigureAwait(false);
        if (!table.IsSequence || !hasValues || Math.Abs(GetIncrement(table, rows[0])) == 1)
        {
            return new SavedTable(table, rows, hasValues, whyNotWritable);
        }

        table = table with { Columns = [.. table.Columns.Where(column => column.Name is not ("next_not_cached_value" or "cycle_count"))] };
        rows = await TableRows.ReadAsync(session, table, withValues: false, cancellationToken).ConfigureAwait(false);
        return new SavedTable(table, rows, hasValues: false, "it is a sequence with other options now") { KeepsPosition = true };
    }

    /// <summary>Compares the table with the baseline, with and without uncommitted changes: either may be what remains.</summary>
    /// <returns><see langword="null"/> when it is at the baseline.</returns>
    public async Task<TableChange?> CompareAsync(SqlSession session, CancellationToken cancellationToken)
    {
        var change = await FindChangeAsync(session, cancellationToken).ConfigureAwait(false);
        if (change is not null || !table.IsTransactional)
        {
            return change;
        }

        // Applies to the next statement only.
        await session.ExecuteAsync("SET TRANSACTION ISOLATION LEVEL READ COMMITTED", cancellationToken).ConfigureAwait(false);
        return await FindChangeAsync(session, cancellationToken).ConfigureAwait(false);
    }

    private async Task<TableChange?> FindChangeAsync(SqlSession session, CancellationToken cancellationToken)
    {
        var current = await TableRows.ReadAsync(session, table, withValues: false, cancellationToken).ConfigureAwait(false);
        var counts = current.CountBy(row => row.Hash).ToDictionary();
        var expected = rows.CountBy(row => row.Hash).ToDictionary();
        if (counts.Count == expected.Count && counts.All(count => expected.GetValueOrDefault(count.Key) == count.Value))
        {
            return null;
        }

        // Without a clustered key, queries return rows in the order in which they were written. So all are written again.
        var isRewritten = !table.IsTransactional || !table.HasPrimaryKey;
        var missing = isRewritten ? rows : rows.FindAll(row => !counts.ContainsKey(row.Hash));
        IEnumerable<string> deletes = table.IsSequence ? []
            : isRewritten ? [$"DELETE FROM {table.Name.Quoted}"]
            : counts.Keys.Except(expected.Keys).Chunk(10_000)
                .Select(hashes => $"DELETE FROM {table.Name.Quoted} WHERE {table.RowHash} IN ('{string.Join("','", hashes)}')");
        var obstacle = whyNotWritable ?? (missing.Count > 0 && !hasValues ? "it is too large to keep in memory" : null);
        return new TableChange(this, missing, deletes.Concat(TableRows.GetInserts(table, table.Name.Quoted, missing)), obstacle);
    }

    private static string? FindWhyNotWritable(Table table) => table switch
    {
        { Name.Database: "mysql" } => "the server's accounts, routines, events or settings are stored there",
        { IsVersioned: true } => "it is system-versioned",
        { Engine: not ("InnoDB" or "Aria" or "MyISAM" or "MEMORY") } => $"its engine is {table.Engine}",
        _ => null,
    };

    private static decimal GetIncrement(Table sequence, Row row) => decimal.Parse(
        Encoding.ASCII.GetString(row.Values[sequence.Columns.Index().First(column => column.Item.Name == "increment").Index]!),
        CultureInfo.InvariantCulture);
}

/// <summary>How a table gets back to the baseline.</summary>
/// <param name="Saved">The table.</param>
/// <param name="Inserted">The rows that the statements insert.</param>
/// <param name="Statements">The statements.</param>
/// <param name="Obstacle">Why they cannot be used; <see langword="null"/> when they can.</param>
internal sealed record TableChange(SavedTable Saved, IReadOnlyList<Row> Inserted, IEnumerable<string> Statements, string? Obstacle);
