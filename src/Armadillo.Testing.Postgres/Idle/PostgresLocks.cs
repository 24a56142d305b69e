using System.Globalization;

namespace Armadillo.Testing.Postgres.Idle;

/// <summary>Tells a race sweep whether a connection is waiting for another.</summary>
internal static class PostgresLocks
{
    public static async Task<bool> IsWaitingAsync(PostgresServer server, long pid, CancellationToken cancellationToken)
    {
        var query = string.Create(
            CultureInfo.InvariantCulture, $"SELECT cardinality(pg_blocking_pids({pid}) || pg_safe_snapshot_blocking_pids({pid})) > 0");
        var rows = await server.SuperuserClient.QueryAsync(query, static row => row.GetBoolean(0), cancellationToken).ConfigureAwait(false);
        return rows[0];
    }
}
