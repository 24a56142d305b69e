using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.Postgres.Data;

/// <summary>Explains the failures of migrations that name their database, although they run in a template with another name.</summary>
internal static partial class NamedDatabases
{
    public const string Remedy = "Migrations run in a template, which the library creates and then copies under other names. Remove "
        + "CREATE DATABASE and \\connect for the tests' database. In place of its name, write :\"DBNAME\" in a script, as in "
        + "ALTER DATABASE :\"DBNAME\" SET ..., or use the database of the connection string in code.";

    public const string CronRemedy = "pg_cron runs the jobs of one database, and never those of the template in which migrations run. Set "
        + "cron.database_name to the spec's Database, set Superuser, and create the extension and its jobs when the application starts, "
        + "or in OnStartedAsync.";

    /// <summary>Leaves out the tables of the server and of extensions.</summary>
    private const string HasTablesQuery = """
        SELECT EXISTS (SELECT FROM pg_class c WHERE relkind IN ('r', 'p', 'v', 'm', 'f') AND relpersistence <> 't'
            AND relnamespace NOT IN ('pg_catalog'::regnamespace, 'information_schema'::regnamespace)
            AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = c.tableoid AND objid = c.oid AND deptype = 'e'))
        """;

    /// <summary>Returns what to append to the error of a migration; empty if the error is about something else.</summary>
    public static string FindHint(string error)
    {
        if (error.Contains("can only create extension in database", StringComparison.Ordinal))
        {
            return $"\nDo not name the template in cron.database_name. {CronRemedy}";
        }

        if (error.Contains("already in use as a tablespace", StringComparison.Ordinal))
        {
            return $"\nEach server runs the migrations, and needs a location of its own. {Tablespaces.Remedy}";
        }

        return NameError().IsMatch(error) ? $"\n{Remedy}" : "";
    }

    /// <summary>Looks at a server that the library has started, after its migrations.</summary>
    /// <exception cref="MigrationException">They have left the template empty, and filled another database.</exception>
    public static async Task ThrowIfTablesAreElsewhereAsync(PostgresAccess access, CancellationToken cancellationToken)
    {
        if (await QueryAsync(access, access.Names.Template, HasTablesQuery, cancellationToken).ConfigureAwait(false) is true)
        {
            return;
        }

        const string NameQuery =
            "SELECT json_agg(datname ORDER BY datname)::text FROM pg_database WHERE datallowconn AND NOT datistemplate";
        var names = await QueryAsync(access, access.Names.Template, NameQuery, cancellationToken).ConfigureAwait(false);
        foreach (var name in JsonNode.Parse((string)names!)!.AsArray().GetValues<string>())
        {
            if (await QueryAsync(access, name, HasTablesQuery, cancellationToken).ConfigureAwait(false) is true)
            {
                throw new MigrationException(
                    $"The migrations have created their tables in the database {name}, so the tests' database would be empty. {Remedy}");
            }
        }
    }

    private static async Task<object?> QueryAsync(PostgresAccess access, string database, string query, CancellationToken cancellationToken)
    {
        var dataSource = access.CreateSuperuserDataSource(database);
        await using (dataSource.ConfigureAwait(false))
        {
            using var command = dataSource.CreateCommand(query);
            return await command.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    [GeneratedRegex(
        "database \"[^\"]+\" does not exist|would (connect to the database|change .*the database|run: (CREATE|DROP) +DATABASE)",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex NameError();
}
