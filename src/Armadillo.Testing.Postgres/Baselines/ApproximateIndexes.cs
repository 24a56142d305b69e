using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>
/// Removes dead rows from indexes that limit their candidates, such as pgvector's HNSW, where they would crowd out the rows of later tests.
/// It vacuums, because a rebuild is random and would change the results too.
/// </summary>
internal static class ApproximateIndexes
{
    /// <summary>
    /// VACUUM keeps the rows that an older snapshot can see, so this waits for the short transactions of applications. It then sets
    /// <c>armadillo.blocked</c> to whether a long one remains.
    /// </summary>
    private const string AwaitSnapshots = """
        DO $$ DECLARE horizon xid := pg_snapshot_xmax(pg_current_snapshot())::xid; newest timestamptz;
        BEGIN
            FOR attempt IN 1..200 LOOP
                PERFORM pg_stat_clear_snapshot();
                SELECT max(coalesce(xact_start, now())) INTO newest FROM pg_stat_activity
                WHERE (datname = current_database() OR datid IS NULL) AND pid <> pg_backend_pid()
                    AND greatest(age(backend_xmin), age(backend_xid)) > age(horizon);
                EXIT WHEN newest IS NULL OR newest < clock_timestamp() - interval '1 second';
                PERFORM pg_sleep(0.005);
            END LOOP;
            PERFORM set_config('armadillo.blocked', (newest IS NOT NULL)::text, true);
        END $$;
        SELECT current_setting('armadillo.blocked')::boolean
        """;

    /// <summary>Vacuums tables after the commit of their reset.</summary>
    /// <returns>False if an open transaction has kept the dead rows.</returns>
    public static async Task<bool> TryCleanAsync(
        NpgsqlConnection connection, List<Relation> tables, WalReader wal, CancellationToken cancellationToken)
    {
        var isBlocked = (await connection.QueryAsync(AwaitSnapshots, row => row.GetBoolean(0), cancellationToken).ConfigureAwait(false))[0];

        // With new statistics, the planner could choose between the index and an exact scan differently. And VACUUM would wait 5 s to
        // shorten a table that is being read.
        var steps = await connection.QueryAsync(
            $"""
            SELECT format('VACUUM (INDEX_CLEANUP true, TRUNCATE %s) %s',
                    (NOT EXISTS (SELECT FROM pg_locks WHERE relation = c.oid))::text, oid::regclass),
                format('UPDATE pg_class SET relpages = %s, reltuples = %s, relallvisible = %s WHERE oid = %s',
                    relpages, reltuples, relallvisible, oid)
            FROM pg_class c WHERE oid IN ({string.Join(", ", tables.Select(table => table.Id))})
            """,
            row => (Vacuum: row.GetString(0), RestoreStatistics: row.GetString(1)),
            cancellationToken).ConfigureAwait(false);
        foreach (var (vacuum, restoreStatistics) in steps)
        {
            await connection.ExecuteAsync([vacuum], cancellationToken).ConfigureAwait(false);
            var transactions = await connection.QueryAsync(
                $"{restoreStatistics} RETURNING xmin::text::bigint", row => row.GetInt64(0), cancellationToken).ConfigureAwait(false);
            transactions.ForEach(wal.Ignore);
        }

        return !isBlocked;
    }
}
