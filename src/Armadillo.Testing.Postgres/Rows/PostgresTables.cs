using Armadillo.Testing.Postgres.Databases;

namespace Armadillo.Testing.Postgres.Records;

/// <summary>Tells a recording which tables, views and sequences exist.</summary>
internal static class PostgresTables
{
    /// <summary>The views of the information schema have everyday names, such as <c>domains</c>, and are on no search path.</summary>
    private const string Query = """
        SELECT unnest(ARRAY[concat(nspname, '.', relname), CASE WHEN nspname <> 'information_schema' THEN relname::text ELSE '' END])
        FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace
        WHERE relkind IN ('r', 'p', 'v', 'm', 'f', 'S')
        """;

    public static async Task<IEnumerable<string>> ListAsync(
        PostgresServer server, IReadOnlyCollection<string> databases, CancellationToken cancellationToken)
    {
        var names = new List<string>();
        foreach (var database in databases.Count > 0 ? databases : [server.Queue.MainDatabase.Name])
        {
            var connection = await server.Access.OpenForResetAsync(database, cancellationToken).ConfigureAwait(false);
            await using var closesConnection = connection.ConfigureAwait(false);
            names.AddRange(await connection.QueryAsync(Query, row => row.GetString(0), cancellationToken).ConfigureAwait(false));
        }

        return names;
    }
}
