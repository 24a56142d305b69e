using Armadillo.Testing.Postgres.Databases;

namespace Armadillo.Testing.Postgres.Roles;

/// <summary>Lets the tests' user switch to the roles of the migrations with SET ROLE.</summary>
internal static class RoleMemberships
{
    /// <param name="access">The server. Its user must be no superuser, which is a member of every role.</param>
    /// <param name="grantedRoles">A condition on <c>pg_roles</c> that holds for those that the migrations have created.</param>
    /// <param name="inherits">Whether the user also gets their privileges.</param>
    /// <param name="isExistingServer">Whether a new role needs the mark of the run.</param>
    /// <remarks>
    /// Inheritance ends at a role in between. NOINHERIT on the user itself would also end what it has as the owner of the database and from
    /// the migrations' own grants, and PostgreSQL 15 has no such option for a single grant.
    /// </remarks>
    public static string BuildStatement(PostgresAccess access, string grantedRoles, bool inherits, bool isExistingServer)
    {
        var names = access.Names;
        var member = SqlText.Literal(inherits ? names.User : names.MembershipRole);
        var mark = isExistingServer ? RoleMark.BuildBlock(names.Prefix, $"rolname = {member}") : "NULL";

        // Members of the user's role cannot be granted to it.
        return "DO " + SqlText.Literal($"""
            DECLARE role name;
            BEGIN
                FOR role IN SELECT rolname FROM pg_roles
                    WHERE {grantedRoles} AND NOT rolsuper AND NOT pg_has_role(oid, {SqlText.Literal(names.User)}, 'MEMBER')
                LOOP
                    IF NOT EXISTS (SELECT FROM pg_roles WHERE rolname = {member}) THEN
                        CREATE ROLE {names.MembershipRole} NOINHERIT ROLE {PostgresAccess.Quote(names.User)};
                        {mark};
                    END IF;
                    EXECUTE format('GRANT %I TO %I', role, {member});
                END LOOP;
            END
            """);
    }
}
