using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Roles;

/// <summary>Makes <c>FORCE ROW LEVEL SECURITY</c> hold inside the owner's views and <c>SECURITY DEFINER</c> functions.</summary>
/// <remarks>
/// They run with the rights of their owner, which is a superuser beside an application user. So they go to a member of that role, which
/// inherits all its privileges and policies and gets its default privileges, but is no superuser.
/// </remarks>
internal static class OrdinaryOwner
{
    public const string Role = "armadillo_owner";

    /// <param name="names">The names on the server.</param>
    /// <param name="connection">A connection of the reset, on which no event trigger fires.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public static Task TakeOverAsync(PostgresNames names, NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        var block = $"""
            DECLARE object text; statement text;
                migrator oid := (SELECT oid FROM pg_roles WHERE rolname = {SqlText.Literal(names.User)});
            BEGIN
                FOR object IN
                    WITH forced AS (SELECT oid FROM pg_class WHERE relrowsecurity AND relforcerowsecurity),
                        packaged AS (SELECT objid FROM pg_depend WHERE deptype = 'e')
                    SELECT 'TABLE ' || v.oid::regclass
                    FROM pg_class v JOIN pg_rewrite r ON ev_class = v.oid JOIN pg_depend ON (classid, objid) = (r.tableoid, r.oid)
                    WHERE relkind IN ('v', 'm') AND relowner = migrator AND refobjid IN (TABLE forced) AND v.oid NOT IN (TABLE packaged)
                    UNION SELECT 'ROUTINE ' || oid::regprocedure FROM pg_proc
                    WHERE prosecdef AND proowner = migrator AND oid NOT IN (TABLE packaged) AND EXISTS (TABLE forced)
                LOOP
                    IF to_regrole('{Role}') IS NULL THEN
                        CREATE ROLE {Role} IN ROLE {PostgresAccess.Quote(names.User)};
                    END IF;
                    EXECUTE format('ALTER %s OWNER TO {Role}', object);
                END LOOP;
                FOR statement IN
                    SELECT format('ALTER DEFAULT PRIVILEGES FOR ROLE {Role} %s GRANT %s ON %s TO %s',
                        'IN SCHEMA ' || nullif(defaclnamespace, 0)::regnamespace, privilege_type,
                        CASE defaclobjtype WHEN 'r' THEN 'TABLES' WHEN 'S' THEN 'SEQUENCES' WHEN 'f' THEN 'FUNCTIONS'
                            WHEN 'T' THEN 'TYPES' WHEN 'n' THEN 'SCHEMAS' ELSE 'LARGE OBJECTS' END,
                        CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END)
                    FROM pg_default_acl, aclexplode(defaclacl)
                    WHERE defaclrole = migrator AND grantee <> migrator AND to_regrole('{Role}') IS NOT NULL
                LOOP
                    EXECUTE statement;
                END LOOP;
            END
            """;
        return connection.ExecuteAsync([$"DO {SqlText.Literal(block)}"], cancellationToken);
    }
}
