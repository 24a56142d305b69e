using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Existing;

/// <summary>
/// Removes what test runs have provably created on an existing server: roles with a <see cref="RoleMark"/>, and databases with a signed
/// OID. A run lives as long as a session has its application name.
/// </summary>
/// <param name="connection">A superuser's connection to the maintenance database.</param>
/// <param name="access">The server, and the names of the current run.</param>
/// <param name="cancellationToken">Cancels the cleanup.</param>
internal sealed class RunCleanup(NpgsqlConnection connection, PostgresAccess access, CancellationToken cancellationToken)
{
    /// <summary>What the application name of a run begins with. Earlier versions also put that name into the comment of roles.</summary>
    public const string SessionPrefix = "Armadillo.Testing run ";

    private const string Lock = "hashtext('Armadillo.Testing cleanup')";

    private readonly List<string> _notes = [];

    /// <summary>Removes the databases and roles of the current run, and the roles of earlier runs that it has kept in use.</summary>
    /// <returns>What was left alone, and why.</returns>
    public async Task<IReadOnlyList<string>> RemoveOwnAsync(RunDatabases databases)
    {
        var all = await ListDatabasesAsync().ConfigureAwait(false);
        await databases.AddThoseOfApplicationsAsync(all, access, cancellationToken).ConfigureAwait(false);

        // Until none is left, because a copy of the template may still be in the making.
        while ((await ListDatabasesAsync().ConfigureAwait(false)).FindAll(databases.Contains) is [_, ..] remaining)
        {
            foreach (var database in remaining)
            {
                await DropAsync(database).ConfigureAwait(false);
            }
        }

        foreach (var database in (await ListDatabasesAsync().ConfigureAwait(false)).Where(database => database.Owner == access.Names.User))
        {
            _notes.Add($"the database '{database.Name}' and its owner were left alone, because nothing proves that the tests created it");
        }

        // A role that stays keeps its mark, so the next run tries again and reports it.
        await DropRolesAsync(await ListRolesOfEndedRunsAsync().ConfigureAwait(false)).ConfigureAwait(false);
        return _notes;
    }

    /// <summary>Removes what killed test hosts have left. The current run has created nothing yet.</summary>
    /// <returns>What was left alone, and why.</returns>
    public async Task<IReadOnlyList<string>> RemoveAbandonedAsync()
    {
        if (await QueryAsync($"SELECT pg_try_advisory_lock({Lock})::text").ConfigureAwait(false) is not ["true"])
        {
            // Another run is doing it.
            return [];
        }

        var roles = await ListRolesOfEndedRunsAsync().ConfigureAwait(false);
        foreach (var run in roles.Select(role => role.Run).Distinct())
        {
            await RemoveAbandonedDatabasesAsync(run).ConfigureAwait(false);
        }

        // A database that stays explains why its roles do, and they can go when the developer has dropped it.
        var hasLeftDatabases = _notes.Count > 0;
        foreach (var role in await DropRolesAsync(roles).ConfigureAwait(false))
        {
            if (!hasLeftDatabases)
            {
                await GiveUpAsync(role).ConfigureAwait(false);
            }
        }

        await ReportEarlierMarksAsync().ConfigureAwait(false);
        await ExecuteAsync($"SELECT pg_advisory_unlock({Lock})").ConfigureAwait(false);
        return _notes;
    }

    private async Task RemoveAbandonedDatabasesAsync(string run)
    {
        var databases = (await ListDatabasesAsync().ConfigureAwait(false)).FindAll(database => database.IsSignedBy(run));
        var template = databases.Find(database => database.Name == $"{run}_template");
        foreach (var database in databases.OrderBy(database => database == template))
        {
            try
            {
                if (await FindDoubtAsync(run, database, template).ConfigureAwait(false) is { } doubt)
                {
                    _notes.Add($"the database '{database.Name}' of a killed test run was left alone, because {doubt}");
                    continue;
                }

                await DropAsync(database).ConfigureAwait(false);
            }
            catch (PostgresException e)
            {
                _notes.Add($"the database '{database.Name}' of a killed test run could not be removed: {e.MessageText}");
            }
        }
    }

    /// <summary>Returns why a database of a killed run may have somebody's data by now; null when it has none.</summary>
    private async Task<string?> FindDoubtAsync(string run, ServerDatabase database, ServerDatabase? template)
    {
        var visitors = await QueryAsync(
            $"""
            SELECT usename::text FROM pg_stat_activity
            WHERE datid = {database.Id} AND backend_type = 'client backend' AND application_name <> '{PostgresAccess.ApplicationName}'
                AND usesysid NOT IN ({RoleMark.SelectRoles(run)})
            """).ConfigureAwait(false);
        if (visitors.Count > 0)
        {
            return $"'{visitors[0]}' is connected to it";
        }

        if (database.Name.StartsWith(run, StringComparison.Ordinal))
        {
            return null;
        }

        // The name that a spec chooses is often that of the development database, so an application may have written there since.
        if (template is not null)
        {
            await ExecuteAsync($"ALTER DATABASE {template.Name} ALLOW_CONNECTIONS true").ConfigureAwait(false);
            if (await DatabaseContents.AreEqualAsync(access, database.Name, template.Name, cancellationToken).ConfigureAwait(false))
            {
                return null;
            }
        }

        return "it has data that somebody else may have written; drop it, or rename it to keep it";
    }

    /// <returns>Those that stay.</returns>
    private async Task<List<MarkedRole>> DropRolesAsync(List<MarkedRole> roles)
    {
        var remaining = new List<MarkedRole>();
        foreach (var role in roles)
        {
            if (!await TryDropAsync(role).ConfigureAwait(false))
            {
                remaining.Add(role);
            }
        }

        // A role that has granted a membership can go only after those roles.
        return remaining.Count == roles.Count ? remaining : await DropRolesAsync(remaining).ConfigureAwait(false);
    }

    /// <returns>Whether the role is gone. It stays while another run needs it, or others have given it objects or members.</returns>
    private async Task<bool> TryDropAsync(MarkedRole role)
    {
        var isInUse = $"""
            EXISTS (SELECT FROM pg_stat_activity WHERE usesysid = {role.Id})
            OR EXISTS (SELECT FROM ({RoleMark.UseQuery}) used WHERE setrole = {role.Id})
            OR EXISTS (
                SELECT FROM pg_auth_members JOIN pg_roles granted ON granted.oid = roleid
                WHERE roleid = {role.Id} AND concat('{RoleMark.MemberSetting}', member, '=on') <> ALL (granted.rolconfig)
                    AND member NOT IN (SELECT oid FROM pg_roles WHERE rolsuper UNION SELECT oid FROM ({RoleMark.Query}) marked))
            """;

        // Pools may keep idle sessions of the tests' user, which nobody else needs.
        var isTestUser = role.Name == role.Run || role.Name == access.Names.User;
        var drop = $"""
            BEGIN
                SET LOCAL lock_timeout = '5s';
                {(isTestUser ? "" : $"{RoleMark.LockStatement}; IF {isInUse} THEN RAISE object_in_use; END IF;")}
                IF EXISTS (SELECT FROM pg_roles WHERE oid = {role.Id}) THEN
                    DROP ROLE {PostgresAccess.Quote(role.Name)};
                END IF;
            END
            """;
        try
        {
            await ExecuteAsync($"DO {SqlText.Literal(drop)}").ConfigureAwait(false);
            return true;
        }
        catch (PostgresException)
        {
            // It is in use, or another run is dropping it too.
            return false;
        }
    }

    /// <summary>Reports a role that cannot be dropped. One that others use becomes theirs, so that no later run changes it.</summary>
    private async Task GiveUpAsync(MarkedRole role)
    {
        if (role.Name == role.Run)
        {
            var owned = await QueryAsync($"SELECT datname::text FROM pg_database WHERE datdba = {role.Id}").ConfigureAwait(false);
            var databases = owned.Count > 0 ? $" and its databases ({string.Join(", ", owned)})" : " and its objects";
            _notes.Add($"the user '{role.Name}' of an earlier test run{databases} were left alone, because they may be in use; "
                + "drop them if you do not need them");
            return;
        }

        // A run with the same migrations may be the one that uses it.
        if ((await ListOtherRunsAsync().ConfigureAwait(false)).Count == 0)
        {
            await ExecuteAsync($"ALTER ROLE {PostgresAccess.Quote(role.Name)} RESET {RoleMark.Setting}").ConfigureAwait(false);
            _notes.Add($"the role '{role.Name}' of an earlier test run is in use by others, so it stays for good");
        }
    }

    /// <summary>Nothing tells the databases of a role that an earlier version has marked from those that others gave it.</summary>
    private async Task ReportEarlierMarksAsync()
    {
        var roles = await QueryAsync(
            $"""
            SELECT rolname::text FROM pg_roles, shobj_description(oid, 'pg_authid') mark
            WHERE starts_with(mark, '{SessionPrefix}') AND NOT EXISTS (SELECT FROM pg_stat_activity WHERE application_name = mark)
            ORDER BY 1
            """).ConfigureAwait(false);
        if (roles.Count > 0)
        {
            _notes.Add($"roles that an earlier version of this library has marked were left alone, with their databases: "
                + $"{string.Join(", ", roles)}; drop those that you do not need, and clear the comment of the others");
        }
    }

    /// <summary>Lists the marked roles, except those of other runs that are alive.</summary>
    private async Task<List<MarkedRole>> ListRolesOfEndedRunsAsync()
    {
        // The roles first: a run that begins meanwhile has its session before it has a role.
        var roles = await connection.QueryAsync(
            RoleMark.Query, row => new MarkedRole(row.GetFieldValue<uint>(0), row.GetString(1), row.GetString(2)), cancellationToken)
            .ConfigureAwait(false);
        var running = await ListOtherRunsAsync().ConfigureAwait(false);
        return roles.FindAll(role => !running.Contains(SessionPrefix + role.Run));
    }

    private Task<List<string>> ListOtherRunsAsync() => QueryAsync(
        $"""
        SELECT application_name FROM pg_stat_activity
        WHERE starts_with(application_name, '{SessionPrefix}') AND application_name <> '{SessionPrefix}{access.Names.Prefix}'
        """);

    private async Task DropAsync(ServerDatabase database)
    {
        // A database whose drop was interrupted is no template, and cannot be altered.
        var name = PostgresAccess.Quote(database.Name);
        if (await QueryAsync($"SELECT datistemplate::text FROM pg_database WHERE oid = {database.Id}").ConfigureAwait(false) is ["true"])
        {
            await ExecuteAsync($"ALTER DATABASE {name} IS_TEMPLATE false").ConfigureAwait(false);
        }

        await ExecuteAsync(LogicalSlots.BuildDropStatement(database.Name)).ConfigureAwait(false);
        await ExecuteAsync($"DROP DATABASE IF EXISTS {name} WITH (FORCE)").ConfigureAwait(false);
    }

    private Task<List<ServerDatabase>> ListDatabasesAsync() =>
        connection.QueryAsync(ServerDatabase.Query, ServerDatabase.Read, cancellationToken);

    private Task<List<string>> QueryAsync(string query) => connection.QueryAsync(query, row => row.GetString(0), cancellationToken);

    private Task ExecuteAsync(string statement) => connection.ExecuteAsync([statement], cancellationToken);

    private sealed record MarkedRole(uint Id, string Name, string Run);
}
