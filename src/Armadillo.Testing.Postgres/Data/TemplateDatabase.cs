using Armadillo.Testing.Postgres.Databases;
using Armadillo.Testing.Postgres.Migrations;
using Armadillo.Testing.Postgres.Programs;
using Armadillo.Testing.Postgres.Roles;
using Npgsql;

namespace Armadillo.Testing.Postgres.Data;

/// <summary>The database that holds the result of the migrations and is copied for each test.</summary>
internal static class TemplateDatabase
{
    /// <summary>Creates it in a new data directory, and caches the directory for later runs.</summary>
    public static async Task CreateAsync(MigrationPlan plan, DataDirectory data, Instance server, CancellationToken cancellationToken)
    {
        if (data.IsMigrated)
        {
            // Not awaited, because a failure has no consequences.
            _ = Task.Run(data.PrepareNextCopyAsync, CancellationToken.None);
            return;
        }

        // The cached data has neither the name of the main database nor the password that the spec asks for.
        var access = PostgresAccess.FromInstance(server);
        var applicationUser = access.Names.ApplicationUser;
        var names = PostgresNames.Create(database: null, access.Names.User) with { ApplicationUser = applicationUser };
        access = access with { Names = names, TestPassword = access.DerivedPassword };
        await MigrateWithRolesAsync(plan, access, server, cancellationToken).ConfigureAwait(false);
        if (plan.Migrations.Count > 0)
        {
            await NamedDatabases.ThrowIfTablesAreElsewhereAsync(access, cancellationToken).ConfigureAwait(false);
        }

        if (plan.HasOrdinaryOwner)
        {
            var template = await access.OpenForResetAsync(names.Template, cancellationToken).ConfigureAwait(false);
            await using var closesTemplate = template.ConfigureAwait(false);
            await OrdinaryOwner.TakeOverAsync(names, template, cancellationToken).ConfigureAwait(false);
        }

        // Beside an application user, the owner stays a superuser, and needs no memberships.
        var grantedRoles = applicationUser is null ? "rolname !~ '^pg_'" : "false";
        var grantRoles = RoleMemberships.BuildStatement(access, grantedRoles, plan.InheritsRoles, isExistingServer: false);
        await CompleteAsync(access, grantRoles, "file_copy", cancellationToken).ConfigureAwait(false);
        var isLocal = DataDirectory.IsOnThisMachine(server.Directories);
        if (!data.CanStore || (!isLocal && !await HasAlteredSystemAsync(access, cancellationToken).ConfigureAwait(false)))
        {
            return;
        }

        var stop = await server.StopAsync(cancellationToken).ConfigureAwait(false);
        if (stop.IsClean && isLocal && Tablespaces.FindOutside(server) is [])
        {
            await data.StoreAsync(server.Directories, access.SuperuserPassword, cancellationToken).ConfigureAwait(false);
        }

        await server.StartAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Fills the empty template. Its owner is a superuser meanwhile.</summary>
    public static async Task MigrateAsync(MigrationPlan plan, PostgresAccess access, Instance server, CancellationToken cancellationToken)
    {
        var names = access.Names;
        try
        {
            string[] statements = [.. plan.Extensions.Select(name => $"CREATE EXTENSION IF NOT EXISTS \"{name}\" CASCADE")];
            await access.ExecuteAsync(names.Template, cancellationToken, statements).ConfigureAwait(false);
        }
        catch (PostgresException e)
        {
            var hint = NamedDatabases.FindHint(e.MessageText);
            throw new MigrationException($"An extension could not be created: {e.MessageText}. {e.Hint ?? e.Detail}{hint}", e);
        }

        var ownership = new DumpOwnership(access, plan.InheritsRoles);
        foreach (var group in SessionSharing.Group(plan.Migrations, plan.Dumps))
        {
            var migration = group[0];

            // A new one for each, so that its data source knows the types of earlier migrations.
            var database = new PostgresDatabase(names.Template, names.User, access.TestPassword, access.Port, null, plan.CreateDataSource)
            {
                Address = access.Address,
                CommandTimeout = 0,
            };
            try
            {
                if (group.Count == 1)
                {
                    await (migration.Code is null
                        ? RunScriptAsync(migration, database)
                        : RunCodeAsync(migration, database, cancellationToken)).ConfigureAwait(false);
                }
                else if (await SharedSession.RunAsync(group, GetPrograms(), database, server, cancellationToken).ConfigureAwait(false)
                    is { } failure)
                {
                    migration = failure.Migration;
                    throw failure.Error;
                }
            }
            catch (MigrationException e)
            {
                var folders = Migration.CreateReport(plan.Migrations).DescribeFailure(migration.FolderMigration);
                throw new MigrationException(e.Message + RoleHints.ExplainMigration(e.Message, names) + folders, e.InnerException);
            }
            finally
            {
                await database.CloseConnectionsAsync().ConfigureAwait(false);
            }
        }

        await ownership.TransferAsync(cancellationToken).ConfigureAwait(false);

        ClientPrograms GetPrograms() => new(plan.GetInstallation(), server) { Port = access.Port };

        Task RunScriptAsync(Migration migration, PostgresDatabase database)
        {
            return plan.Dumps.Contains(migration) ? ownership.LoadAsync(RunAsync, cancellationToken) : RunAsync();

            Task RunAsync() => ScriptRun.RunAsync(migration, GetPrograms(), database, server, cancellationToken);
        }
    }

    /// <summary>Closes the migrated template, and creates its first copy.</summary>
    /// <param name="access">The server.</param>
    /// <param name="grantRoles">The statement from <see cref="RoleMemberships"/>.</param>
    /// <param name="strategy">How the template is copied.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public static async Task CompleteAsync(PostgresAccess access, string grantRoles, string strategy, CancellationToken cancellationToken)
    {
        var template = access.Names.Template;

        // With statistics, Npgsql reads the types of each copy faster.
        await access.ExecuteAsync(
            template, cancellationToken, "ANALYZE", $"ALTER ROLE {PostgresAccess.Quote(access.Names.User)} NOSUPERUSER", grantRoles)
            .ConfigureAwait(false);
        await access.AdministerAsync(cancellationToken, $"ALTER DATABASE {template} WITH ALLOW_CONNECTIONS false IS_TEMPLATE true")
            .ConfigureAwait(false);
        await ThrowIfInUseAsync(access, cancellationToken).ConfigureAwait(false);

        // Migrations may leave idle connections in a pool, with which the template could not be copied.
        var terminate = $"SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE datname = '{template}'";
        await access.AdministerAsync(cancellationToken, [terminate, .. access.BuildCloneStatements(1, strategy)]).ConfigureAwait(false);
    }

    private static Task MigrateWithRolesAsync(
        MigrationPlan plan, PostgresAccess access, Instance server, CancellationToken cancellationToken)
    {
        return access.Names.ApplicationUser is { } applicationUser
            ? new ApplicationRole(access, applicationUser).MigrateAsync(CreateAndMigrateAsync, plan.Migrations, server, cancellationToken)
            : CreateAndMigrateAsync();

        async Task CreateAndMigrateAsync()
        {
            // As in most containers for development, migrations may create roles and extensions. Tests may create databases, as
            // EnsureCreated() does.
            var user = PostgresAccess.Quote(access.Names.User);
            await access.AdministerAsync(
                cancellationToken,
                $"CREATE ROLE {user} LOGIN SUPERUSER CREATEDB PASSWORD '{access.TestPassword}'",
                $"CREATE DATABASE {access.Names.Template} OWNER {user}").ConfigureAwait(false);
            await MigrateAsync(plan, access, server, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <exception cref="MigrationException">Something that a migration has begun has not ended, so its result would be missing.</exception>
    private static async Task ThrowIfInUseAsync(PostgresAccess access, CancellationToken cancellationToken)
    {
        var dataSource = access.CreateSuperuserDataSource(access.Names.MaintenanceDatabase);
        await using (dataSource.ConfigureAwait(false))
        {
            using var command = dataSource.CreateCommand(
                $"SELECT string_agg(state || ': ' || query, '; ') FROM pg_stat_activity "
                + $"WHERE datname = '{access.Names.Template}' AND backend_type = 'client backend' AND state <> 'idle'");
            if (await command.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false) is string sessions)
            {
                throw new MigrationException("A migration has returned before its work was done or committed "
                    + $"({sessions.ReplaceLineEndings(" ")}). Await everything, and commit transactions.");
            }
        }
    }

    private static async Task RunCodeAsync(Migration migration, PostgresDatabase database, CancellationToken cancellationToken)
    {
        try
        {
            await migration.RunCodeAsync(database, cancellationToken).ConfigureAwait(false);
        }
        catch (PostgresException e)
        {
            var hint = NamedDatabases.FindHint(e.MessageText);
            throw new MigrationException($"Migration '{migration}' failed: {e.MessageText} (SQLSTATE {e.SqlState}){hint}", e);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            throw new MigrationException($"Migration '{migration}' failed: {e.Message}{NamedDatabases.FindHint(e.Message)}", e);
        }
    }

    /// <summary>The settings of a migration's <c>ALTER SYSTEM</c> take effect with the restart.</summary>
    private static async Task<bool> HasAlteredSystemAsync(PostgresAccess access, CancellationToken cancellationToken)
    {
        const string Query = "SELECT name FROM pg_file_settings WHERE sourcefile LIKE '%postgresql.auto.conf'";
        return await access.QueryAsync(access.Names.MaintenanceDatabase, Query, cancellationToken).ConfigureAwait(false) is [_, ..];
    }
}

/// <summary>What the template is filled with.</summary>
/// <param name="Extensions">Created first.</param>
/// <param name="Migrations">The migrations.</param>
/// <param name="Dumps">Those of them whose objects the tests' user may take over.</param>
/// <param name="CreateDataSource">Creates the data sources of migrations that are code.</param>
/// <param name="GetInstallation">Returns the programs that run SQL; null for those of the server's container.</param>
/// <param name="InheritsRoles">Whether the tests' user gets the privileges of the roles that they create.</param>
internal sealed record MigrationPlan(
    IReadOnlyList<string> Extensions,
    IReadOnlyList<Migration> Migrations,
    IReadOnlyList<Migration> Dumps,
    Func<string, NpgsqlDataSource> CreateDataSource,
    Func<PostgresInstallation?> GetInstallation,
    bool InheritsRoles)
{
    /// <inheritdoc cref="PostgresSpec.HasOrdinaryOwner"/>
    public bool HasOrdinaryOwner { get; init; }
}
