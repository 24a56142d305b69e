using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Existing;

/// <summary>
/// Finds and removes what one topology has on an existing server: the roles with its mark as their comment, and their databases. The
/// topology lives as long as a session has the mark as its application name.
/// </summary>
internal static class RunObjects
{
    private const string MarkPrefix = "Armadillo.Testing run ";

    public static string GetMark(string prefix) => MarkPrefix + prefix;

    /// <summary>Returns a query for the OIDs of the roles of a run.</summary>
    public static string SelectRoles(string prefix) =>
        $"SELECT oid FROM pg_roles WHERE shobj_description(oid, 'pg_authid') = '{GetMark(prefix)}'";

    /// <summary>Returns a condition on <c>pg_database</c> for the databases of a run, including those that tests create.</summary>
    public static string FilterDatabases(string prefix) => $"(datdba IN ({SelectRoles(prefix)}) OR starts_with(datname, '{prefix}_'))";

    /// <summary>Removes what test hosts have left that were killed.</summary>
    public static async Task RemoveAbandonedAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        // The roles first: a run that begins meanwhile has its session before it has a role.
        var marks = await connection.QueryAsync(
            $"SELECT DISTINCT description FROM pg_shdescription WHERE description ~ '^{MarkPrefix}armadillo_[0-9a-f]+$'",
            row => row.GetString(0),
            cancellationToken).ConfigureAwait(false);
        var running = await connection.QueryAsync(
            "SELECT application_name FROM pg_stat_activity WHERE application_name IS NOT NULL", row => row.GetString(0), cancellationToken)
            .ConfigureAwait(false);
        foreach (var mark in marks.Except(running))
        {
            try
            {
                await RemoveAsync(connection, mark[MarkPrefix.Length..], user: null, cancellationToken).ConfigureAwait(false);
            }
            catch (PostgresException)
            {
                // Another run is removing it, too.
            }
        }
    }

    /// <summary>Removes the databases and roles of a run.</summary>
    /// <param name="connection">A superuser's connection to another database.</param>
    /// <param name="prefix">Identifies the run.</param>
    /// <param name="user">The role whose removal must succeed. Others may be in use by a run with the same migrations.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    public static async Task RemoveAsync(NpgsqlConnection connection, string prefix, string? user, CancellationToken cancellationToken)
    {
        // Until none is left, because a copy of the template may still be in the making.
        var query = $"SELECT datname::text FROM pg_database WHERE {FilterDatabases(prefix)} ORDER BY datistemplate DESC";
        while (await ListAsync(query).ConfigureAwait(false) is [_, ..] databases)
        {
            var templates = await ListAsync($"SELECT datname::text FROM pg_database WHERE {FilterDatabases(prefix)} AND datistemplate")
                .ConfigureAwait(false);
            await ExecuteAsync(templates.Select(name => $"ALTER DATABASE {PostgresAccess.Quote(name)} IS_TEMPLATE false"))
                .ConfigureAwait(false);
            await ExecuteAsync(databases.Select(name => $"DROP DATABASE IF EXISTS {PostgresAccess.Quote(name)} WITH (FORCE)"))
                .ConfigureAwait(false);
        }

        var roles = await ListAsync($"SELECT rolname::text FROM pg_roles WHERE oid IN ({SelectRoles(prefix)})").ConfigureAwait(false);
        foreach (var role in roles)
        {
            try
            {
                await ExecuteAsync([$"DROP ROLE IF EXISTS {PostgresAccess.Quote(role)}"]).ConfigureAwait(false);
            }
            catch (PostgresException e) when (e.SqlState == PostgresErrorCodes.DependentObjectsStillExist && role != user)
            {
                // It keeps its mark, so a later run tries again.
            }
        }

        Task<List<string>> ListAsync(string sql) => connection.QueryAsync(sql, row => row.GetString(0), cancellationToken);

        async Task ExecuteAsync(IEnumerable<string> statements)
        {
            // One by one, because DROP DATABASE cannot run in a transaction.
            foreach (var statement in statements)
            {
                await connection.ExecuteAsync([statement], cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
