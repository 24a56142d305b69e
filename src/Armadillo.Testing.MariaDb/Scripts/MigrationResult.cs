using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;

namespace Armadillo.Testing.MariaDb.Scripts;

/// <summary>Notices migrations that switch to a database of their own, as many dumps do.</summary>
internal static class MigrationResult
{
    /// <summary>Returns the other databases with tables, on a server that the library has started and migrated.</summary>
    /// <param name="server">The server.</param>
    /// <param name="used">The databases that they switch to. A script that qualifies its names means another database.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <exception cref="InvalidDataException">They have left the main database empty, and filled one of those.</exception>
    public static async Task<List<string>> FindOtherDatabasesAsync(
        ServerContext server, IEnumerable<string> used, CancellationToken cancellationToken)
    {
        var session = await SqlSession.OpenAsync(server, cancellationToken).ConfigureAwait(false);
        await using var disposesSession = session.ConfigureAwait(false);
        var own = await session.GetStoredNameAsync(server.Database, cancellationToken).ConfigureAwait(false);
        var rows = await session.QueryAsync(
            """
            SELECT DISTINCT table_schema FROM information_schema.tables
            WHERE table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema') ORDER BY 1
            """,
            cancellationToken).ConfigureAwait(false);
        var filled = rows.Select(row => row[0]).ToList();
        if (!filled.Contains(own) && filled.Intersect(used, StringComparer.OrdinalIgnoreCase).FirstOrDefault() is { } other)
        {
            throw new InvalidDataException(
                $"The migrations have created their tables in the database {other}, so the tests' database {server.Database} would be "
                + $"empty. Set Database = \"{other}\" in the spec, or remove CREATE DATABASE and USE.");
        }

        return filled.FindAll(name => name != own);
    }
}
