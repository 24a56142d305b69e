using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Idle;

/// <summary>A table whose writes keep a system from being idle.</summary>
/// <param name="Name">Its name without the schema.</param>
/// <param name="Quoted">Its quoted name with the schema.</param>
/// <param name="File">The number by which the write-ahead log names it; null when its writes are not logged.</param>
/// <param name="KeyColumns">The quoted columns of its primary key; null without one.</param>
internal sealed record WatchedTable(string Name, string Quoted, uint? File, string? KeyColumns)
{
    /// <summary>The names by which <c>ExcludeFromReset</c> can match the table <c>c</c>. A partition also has those of its root.</summary>
    public const string ExclusionNames = """
        ARRAY(SELECT unnest(ARRAY[o.relname::text, concat(space.nspname, '.', o.relname)])
            FROM pg_class o JOIN pg_namespace space ON space.oid = o.relnamespace
            WHERE o.oid = ANY (ARRAY[c.oid, pg_partition_root(c.oid)::oid]))
        """;

    /// <summary>The two catalogs show new tables, indexes and functions.</summary>
    private const string Query = $"""
        SELECT c.relname::text, format('%I.%I', n.nspname, c.relname), CASE c.relpersistence WHEN 'p' THEN pg_relation_filenode(c.oid) END,
            (SELECT string_agg(quote_ident(attname), ', ' ORDER BY attnum)
                FROM pg_index JOIN pg_attribute ON attrelid = indrelid AND attnum = ANY (indkey) WHERE indrelid = c.oid AND indisprimary),
            {ExclusionNames}
        FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
        WHERE c.relkind = 'r' AND c.relpersistence <> 't'
            AND (n.nspname NOT IN ('pg_catalog', 'information_schema') OR c.relname IN ('pg_class', 'pg_proc'))
        """;

    public bool IsCatalog => Quoted.StartsWith("pg_catalog.", StringComparison.Ordinal);

    public static async Task<List<WatchedTable>> ListAsync(
        NpgsqlConnection connection, ResetExclusions exclusions, CancellationToken cancellationToken)
    {
        var tables = await connection.QueryAsync(
            Query,
            row => (
                Table: new WatchedTable(row.GetString(0), row.GetString(1), row.GetFieldValue<uint?>(2), row.GetValue(3) as string),
                Names: row.GetFieldValue<string[]>(4)),
            cancellationToken).ConfigureAwait(false);
        return [.. tables.Where(entry => !exclusions.Contains(entry.Names)).Select(entry => entry.Table)];
    }
}
