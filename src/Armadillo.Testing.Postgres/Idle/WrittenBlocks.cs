using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Idle;

/// <summary>Learns from the write-ahead log which blocks were written during one wait, so that no whole table is read.</summary>
/// <param name="client">The superuser.</param>
/// <param name="position">The end of the log when the wait began; null when the log may not be read.</param>
internal sealed class WrittenBlocks(SuperuserClient client, string? position)
{
    /// <summary>A transaction ID that is below the limit of a snapshot, and not in its list, has ended.</summary>
    public const string EndedTransactionCount =
        "(SELECT pg_snapshot_xmax(s)::text::bigint - (SELECT count(*) FROM pg_snapshot_xip(s)) FROM pg_current_snapshot() s)";

    private readonly Dictionary<(string Database, uint File), FileWrites> _files = [];
    private string? _position = position;
    private bool _hasExtension;

    public bool IsAvailable => _position is not null;

    /// <summary>Returns the writes to the file of a table; null for none.</summary>
    public FileWrites? Find(string database, uint file) => _files.GetValueOrDefault((database, file));

    /// <summary>Reads up to the current end of the log.</summary>
    /// <returns>The number of ended transactions whose writes are known now; null when the log cannot be read.</returns>
    public async Task<long?> ReadAsync(CancellationToken cancellationToken)
    {
        if (_position is null)
        {
            return null;
        }

        try
        {
            if (!_hasExtension)
            {
                await client.ExecuteAsync(["CREATE EXTENSION IF NOT EXISTS pg_walinspect"], cancellationToken).ConfigureAwait(false);
                _hasExtension = true;
            }

            // The commit of the message flushes the log, and is one more ended transaction.
            var (end, endedCount) = (await client.QueryAsync(
                $"SELECT pg_logical_emit_message(true, 'armadillo', '')::text, {EndedTransactionCount} + 1",
                row => (row.GetString(0), row.GetInt64(1)),
                cancellationToken).ConfigureAwait(false))[0];
            await ReadRecordsAsync(end, cancellationToken).ConfigureAwait(false);
            _position = end;
            return endedCount;
        }
        catch (PostgresException)
        {
            // The contrib modules are not installed, or the server has already deleted that part of the log.
            _position = null;
            return null;
        }
    }

    private async Task ReadRecordsAsync(string end, CancellationToken cancellationToken)
    {
        var rows = await client.QueryAsync(
            $"""
            SELECT datname::text, ids[2]::oid, array_agg(DISTINCT ids[3]::bigint),
                bool_or(record_type ~ 'DELETE' OR coalesce(pg_xact_status(xid::text::xid8) = 'aborted', false))
            FROM pg_get_wal_records_info('{_position}', '{end}'),
                regexp_match(block_ref, 'rel [0-9]+/([0-9]+)/([0-9]+) fork main blk ([0-9]+)') ids
                JOIN pg_database d ON d.oid = ids[1]::oid
            WHERE resource_manager IN ('Heap', 'Heap2') AND record_type ~ 'INSERT|UPDATE|DELETE'
            GROUP BY 1, 2
            """,
            row => (
                Key: (row.GetString(0), row.GetFieldValue<uint>(1)), Blocks: row.GetFieldValue<long[]>(2), HasRemovals: row.GetBoolean(3)),
            cancellationToken).ConfigureAwait(false);
        foreach (var file in _files.Values)
        {
            (file.IsJustWritten, file.HasNewRemovals) = (false, false);
        }

        foreach (var (key, blocks, hasRemovals) in rows)
        {
            _files.TryAdd(key, new FileWrites());
            var file = _files[key];
            file.Blocks.UnionWith(blocks);
            (file.IsJustWritten, file.HasNewRemovals) = (true, hasRemovals);
        }
    }
}

/// <summary>The writes to the file of one table.</summary>
internal sealed class FileWrites
{
    /// <summary>All blocks that were written during the wait.</summary>
    public HashSet<long> Blocks { get; } = [];

    /// <summary>Whether the last read of the log has found a write.</summary>
    public bool IsJustWritten { get; set; }

    /// <summary>Whether it has found a write that leaves no row: a delete, or one that was rolled back.</summary>
    public bool HasNewRemovals { get; set; }
}
