using System.Globalization;
using Armadillo.Testing.Postgres.Databases;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>
/// Drops the databases and schema objects that a server of the library has got since a baseline. OIDs grow, so a new object has a higher
/// one than all of the baseline. The checksums of the reset then show whether that was the whole change.
/// </summary>
/// <param name="server">The server.</param>
/// <param name="knownDatabases">The names of all databases of the baseline.</param>
/// <param name="databases">The databases of the baseline whose schemas may have changed.</param>
internal sealed class NewObjects(PostgresServer server, IReadOnlyList<string> knownDatabases, IReadOnlyList<DatabaseBaseline> databases)
{
    /// <summary>Returns the highest OID in a database. An object without any dependency is a schema or an extension.</summary>
    public const string LastIdQuery = $"SELECT max(objid) FROM ({Objects}) objects";

    private const string Objects = """
        SELECT classid, objid FROM pg_depend UNION SELECT tableoid, oid FROM pg_namespace UNION SELECT tableoid, oid FROM pg_extension
        """;

    public async Task<bool> ExistAsync(CancellationToken cancellationToken)
    {
        var count = (await FindDatabasesAsync(cancellationToken).ConfigureAwait(false)).Count;
        foreach (var database in databases)
        {
            count += (await FindDropStatementsAsync(database, cancellationToken).ConfigureAwait(false)).Count;
        }

        return count > 0;
    }

    public async Task DropAsync(CancellationToken cancellationToken)
    {
        foreach (var name in await FindDatabasesAsync(cancellationToken).ConfigureAwait(false))
        {
            await server.KeptConnections.CloseAsync(name).ConfigureAwait(false);
            await server.SuperuserClient.ExecuteAsync([$"DROP DATABASE {PostgresAccess.Quote(name)} WITH (FORCE)"], cancellationToken)
                .ConfigureAwait(false);
        }

        foreach (var database in databases)
        {
            if (await FindDropStatementsAsync(database, cancellationToken).ConfigureAwait(false) is [_, ..] statements)
            {
                // A restart is faster than a long wait for a transaction that the class has left open.
                var connection = await server.Access.OpenForResetAsync(database.Name, cancellationToken).ConfigureAwait(false);
                await using var closesConnection = connection.ConfigureAwait(false);
                await connection.ExecuteAsync(["SET lock_timeout = '2s'", .. statements], cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Returns the statements that drop the new objects of a database. Parts of other objects go with those.</summary>
    private async Task<IReadOnlyList<string>> FindDropStatementsAsync(DatabaseBaseline database, CancellationToken cancellationToken)
    {
        var query = string.Create(
            CultureInfo.InvariantCulture,
            $"""
            SELECT format('DROP %s IF EXISTS %s CASCADE', type, identity)
            FROM ({Objects}) object, pg_identify_object(classid, objid, 0)
            WHERE objid > {database.LastObjectId} AND coalesce(schema, identity) !~ '^pg_(toast|temp)'
                AND type IN ('extension', 'schema', 'table', 'foreign table', 'view', 'materialized view', 'sequence', 'index', 'type',
                    'function', 'procedure', 'aggregate', 'collation', 'trigger', 'policy')
                AND NOT EXISTS (SELECT FROM pg_depend part
                    WHERE (part.classid, part.objid, part.objsubid) = (object.classid, object.objid, 0) AND deptype IN ('i', 'e', 'P'))
            ORDER BY objid DESC
            """);
        var lent = await server.KeptConnections.BorrowAsync(database.Name, cancellationToken).ConfigureAwait(false);
        await using var returnsConnection = lent.ConfigureAwait(false);
        var statements = await lent.Connection.QueryAsync(query, row => row.GetString(0), cancellationToken).ConfigureAwait(false);
        lent.Complete();
        return statements;
    }

    /// <summary>Leaves out the databases of single tests, and the snapshots that the kit has made.</summary>
    private async Task<List<string>> FindDatabasesAsync(CancellationToken cancellationToken)
    {
        var query = $"""
            SELECT datname::text FROM pg_database
            WHERE datallowconn AND NOT datistemplate AND oid NOT IN ({PostgresBaseline.SelectTestDatabases(server, [], "oid")})
            """;
        var names = await server.SuperuserClient.QueryAsync(query, row => row.GetString(0), cancellationToken).ConfigureAwait(false);
        return [.. names.Except(knownDatabases, StringComparer.Ordinal)];
    }
}
