using Armadillo.Testing.Postgres.Databases;
using Armadillo.Testing.Protocols.Dialects;
using Npgsql;

namespace Armadillo.Testing.Postgres.Records;

/// <summary>Asks the server which functions can write. See https://www.postgresql.org/docs/current/xfunc-volatility.html.</summary>
internal static class PostgresFunctions
{
    /// <summary>
    /// A name stands for all its overloads in all schemas. A compiled function that is parallel safe cannot write. If it is volatile, it
    /// generates values such as UUIDs. Of the stable built-in functions, only those that export XML read tables. Every aggregate is marked
    /// as immutable, so its support functions decide.
    /// </summary>
    private const string Query = """
        SELECT lower(called.proname::text), max(CASE
            WHEN p.provolatile = 'i' THEN 0
            WHEN p.provolatile = 'v' AND NOT (p.proparallel = 's' AND lanname IN ('internal', 'c')) THEN 2
            WHEN (p.provolatile = 'v' OR p.pronamespace = 'pg_catalog'::regnamespace) AND p.proname !~ '_to_xml' THEN 0
            ELSE 1 END)
        FROM pg_catalog.pg_proc called LEFT JOIN pg_catalog.pg_aggregate ON aggfnoid = called.oid
            JOIN pg_catalog.pg_proc p ON p.oid = ANY (ARRAY[called.oid, aggtransfn::oid, aggfinalfn::oid])
            JOIN pg_catalog.pg_language l ON l.oid = p.prolang
        WHERE lower(called.proname::text) = ANY ($1) GROUP BY 1
        """;

    public static IEnumerable<Instance> ListInstances(PostgresServer server) =>
        new[] { server.Instance, server.PgBouncer }.OfType<Instance>().Concat(server.Replicas.Select(replica => replica.Instance));

    public static async Task<IReadOnlyDictionary<string, FunctionAccess>> ReadAsync(
        PostgresServer server, string database, IReadOnlyList<string> names, CancellationToken cancellationToken)
    {
        using var source = NpgsqlDataSource.Create(server.Access.CreateResetBuilder(database));
        using var command = source.CreateCommand(Query);
        command.Parameters.Add(new NpgsqlParameter { Value = names.ToArray() });
        var rows = await command.ReadRowsAsync(row => (row.GetString(0), (FunctionAccess)row.GetInt32(1)), cancellationToken)
            .ConfigureAwait(false);
        return rows.ToDictionary();
    }
}
