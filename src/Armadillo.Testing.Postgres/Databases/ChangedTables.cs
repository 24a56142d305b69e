using Npgsql;

namespace Armadillo.Testing.Postgres.Databases;

/// <summary>
/// Finds the tables of a database that have changed. The server's log of changes (WAL) names them exactly; its statistics are late, and triggers would be a part
/// of the schema.
/// </summary>
internal sealed class ChangedTables(SuperuserClient client, uint databaseId)
{
    /// <summary>Where the oldest file of the log begins.</summary>
    private const string OldestPosition = """
        (SELECT '0/0'::pg_lsn + (('x' || substr(min(name), 9, 8))::bit(32)::bigint << 32) + ('x' || substr(min(name), 17))::bit(32)::bigint * pg_size_bytes(current_setting('wal_segment_size'))
        FROM pg_ls_waldir() WHERE length(name) = 24)
        """;

    private const uint FirstUserRelation = 16384;

    /// <summary>Stands for the creation of the database among the numbers of files.</summary>
    private const uint Creation = 0;

    private string? _position;
    private bool _needsCreation;

    /// <summary>Begins to watch, and returns what has changed since the database was created.</summary>
    /// <inheritdoc cref="FindAsync" path="/returns"/>
    public async Task<(IReadOnlySet<uint> Files, bool HasNewSchema)?> BeginAsync(CancellationToken cancellationToken)
    {
        await MoveToAsync(OldestPosition, cancellationToken).ConfigureAwait(false);
        _needsCreation = true;
        var changes = await FindAsync("", cancellationToken).ConfigureAwait(false);
        _needsCreation = false;
        return changes;
    }

    /// <summary>Returns what has changed since the last call.</summary>
    /// <param name="ignoredTransaction">Changes of this transaction do not count.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    /// <returns>The file numbers of tables, and whether the schema may have changed; <see langword="null"/> when that is not known.</returns>
    public async Task<(IReadOnlySet<uint> Files, bool HasNewSchema)?> FindAsync(string ignoredTransaction, CancellationToken cancellationToken)
    {
        if (_position is null)
        {
            return null;
        }

        try
        {
            // The message makes sure that everything before it is in the file. Statistics (2619) are no change of the schema.
            await client.ExecuteAsync(["SELECT pg_logical_emit_message(true, 'armadillo', '')"], cancellationToken).ConfigureAwait(false);
            var end = (await client.QueryAsync("SELECT pg_current_wal_flush_lsn()::text", row => row.GetString(0), cancellationToken).ConfigureAwait(false))[0];
            var files = await client.QueryAsync(
                $"""
                SELECT DISTINCT coalesce(substring(block_ref FROM 'rel [0-9]+/{databaseId}/([0-9]+)')::bigint, {Creation})
                FROM pg_get_wal_records_info('{_position}', '{end}')
                WHERE (block_ref LIKE '%/{databaseId}/%' AND xid::text <> '{ignoredTransaction}'
                    AND resource_manager IN ('Heap', 'Heap2') AND record_type ~ 'INSERT|UPDATE|DELETE|TRUNCATE')
                OR (resource_manager = 'Database' AND record_type LIKE 'CREATE%' AND description LIKE '%/{databaseId}')
                """,
                row => (uint)row.GetInt64(0),
                cancellationToken).ConfigureAwait(false);
            _position = end;
            if (!files.Remove(Creation) && _needsCreation)
            {
                // So much was written since that the server has deleted the first changes.
                return null;
            }

            return (files.Where(file => file >= FirstUserRelation).ToHashSet(), files.Exists(file => file < FirstUserRelation && file != 2619));
        }
        catch (PostgresException)
        {
            // The server no longer has the beginning.
            await MoveToAsync("pg_current_wal_insert_lsn()", cancellationToken).ConfigureAwait(false);
            return null;
        }
    }

    /// <param name="position">An expression for the position from which changes count.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    private async Task MoveToAsync(string position, CancellationToken cancellationToken)
    {
        try
        {
            await client.ExecuteAsync(["CREATE EXTENSION IF NOT EXISTS pg_walinspect"], cancellationToken).ConfigureAwait(false);
            var rows = await client.QueryAsync($"SELECT {position}::text", row => row.GetString(0), cancellationToken).ConfigureAwait(false);
            _position = rows[0];
        }
        catch (PostgresException)
        {
            // The contributed extensions of the server are not installed.
        }
    }
}
