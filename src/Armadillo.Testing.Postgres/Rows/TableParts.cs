using Armadillo.Testing.Postgres.Databases;
using Armadillo.Testing.Records;
using Npgsql;

namespace Armadillo.Testing.Postgres.Records;

/// <summary>
/// Reads only those blocks of a large table that differ from an earlier read. The server never changes a row in place, so blocks have the
/// same rows as long as their positions and the transactions that wrote them are the same. That also holds for the copies of a template.
/// </summary>
/// <param name="connection">A connection in a transaction with one snapshot.</param>
internal sealed class TableParts(NpgsqlConnection connection)
{
    private const int BlocksPerPart = 2;
    private const int MinBytes = 8 * 8192;

    /// <summary>Larger tables are read row by row, so that the limit on characters ends the read in time.</summary>
    private const int MaxBytes = 64 << 20;

    /// <summary>What changes the text of a row that nobody has written. A restored server uses the IDs of transactions again.</summary>
    private const string ContextQuery = """
        SELECT concat_ws(' ', extract(epoch FROM pg_postmaster_start_time()),
            (SELECT sum(hashtext(concat_ws(' ', attrelid, attnum, attname, atttypid, attmissingval)))
                FROM pg_attribute WHERE attrelid >= 16384 AND attnum > 0),
            (SELECT sum(hashtext(concat_ws(' ', oid, enumlabel))) FROM pg_enum))
        """;

    private string? _context;

    /// <summary>Returns those tables, as SQL names them, that are worth reading in parts.</summary>
    public async Task<List<string>> FindLargeAsync(IEnumerable<string> tables, CancellationToken cancellationToken)
    {
        using var command = new NpgsqlCommand(
            $"""
            SELECT name FROM unnest($1) name JOIN pg_class c ON c.oid = name::regclass JOIN pg_am a ON a.oid = c.relam
            WHERE a.amname = 'heap' AND pg_relation_size(name::regclass) >= {MinBytes} AND pg_table_size(name::regclass) <= {MaxBytes}
            """,
            connection);
        command.Parameters.AddWithValue(tables.ToArray());
        return await command.ReadRowsAsync(row => row.GetString(0), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Adds the parts of a table, up to the one that passes the limit.</summary>
    public async Task ReadAsync(string table, RecordTable target, int maxRows, CancellationToken cancellationToken)
    {
        _context ??= (await connection.QueryAsync(ContextQuery, row => row.GetString(0), cancellationToken).ConfigureAwait(false))[0];
        var changed = new Dictionary<long, string>();
        var rowCount = 0L;
        foreach (var part in await ListAsync(table, cancellationToken).ConfigureAwait(false))
        {
            if (rowCount <= maxRows && !target.TryReusePart(part.Version))
            {
                changed[part.FirstBlock] = part.Version;
            }

            rowCount += part.RowCount;
        }

        if (changed.Count == 0)
        {
            return;
        }

        using var command = new NpgsqlCommand(
            $"SELECT part.block, ARRAY(SELECT to_jsonb(r.*)::text {SelectPart(table)}) FROM unnest($1) part (block)", connection);
        command.Parameters.AddWithValue(changed.Keys.ToArray());
        await command.ForEachRowAsync(row => target.AddPart(changed[row.GetInt64(0)], row.GetFieldValue<string[]>(1)), cancellationToken)
            .ConfigureAwait(false);
    }

    private static string SelectPart(string table) => $"""
        FROM ONLY {table} r
        WHERE r.ctid >= format('(%s,0)', part.block)::tid AND r.ctid < format('(%s,0)', part.block + {BlocksPerPart})::tid
        """;

    private async Task<List<Part>> ListAsync(string table, CancellationToken cancellationToken)
    {
        using var command = new NpgsqlCommand(
            $"""
            SELECT part.block, found.count, concat_ws(' ', pg_relation_filenode($1::regclass), part.block, found.count, found.sum)
            FROM generate_series(0, pg_relation_size($1::regclass) / current_setting('block_size')::bigint, {BlocksPerPart}) part (block),
                LATERAL (SELECT count(*), sum(hashtidextended(r.ctid, r.xmin::text::bigint)) {SelectPart(table)}) found
            """,
            connection);
        command.Parameters.AddWithValue(table);
        return await command.ReadRowsAsync(ReadPart, cancellationToken).ConfigureAwait(false);

        Part ReadPart(NpgsqlDataReader row) => new(row.GetInt64(0), row.GetInt64(1), $"{_context} {row.GetString(2)}");
    }

    private sealed record Part(long FirstBlock, long RowCount, string Version);
}
