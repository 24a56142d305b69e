using System.Globalization;
using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Idle;

/// <summary>What a table shows of the writes to it during one wait.</summary>
/// <param name="Progress">The number of its rows, and of those that were written during the wait. A heartbeat changes neither.</param>
/// <param name="Versions">The transaction ID of each written row, by the description of the row.</param>
internal sealed record TableSummary(string Progress, Dictionary<string, string> Versions)
{
    /// <summary>The last number of <see cref="Progress"/>: the written rows that still exist, or else the written blocks.</summary>
    public long Size => long.Parse(Progress.Split(' ')[^1], CultureInfo.InvariantCulture);

    /// <summary>Describes the rows of a table without a primary key, and those that are too many to be told apart.</summary>
    public const string AnyRow = "a row";

    /// <summary>Keeps the query below the server's limit for nested expressions.</summary>
    private const int TablesPerQuery = 200;

    private const int MaxNamedRows = 1000;

    /// <summary>Reads the summaries.</summary>
    /// <param name="connection">A connection to the database.</param>
    /// <param name="tables">Each table with the blocks to read; null for all.</param>
    /// <param name="firstTransaction">The oldest transaction that was running when the wait began.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    public static async Task<List<(WatchedTable Table, TableSummary Summary)>> ReadAsync(
        NpgsqlConnection connection,
        IEnumerable<(WatchedTable Table, HashSet<long>? Blocks)> tables,
        uint firstTransaction,
        CancellationToken cancellationToken)
    {
        var summaries = new List<(WatchedTable, TableSummary)>();
        foreach (var chunk in tables.Chunk(TablesPerQuery))
        {
            var parts = chunk.Select((entry, index) => string.Create(
                CultureInfo.InvariantCulture,
                $"""
                SELECT {index}, concat(count(*), ' ', count(*) FILTER (WHERE id >= {firstTransaction})), concat(sum(id)),
                    (array_agg(concat(id, ' ', key)) FILTER (WHERE id >= {firstTransaction}))[:{MaxNamedRows}]
                FROM ({SelectRows(entry.Table, entry.Blocks)}) versions (id, key)
                """));
            summaries.AddRange(await connection.QueryAsync(
                string.Join(" UNION ALL ", parts), row => Read(chunk[row.GetInt32(0)].Table, row), cancellationToken)
                .ConfigureAwait(false));
        }

        return summaries;
    }

    private static string SelectRows(WatchedTable table, HashSet<long>? blocks)
    {
        var rows = $"SELECT xmin::text::bigint, ROW({table.KeyColumns})::text FROM ONLY {table.Quoted}";
        if (blocks is null)
        {
            return rows;
        }

        // OFFSET keeps the planner from turning the lookups into a join that reads the whole table.
        return $"""
            SELECT found.* FROM unnest(ARRAY[{string.Join(", ", blocks)}]::bigint[]) written (number), LATERAL ({rows}
                WHERE ctid >= format('(%s,0)', written.number)::tid AND ctid < format('(%s,0)', written.number + 1)::tid OFFSET 0) found
            """;
    }

    private static (WatchedTable, TableSummary) Read(WatchedTable table, NpgsqlDataReader row)
    {
        var written = row.GetValue(3) as string[] ?? [];
        var versions = new Dictionary<string, string>();
        if (written.Length == MaxNamedRows || (written.Length > 0 && table.KeyColumns is null))
        {
            versions[AnyRow] = row.GetString(2);
        }
        else
        {
            foreach (var parts in written.Select(text => text.Split(' ', 2)))
            {
                versions[$"row {parts[1]}"] = parts[0];
            }
        }

        return (table, new TableSummary(row.GetString(1), versions));
    }
}
