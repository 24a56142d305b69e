using Armadillo.Testing.Postgres.Databases;
using Armadillo.Testing.Protocols.Dialects;
using Npgsql;

namespace Armadillo.Testing.Postgres.Records;

/// <summary>Asks the server which functions can write. See https://www.postgresql.org/docs/current/xfunc-volatility.html.</summary>
internal static class PostgresFunctions
{
    /// <summary>
    /// A name stands for all its overloads in all schemas. A compiled function that is parallel safe cannot write even if it is volatile,
    /// as generators of UUIDs are. Of the stable built-in functions, only those that export XML read tables. Every aggregate is marked
    /// as immutable, so its support functions decide.
    /// </summary>
    private const string Query = """
        SELECT lower(called.proname::text), max(CASE
            WHEN p.provolatile = 'i' THEN 0
            WHEN p.provolatile = 'v' AND NOT (p.proparallel = 's' AND lanname IN ('internal', 'c')) THEN 2
            WHEN p.pronamespace = 'pg_catalog'::regnamespace AND p.proname !~ '_to_xml' THEN 0
            ELSE 1 END)
        FROM pg_catalog.pg_proc called LEFT JOIN pg_catalog.pg_aggregate ON aggfnoid = called.oid
            JOIN pg_catalog.pg_proc p ON p.oid = ANY (ARRAY[called.oid, aggtransfn::oid, aggfinalfn::oid])
            JOIN pg_catalog.pg_language l ON l.oid = p.prolang
        WHERE lower(called.proname::text) = ANY ($1) GROUP BY 1
        """;

    /// <summary>A body in the form of the SQL standard is only in the whole definition. A strict function may not run.</summary>
    private const string BodiesQuery = """
        SELECT lower(proname::text), CASE WHEN count(*) > 1 THEN '' ELSE max(CASE
            WHEN lanname NOT IN ('sql', 'plpgsql') OR (proisstrict AND pronargs > 0) THEN ''
            WHEN prosrc <> '' THEN prosrc
            ELSE coalesce(substring(pg_catalog.pg_get_functiondef(p.oid) FROM E'\n(BEGIN ATOMIC.*)'), '') END) END
        FROM pg_catalog.pg_proc p JOIN pg_catalog.pg_language l ON l.oid = p.prolang
        WHERE lower(proname::text) = ANY ($1) GROUP BY 1
        """;

    public static IEnumerable<Instance> ListInstances(PostgresServer server) =>
        new[] { server.Instance, server.PgBouncer }.OfType<Instance>().Concat(server.Replicas.Select(replica => replica.Instance));

    public static Task<IReadOnlyDictionary<string, FunctionAccess>> ReadAsync(
        PostgresServer server, string database, IReadOnlyList<string> names, CancellationToken cancellationToken) =>
        QueryAsync(server, database, Query, names, row => (FunctionAccess)row.GetInt32(1), cancellationToken);

    public static Task<IReadOnlyDictionary<string, string>> ReadBodiesAsync(
        PostgresServer server, string database, IReadOnlyList<string> names, CancellationToken cancellationToken) =>
        QueryAsync(server, database, BodiesQuery, names, row => row.GetString(1), cancellationToken);

    private static async Task<IReadOnlyDictionary<string, T>> QueryAsync<T>(
        PostgresServer server,
        string database,
        string query,
        IReadOnlyList<string> names,
        Func<NpgsqlDataReader, T> readValue,
        CancellationToken cancellationToken)
    {
        using var source = NpgsqlDataSource.Create(server.Access.CreateResetBuilder(database));
        using var command = source.CreateCommand(query);
        command.Parameters.Add(new NpgsqlParameter { Value = names.ToArray() });
        var rows = await command.ReadRowsAsync(row => (row.GetString(0), readValue(row)), cancellationToken).ConfigureAwait(false);
        return rows.ToDictionary();
    }
}
