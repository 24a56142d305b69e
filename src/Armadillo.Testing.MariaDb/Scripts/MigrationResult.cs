using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;

namespace Armadillo.Testing.MariaDb.Scripts;

/// <summary>Notices results of migrations that a copy of the main database would lack.</summary>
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

    /// <summary>Returns whether the binary log would refuse a function that a migration has created with other settings.</summary>
    public static async Task<bool> HasUncopyableFunctionAsync(ServerContext server, CancellationToken cancellationToken)
    {
        const string Query = """
            SELECT 1 FROM information_schema.routines
            WHERE @@log_bin AND NOT @@log_bin_trust_function_creators AND routine_type = 'FUNCTION' AND routine_schema <> 'sys'
                AND is_deterministic = 'NO' AND sql_data_access IN ('CONTAINS SQL', 'MODIFIES SQL DATA')
            """;
        var session = await SqlSession.OpenAsync(server, cancellationToken).ConfigureAwait(false);
        await using var disposesSession = session.ConfigureAwait(false);
        return await session.QueryAsync(Query, cancellationToken).ConfigureAwait(false) is [_, ..];
    }
}
