using System.Globalization;
using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>Names what a test has created, altered or dropped, for the line about a slow reset. It decides nothing.</summary>
internal static class ChangedObjects
{
    /// <summary>Returns the lowest ID of a transaction that begins after the current snapshot.</summary>
    public const string HorizonQuery = "pg_snapshot_xmax(pg_current_snapshot())::xid::text::bigint";

    private const int MaxNames = 5;

    /// <param name="connection">A connection to the database.</param>
    /// <param name="horizon">The result of <see cref="HorizonQuery"/> for the baseline.</param>
    /// <param name="others">The relations that were dropped or renamed.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>Null if the change is of another kind, such as a grant.</returns>
    public static async Task<string?> DescribeAsync(
        NpgsqlConnection connection, long horizon, IEnumerable<string> others, CancellationToken cancellationToken)
    {
        var found = await connection.QueryAsync(BuildQuery(horizon), row => row.GetString(0), cancellationToken).ConfigureAwait(false);
        var names = found.Union(others).ToList();
        var rest = names.Count > MaxNames ? string.Create(CultureInfo.InvariantCulture, $" and {names.Count - MaxNames} more") : "";
        return names.Count == 0 ? null : string.Join(", ", names.Take(MaxNames)) + rest;
    }

    /// <summary>The rows of pg_class prove nothing, because a reset also changes them. An index stands for its table.</summary>
    private static string BuildQuery(long horizon)
    {
        var isNew = string.Create(CultureInfo.InvariantCulture, $"age(xmin) <= age('{horizon}'::xid)");
        return $"""
            WITH touched (id) AS (
                    SELECT attrelid FROM pg_attribute WHERE {isNew} UNION SELECT conrelid FROM pg_constraint WHERE {isNew}
                    UNION SELECT tgrelid FROM pg_trigger WHERE {isNew} AND NOT tgisinternal
                    UNION SELECT polrelid FROM pg_policy WHERE {isNew} UNION SELECT ev_class FROM pg_rewrite WHERE {isNew}),
                named (rank, name, space) AS (
                    SELECT CASE relkind WHEN 'S' THEN 3 ELSE 1 END, relname::text, relnamespace
                    FROM touched LEFT JOIN pg_index ON indexrelid = id JOIN pg_class c ON c.oid = coalesce(indrelid, id)
                    WHERE relkind NOT IN ('t', 'c')
                    UNION SELECT 2, proname || '()', pronamespace FROM pg_proc WHERE {isNew}
                    UNION SELECT 2, typname::text, typnamespace FROM pg_type WHERE {isNew} AND typtype IN ('e', 'd'))
            SELECT concat(nspname, '.', name) FROM named JOIN pg_namespace n ON n.oid = space
            WHERE nspname !~ '^pg_' ORDER BY rank, 1
            """;
    }
}
