using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Roles;

/// <summary>Finds <c>ALTER DEFAULT PRIVILEGES FOR ROLE</c> with a role that may run the migrations in production, but not here.</summary>
internal static class DefaultPrivileges
{
    /// <returns>Such a role, and an object that it would have given other privileges; null if there is none.</returns>
    public static async Task<(string Role, string Example)?> FindUnusedAsync(
        PostgresNames names, NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        var findings = await connection.QueryAsync(BuildQuery(names), row => (row.GetString(0), row.GetString(1)), cancellationToken)
            .ConfigureAwait(false);
        return findings.Count == 0 ? null : findings[0];
    }

    /// <summary>
    /// Finds the roles that own no object of a kind, with one whose privileges would differ if they had created it. A dump has both
    /// the defaults and the resulting grants, and so is not found.
    /// </summary>
    private static string BuildQuery(PostgresNames names) => $"""
        WITH objects (name, kind, space, owner, acl) AS (
                SELECT oid::regclass::text, CASE relkind WHEN 'S' THEN 'S' ELSE 'r' END, relnamespace, relowner,
                    coalesce(relacl, acldefault('r', relowner))
                FROM pg_class WHERE relkind IN ('r', 'p', 'v', 'm', 'f', 'S') AND relpersistence <> 't' AND oid >= 16384
                    AND oid NOT IN (SELECT objid FROM pg_depend WHERE deptype = 'e')
                UNION ALL SELECT oid::regproc || '()', 'f', pronamespace, proowner, coalesce(proacl, acldefault('f', proowner))
                FROM pg_proc WHERE oid >= 16384 AND oid NOT IN (SELECT objid FROM pg_depend WHERE deptype = 'e'))
        SELECT pg_get_userbyid(defaclrole)::text, min(name)
        FROM pg_default_acl JOIN objects ON kind = defaclobjtype::text AND defaclnamespace IN (0, space)
        WHERE pg_get_userbyid(owner) = {SqlText.Literal(names.User)} AND pg_get_userbyid(defaclrole) <> '{OrdinaryOwner.Role}'
            AND (defaclrole, kind) NOT IN (SELECT owner, kind FROM objects)
            AND (EXISTS (
                    SELECT grantee, privilege_type FROM aclexplode(defaclacl) WHERE grantee NOT IN (defaclrole, owner)
                    EXCEPT SELECT grantee, privilege_type FROM aclexplode(acl))
                OR (defaclnamespace = 0 AND kind = 'f' AND 0 IN (
                    SELECT grantee FROM aclexplode(acl) EXCEPT SELECT grantee FROM aclexplode(defaclacl))))
        GROUP BY 1 ORDER BY 1
        """;
}
