using Armadillo.Testing.Postgres.Databases;

namespace Armadillo.Testing.Postgres.Data;

/// <summary>
/// Gives the tests' user the objects that a dump has given to another role, as if it had been written with <c>--no-owner</c>. At any sign
/// that the suite manages privileges, all objects keep their owner: a table without a grant is then withheld on purpose.
/// </summary>
/// <param name="access">The server, whose template is being migrated.</param>
/// <param name="inheritsRoles">Whether the user has the rights of every owner except a superuser anyway.</param>
internal sealed class DumpOwnership(PostgresAccess access, bool inheritsRoles)
{
    private const string Key = "catalog || '/' || id";

    private readonly HashSet<string> _dumped = [];

    /// <summary>The SQL condition for a row of <see cref="OwnedObjects"/> that a dump may have given to another role.</summary>
    /// <remarks>The constructors of a range type always belong to the first superuser.</remarks>
    public string HasForeignOwner => $"""
        owner IN (SELECT oid FROM pg_roles WHERE rolsuper OR NOT {inheritsRoles})
        AND owner <> {UserId} AND (kind, name) <> ('SCHEMA', 'public')
        AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = catalog AND objid = id
            AND (deptype = 'e' OR (deptype = 'i' AND kind = 'ROUTINE')))
        """;

    /// <summary>The SQL condition that the suite manages no privileges on the objects in <c>dumped</c>.</summary>
    /// <remarks>Roles that are older than the user are not the suite's.</remarks>
    public string IsUnrestricted => $"""
        (SELECT NOT bool_or(is_guarded) AND count(DISTINCT owner) = 1 FROM dumped)
        AND NOT EXISTS (SELECT FROM pg_default_acl)
        AND NOT EXISTS (SELECT FROM pg_roles r, pg_policy, unnest(polroles) role
            WHERE r.oid IN (SELECT owner FROM dumped) AND NOT rolsuper AND role <> 0 AND pg_has_role(r.oid, role, 'USAGE'))
        AND NOT EXISTS (SELECT FROM pg_auth_members
            WHERE member >= {UserId} AND roleid IN ('pg_read_all_data'::regrole, 'pg_write_all_data'::regrole))
        """;

    private string UserId => $"(SELECT oid FROM pg_roles WHERE rolname = {SqlText.Literal(access.Names.User)})";

    /// <summary>Returns the dumps among the migrations; none when they name several owners, or an owner was chosen by hand.</summary>
    public static List<Migration> FindDumps(IReadOnlyList<Migration> migrations)
    {
        if (!migrations.Any(OwnerStatement.MayBeDump))
        {
            return [];
        }

        var scripts = migrations.Select(migration => (Migration: migration, Statements: OwnerStatement.List(migration))).ToList();
        var statements = scripts.SelectMany(script => script.Statements).ToList();

        // The schema public has its owner from initdb.
        var owners = statements.Where(statement => statement.ObjectName != "public").DistinctBy(statement => statement.Role);
        if (owners.Count() != 1 || !statements.TrueForAll(statement => statement.IsFromDump))
        {
            return [];
        }

        return [.. scripts.Where(script => script.Statements.Count > 0).Select(script => script.Migration)];
    }

    /// <summary>Runs a dump, and notes what it has given to another role.</summary>
    public async Task LoadAsync(Func<Task> runAsync, CancellationToken cancellationToken)
    {
        var query = $"SELECT {Key} FROM objects WHERE {HasForeignOwner}";
        var before = await QueryAsync(query, cancellationToken).ConfigureAwait(false);
        await runAsync().ConfigureAwait(false);
        var after = await QueryAsync(query, cancellationToken).ConfigureAwait(false);
        _dumped.UnionWith(after.Except(before));
    }

    /// <summary>Changes the owners. It must follow the last migration, because any of them may grant or revoke privileges.</summary>
    public async Task TransferAsync(CancellationToken cancellationToken)
    {
        if (_dumped.Count == 0)
        {
            return;
        }

        // The sequence of a column and the type of an array follow their parent. An ordinary owner keeps its objects, for SET ROLE.
        var query = $"""
            , dumped AS (SELECT * FROM objects WHERE {Key} = ANY (string_to_array('{string.Join(',', _dumped)}', ',')))
            SELECT CASE WHEN pg_has_role(owner, {UserId}, 'MEMBER')
                THEN format('ALTER %s %s OWNER TO %s', kind, (pg_identify_object(catalog, id, 0)).identity, {UserId}::regrole)
                ELSE format('GRANT %s TO %s', owner::regrole, {UserId}::regrole) END
            FROM dumped
            WHERE NOT EXISTS (SELECT FROM pg_depend WHERE classid = catalog AND objid = id AND objsubid = 0
                    AND (deptype = 'i' OR (deptype = 'a' AND kind = 'SEQUENCE')))
                AND {IsUnrestricted}
            """;
        var statements = (await QueryAsync(query, cancellationToken).ConfigureAwait(false)).Distinct();

        // The event triggers of the dump must not fire.
        await access.ExecuteAsync(access.Names.Template, cancellationToken, ["SET session_replication_role = replica", .. statements])
            .ConfigureAwait(false);
    }

    private Task<List<string>> QueryAsync(string query, CancellationToken cancellationToken) =>
        access.QueryAsync(access.Names.Template, $"{OwnedObjects.Definition} {query}", cancellationToken);
}
