using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Roles;

/// <summary>Refuses a schema whose policies or default privileges depend on a role that the spec does not name.</summary>
/// <param name="user">The <c>User</c> of the spec.</param>
/// <param name="applicationUser">Its <c>ApplicationUser</c>, which may name the owner.</param>
/// <param name="isExistingServer">Whether others run the server.</param>
/// <param name="hasOrdinaryOwner">Whether the owner is a superuser only here.</param>
internal sealed class RoleCheck(string? user, string? applicationUser, bool isExistingServer, bool hasOrdinaryOwner)
{
    /// <summary>Makes the policies of the main database hold as in production.</summary>
    /// <exception cref="MigrationException">Tests would run with other rights than production.</exception>
    public async Task EnforceAsync(Instance server, CancellationToken cancellationToken)
    {
        var access = PostgresAccess.FromInstance(server);
        var connection = await access.OpenForResetAsync(access.Names.MainDatabase, cancellationToken).ConfigureAwait(false);
        await using var closesConnection = connection.ConfigureAwait(false);
        await EnforceAsync(access.Names, connection, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc cref="EnforceAsync(Instance, CancellationToken)"/>
    public async Task EnforceAsync(PostgresNames names, NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        const string Query = "SELECT EXISTS (SELECT FROM pg_class WHERE relrowsecurity), EXISTS (TABLE pg_default_acl)";
        var found = await connection.QueryAsync(Query, row => (row.GetBoolean(0), row.GetBoolean(1)), cancellationToken)
            .ConfigureAwait(false);
        var (hasPolicies, hasDefaultPrivileges) = found[0];
        if (hasPolicies && applicationUser is null
            && await connection.QueryAsync(ListBypassedTables(names), row => row.GetString(0), cancellationToken).ConfigureAwait(false)
                is [var table, ..])
        {
            throw new MigrationException($"The row-level security policies of tables such as {table} would not restrict the tests as "
                + $"they restrict an application. {AskForApplicationUser()}");
        }

        // Default privileges decide nothing for an owner. Once both roles are named, the result is that of production.
        var knowsRoles = applicationUser is not null && (names.ApplicationUser is null || user is not null);
        if (hasDefaultPrivileges && !knowsRoles
            && await DefaultPrivileges.FindUnusedAsync(names, connection, cancellationToken).ConfigureAwait(false) is var (role, example))
        {
            var otherRole = applicationUser is null ? $" {AskForApplicationUser()}" : "";
            throw new MigrationException($"The default privileges for the role {role} do not apply to objects such as {example}, because "
                + $"{names.User} runs the migrations. If {role} runs them in production, set User = \"{role}\" in the PostgresSpec, and "
                + $"leave out a migration's CREATE ROLE for it. If not, set User = \"{user ?? PostgresNames.Default.User}\".{otherRole}");
        }

        if (hasPolicies && hasOrdinaryOwner)
        {
            await OrdinaryOwner.TakeOverAsync(names, connection, cancellationToken).ConfigureAwait(false);
        }
    }

    private string AskForApplicationUser()
    {
        var forOwner = $"If production connects as the owner, set ApplicationUser = \"{user ?? PostgresNames.Default.User}\".";
        return !isExistingServer
            ? $"Name the role as which production connects: set ApplicationUser = \"ROLE\" in the PostgresSpec. {forOwner}"
            : $"{forOwner} Another role needs an installed server or an Image.";
    }

    /// <summary>
    /// Lists the tables whose policies the owner bypasses, as <c>check_enable_rls</c> in PostgreSQL's rls.c decides it, and those for which
    /// the policies of other roles decide: because the owner inherits them, or because it lacks them.
    /// </summary>
    private static string ListBypassedTables(PostgresNames names) => $"""
        WITH tester AS (SELECT * FROM pg_roles WHERE rolname = {SqlText.Literal(names.User)}),
            guarded AS (SELECT * FROM pg_class WHERE relrowsecurity AND oid NOT IN (SELECT objid FROM pg_depend WHERE deptype = 'e')),
            policies AS (SELECT polrelid, polpermissive,
                    EXISTS (SELECT FROM unnest(polroles) role WHERE role = 0 OR pg_has_role(tester.oid, role, 'USAGE')) AS applies
                FROM pg_policy, tester)
        SELECT guarded.oid::regclass::text FROM guarded, tester
        WHERE rolsuper OR rolbypassrls
            OR (NOT relforcerowsecurity AND pg_has_role(tester.oid, relowner, 'USAGE'))
            OR (to_regrole('{names.MembershipRole}') IS NULL AND EXISTS (
                SELECT FROM pg_policy JOIN pg_auth_members ON roleid = ANY (polroles)
                WHERE polrelid = guarded.oid AND member = tester.oid AND pg_has_role(member, roleid, 'USAGE')))
            OR (SELECT bool_or(NOT polpermissive AND NOT applies) OR NOT bool_or(polpermissive AND applies)
                FROM policies WHERE polrelid = guarded.oid HAVING NOT bool_and(applies))
        ORDER BY 1
        """;
}
