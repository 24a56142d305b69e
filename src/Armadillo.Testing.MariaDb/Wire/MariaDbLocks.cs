using System.Globalization;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;

namespace Armadillo.Testing.MariaDb.Wire;

/// <summary>Tells a race sweep whether a connection is waiting for another.</summary>
internal static class MariaDbLocks
{
    public static async Task<bool> IsWaitingAsync(ServerContext server, long connection, CancellationToken cancellationToken)
    {
        var session = await SqlSession.OpenAsync(server, cancellationToken).ConfigureAwait(false);
        await using var disposesSession = session.ConfigureAwait(false);
        var id = connection.ToString(CultureInfo.InvariantCulture);
        var states = await session.QueryAsync(
            $"SELECT state FROM information_schema.processlist WHERE id = {id} AND (state = 'User lock' OR state LIKE 'Waiting for%lock')",
            cancellationToken).ConfigureAwait(false);
        if (states.Count > 0)
        {
            return true;
        }

        // The table innodb_trx is a cache that is not refreshed while somebody reads it more than ten times a second.
        var status = await session.QueryAsync("SHOW ENGINE INNODB STATUS", cancellationToken).ConfigureAwait(false);
        return status[0][^1].Split("\n---TRANSACTION ").Skip(1).Any(transaction =>
            transaction.Contains("\nLOCK WAIT ", StringComparison.Ordinal)
            && transaction.Contains($" thread id {id},", StringComparison.Ordinal));
    }
}
