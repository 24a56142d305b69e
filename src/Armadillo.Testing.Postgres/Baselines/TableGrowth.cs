using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>
/// Removes the dead rows that each reset leaves. They would make every test slower than the one before, and new rows would fill their
/// gaps, so that a query without ORDER BY returned another order in a few tests.
/// </summary>
internal sealed class TableGrowth
{
    /// <summary>A table of one page has no gaps before its last row. Large values and exact indexes only cost space.</summary>
    private const string LimitQuery = """
        SELECT oid, CASE WHEN size <= page THEN page ELSE 4 * size END, 4 * pg_total_relation_size(oid) + 8 * 1024 * 1024
        FROM pg_class, pg_relation_size(oid) size, CAST(current_setting('block_size') AS bigint) page
        WHERE relkind = 'r' AND relpersistence <> 't' AND relnamespace <> 'pg_catalog'::regnamespace
        """;

    private Dictionary<uint, (long Rows, long Total)> _limits = [];

    public async Task CaptureAsync(NpgsqlConnection connection, CancellationToken cancellationToken) =>
        _limits = (await connection.QueryAsync(
            LimitQuery, row => (row.GetFieldValue<uint>(0), (row.GetInt64(1), row.GetInt64(2))), cancellationToken).ConfigureAwait(false))
            .ToDictionary();

    /// <summary>Compacts the tables that are above their limits, unless they are in use.</summary>
    /// <returns>Those that have got new files, each in a transaction of its own.</returns>
    public async Task<List<Relation>> CompactAsync(
        NpgsqlConnection connection, List<Relation> tables, Dictionary<uint, RelationStorage> storage, CancellationToken cancellationToken)
    {
        var grown = tables.FindAll(table => _limits.TryGetValue(table.Id, out var limit)
            && (storage[table.Id].RowBytes > limit.Rows || storage[table.Id].TotalBytes > limit.Total));
        List<Relation> compacted = [];
        foreach (var table in grown)
        {
            if (await TryVacuumAsync(connection, table, cancellationToken).ConfigureAwait(false))
            {
                compacted.Add(table);
            }
        }

        return compacted;
    }

    private async Task<bool> TryVacuumAsync(NpgsqlConnection connection, Relation table, CancellationToken cancellationToken)
    {
        // VERBOSE reports on a table only when it has the lock, and no setting hides that report.
        var hasReported = false;
        void OnNotice(object sender, NpgsqlNoticeEventArgs e) => hasReported |= e.Notice.InvariantSeverity == "INFO";
        connection.Notice += OnNotice;
        try
        {
            // Unlike TRUNCATE, it keeps the rows that open transactions see; unlike a plain VACUUM, it leaves no gaps.
            await connection.ExecuteAsync([$"VACUUM (FULL, SKIP_LOCKED, VERBOSE) {table.Name}"], cancellationToken).ConfigureAwait(false);
            return hasReported;
        }
        catch (PostgresException)
        {
            // For example an index on a function that needs a search path. The rows are right all the same.
            _limits.Remove(table.Id);
            return false;
        }
        finally
        {
            connection.Notice -= OnNotice;
        }
    }
}
