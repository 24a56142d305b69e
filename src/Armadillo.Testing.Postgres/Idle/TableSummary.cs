using System.Globalization;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Idle;

/// <summary>What a table shows of the writes to it.</summary>
/// <param name="Name">The table with its schema.</param>
/// <param name="Progress">The number of its rows, and of those that were written during the wait. A heartbeat changes neither.</param>
/// <param name="Versions">The sum of the transaction IDs of its rows, which every write changes.</param>
internal sealed record TableSummary(string Name, string Progress, string Versions)
{
    /// <summary>Keeps the query below the server's limit for nested expressions.</summary>
    private const int TablesPerQuery = 200;

    /// <summary>The two catalogs show new tables, indexes and functions.</summary>
    private const string TableQuery = """
        SELECT n.nspname::text, c.relname::text, format('%I.%I', n.nspname, c.relname)
        FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
        WHERE c.relkind = 'r' AND c.relpersistence <> 't'
            AND (n.nspname NOT IN ('pg_catalog', 'information_schema') OR c.relname IN ('pg_class', 'pg_proc'))
        """;

    public static async Task<List<TableSummary>> ReadAsync(
        NpgsqlConnection connection, ResetExclusions exclusions, uint firstTransaction, CancellationToken cancellationToken)
    {
        // A migration may hold an exclusive lock for long.
        await connection.ExecuteAsync(["SET lock_timeout = '100ms'"], cancellationToken).ConfigureAwait(false);
        var tables = await connection.QueryAsync(
            TableQuery, row => (Schema: row.GetString(0), Table: row.GetString(1), Quoted: row.GetString(2)), cancellationToken)
            .ConfigureAwait(false);
        tables.RemoveAll(table => exclusions.Contains(table.Table, $"{table.Schema}.{table.Table}"));
        var summaries = new List<TableSummary>();
        foreach (var chunk in tables.Chunk(TablesPerQuery))
        {
            var parts = chunk.Select((table, index) => string.Create(
                CultureInfo.InvariantCulture,
                $"""
                SELECT {index}, concat(count(*), ' ', count(*) FILTER (WHERE id >= {firstTransaction})), concat(sum(id))
                FROM (SELECT xmin::text::bigint AS id FROM ONLY {table.Quoted}) versions
                """));
            summaries.AddRange(await connection.QueryAsync(
                string.Join(" UNION ALL ", parts),
                row => new TableSummary(chunk[row.GetInt32(0)].Quoted, row.GetString(1), row.GetString(2)),
                cancellationToken).ConfigureAwait(false));
        }

        return summaries;
    }
}
