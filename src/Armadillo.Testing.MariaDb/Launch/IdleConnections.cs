using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Launch;

/// <summary>
/// When MySQL shuts down and any client is connected, as the pool of an application is, it sleeps for 2 s and then closes the connection
/// without a message. Closing the idle connections first saves that time.
/// </summary>
internal static class IdleConnections
{
    private const string Query = "SELECT id FROM information_schema.processlist WHERE command IN ('Sleep', 'Killed')";

    /// <summary>Each takes a round trip, during which the threads of the killed connections end.</summary>
    private const int MaxChecks = 50;

    public static async Task CloseAsync(ServerContext server, CancellationToken cancellationToken)
    {
        try
        {
            var session = await SqlSession.OpenAsync(server, cancellationToken).ConfigureAwait(false);
            await using var disposesSession = session.ConfigureAwait(false);
            if (await session.QueryAsync(SqlSession.OtherStatementsQuery, cancellationToken).ConfigureAwait(false) is [_, ..])
            {
                // Such a statement must get the error of a shutdown, and not the lock of an idle connection.
                return;
            }

            var idle = await ListAsync(session, cancellationToken).ConfigureAwait(false);
            foreach (var connection in idle)
            {
                await session.KillAsync(connection, cancellationToken).ConfigureAwait(false);
            }

            for (var check = 0; idle.Count > 0 && check < MaxChecks; check++)
            {
                idle.IntersectWith(await ListAsync(session, cancellationToken).ConfigureAwait(false));
            }
        }
        catch (MySqlException)
        {
            // The server is still starting, or a test has locked the kit out. The stop merely takes longer.
        }
    }

    private static async Task<HashSet<string>> ListAsync(SqlSession session, CancellationToken cancellationToken) =>
        [.. (await session.QueryAsync(Query, cancellationToken).ConfigureAwait(false)).Select(row => row[0])];
}
