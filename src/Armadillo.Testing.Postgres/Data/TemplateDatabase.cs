using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.Postgres.Migrations;
using Armadillo.Testing.Postgres.Programs;
using Npgsql;

namespace Armadillo.Testing.Postgres.Data;

/// <summary>The database that holds the result of the migrations and is copied for each test.</summary>
internal static partial class TemplateDatabase
{
    /// <summary>Lets tests use <c>SET ROLE</c> with the roles that the migrations created. Members of the test user's role cannot be granted to it.</summary>
    private const string GrantRoles = $"""
        DO $$
        DECLARE role name;
        BEGIN
            FOR role IN SELECT rolname FROM pg_roles WHERE rolname !~ '^pg_' AND NOT rolsuper AND NOT pg_has_role(oid, '{PostgresAccess.TestUser}', 'MEMBER') LOOP
                EXECUTE format('GRANT %I TO {PostgresAccess.TestUser}', role);
            END LOOP;
        END $$
        """;

    /// <summary>Creates it in a new data directory, and caches the directory for later runs.</summary>
    public static async Task CreateAsync(
        IReadOnlyList<string> extensions, IReadOnlyList<Migration> migrations, Func<string, NpgsqlDataSource> createDataSource, ClientPrograms programs, DataDirectory data, Instance server, CancellationToken cancellationToken)
    {
        if (data.IsMigrated)
        {
            // Not awaited, because a failure has no consequences.
            _ = Task.Run(data.PrepareNextCopyAsync, CancellationToken.None);
            return;
        }

        var access = PostgresAccess.FromInstance(server);
        await access.ExecuteAsync("postgres", cancellationToken,

            // As in most containers for development, migrations may create roles and extensions. Tests may create databases, as EnsureCreated() does.
            $"CREATE ROLE {PostgresAccess.TestUser} LOGIN SUPERUSER CREATEDB PASSWORD '{access.TestPassword}'",
            $"CREATE DATABASE {PostgresAccess.Template} OWNER {PostgresAccess.TestUser}").ConfigureAwait(false);
        try
        {
            await access.ExecuteAsync(PostgresAccess.Template, cancellationToken, [.. extensions.Select(name => $"CREATE EXTENSION IF NOT EXISTS \"{name}\" CASCADE")]).ConfigureAwait(false);
        }
        catch (PostgresException e)
        {
            throw new MigrationException($"An extension could not be created: {e.MessageText}. {e.Hint ?? e.Detail}", e);
        }

        foreach (var migration in migrations)
        {
            // A new one for each, so that its data source knows the types of earlier migrations.
            var database = new PostgresDatabase(PostgresAccess.Template, PostgresAccess.TestUser, access.TestPassword, access.Port, pooledPort: null, createDataSource) { CommandTimeout = 0 };
            await (migration.Code is null
                ? RunAsync(migration, programs, database, server, cancellationToken)
                : RunCodeAsync(migration, database, cancellationToken)).ConfigureAwait(false);
            await database.CloseConnectionsAsync().ConfigureAwait(false);
        }

        // With statistics, Npgsql reads the types of each copy faster.
        await access.ExecuteAsync(PostgresAccess.Template, cancellationToken, "ANALYZE", $"ALTER ROLE {PostgresAccess.TestUser} NOSUPERUSER", GrantRoles).ConfigureAwait(false);
        await access.ExecuteAsync("postgres", cancellationToken, $"ALTER DATABASE {PostgresAccess.Template} WITH ALLOW_CONNECTIONS false IS_TEMPLATE true").ConfigureAwait(false);
        await ThrowIfInUseAsync(access, cancellationToken).ConfigureAwait(false);

        // Migrations may leave idle connections in a pool, with which the template could not be copied.
        await access.ExecuteAsync("postgres", cancellationToken,
            $"SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE datname = '{PostgresAccess.Template}'",
            PostgresAccess.BuildCloneStatement(1, "file_copy"),
            PostgresAccess.BuildCopyPrivilegesStatement(PostgresAccess.GetTestDatabaseName(1)),
            PostgresAccess.BuildCopySettingsStatement(PostgresAccess.Template, PostgresAccess.GetTestDatabaseName(1))).ConfigureAwait(false);
        if (!data.CanStore)
        {
            return;
        }

        var stop = await server.StopAsync(cancellationToken).ConfigureAwait(false);
        if (stop.IsClean)
        {
            await data.StoreAsync(server.Directories, access.SuperuserPassword, cancellationToken).ConfigureAwait(false);
        }

        await server.StartAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <exception cref="MigrationException">Something that a migration has begun has not ended, so its result would be missing.</exception>
    private static async Task ThrowIfInUseAsync(PostgresAccess access, CancellationToken cancellationToken)
    {
        var dataSource = access.CreateSuperuserDataSource("postgres");
        await using (dataSource.ConfigureAwait(false))
        {
            using var command = dataSource.CreateCommand(
                $"SELECT string_agg(state || ': ' || query, '; ') FROM pg_stat_activity WHERE datname = '{PostgresAccess.Template}' AND backend_type = 'client backend' AND state <> 'idle'");
            if (await command.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false) is string sessions)
            {
                throw new MigrationException($"A migration has returned before its work was done or committed ({sessions}). Await everything, and commit transactions.");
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
            throw new MigrationException($"Migration '{migration}' failed: {e.MessageText} (SQLSTATE {e.SqlState})", e);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            throw new MigrationException($"Migration '{migration}' failed: {e.Message}", e);
        }
    }

    /// <summary>Uses psql, because SQL files such as dumps may contain its own commands.</summary>
    private static async Task RunAsync(Migration migration, ClientPrograms programs, PostgresDatabase database, Instance server, CancellationToken cancellationToken)
    {
        var original = migration.FilePath is null
            ? Encoding.UTF8.GetBytes(migration.Content + "\n")
            : await File.ReadAllBytesAsync(migration.FilePath, cancellationToken).ConfigureAwait(false);
        var upPart = SqlScript.FindUpPart(original);
        var isTemporary = migration.FilePath is null || upPart is not null;
        var file = isTemporary ? Path.Combine(server.Directories.Temporary, "migration.sql") : migration.FilePath!;
        if (isTemporary)
        {
            await File.WriteAllBytesAsync(file, upPart ?? original, cancellationToken).ConfigureAwait(false);
        }

        var (exitCode, output) = await programs.RunAsync(
            "psql", static (path, target) => ["-X", "-q", "-v", "ON_ERROR_STOP=1", "-f", path, "-d", target], database, file, writesFile: false, cancellationToken,

            // Scripts name files beside them, as in a container.
            workingDirectory: Path.GetDirectoryName(migration.FilePath) ?? AppContext.BaseDirectory).ConfigureAwait(false);
        if (exitCode != 0)
        {
            // Skips the notices before the error.
            var lines = output.Split('\n');
            var errorLineIndex = Array.FindIndex(lines, line => line.Contains("ERROR: ", StringComparison.Ordinal) || line.Contains("FATAL: ", StringComparison.Ordinal));
            var cause = string.Join('\n', lines.Skip(Math.Max(0, errorLineIndex))).Replace(isTemporary ? $"psql:{file}:" : "\0", "line ", StringComparison.Ordinal).Replace("psql:", "", StringComparison.Ordinal);
            var hint = OwnerError().IsMatch(cause) ? " If this file is a dump, write it with: pg_dump --no-owner --no-privileges --no-comments" : "";
            throw new MigrationException($"Migration '{migration}' failed: {cause}{hint}");
        }
    }

    [GeneratedRegex("role \"[^\"]+\" does not exist|must be (member of|able to SET ROLE|owner of extension)")]
    private static partial Regex OwnerError();
}
