using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Databases;

namespace Armadillo.Testing.Postgres.Roles;

/// <summary>Provides the role of <c>ApplicationUser</c> on a server that the library has started.</summary>
/// <remarks>
/// Only a run shows whether the migrations create the role. Creating it in advance would fail their CREATE ROLE, or make them skip it with
/// its attributes. Creating it afterwards would fail their GRANT, or make them skip it. So they run without the role first.
/// </remarks>
internal sealed class ApplicationRole(PostgresAccess access, string name)
{
    /// <summary>Runs the migrations. If they have not created the role, SQL is repeated with it.</summary>
    /// <param name="migrateAsync">Creates the owner and the template, and runs the migrations.</param>
    /// <param name="migrations">The migrations.</param>
    /// <param name="server">The server.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <exception cref="MigrationException">They have failed, or code would have to run twice.</exception>
    public async Task MigrateAsync(
        Func<Task> migrateAsync, IReadOnlyList<Migration> migrations, Instance server, CancellationToken cancellationToken)
    {
        var hasCode = migrations.Any(migration => migration.Code is not null);
        MigrationException? firstFailure = null;
        try
        {
            await migrateAsync().ConfigureAwait(false);
        }
        catch (MigrationException e) when (!hasCode || e.Message.Contains($"\"{name}\"", StringComparison.Ordinal))
        {
            firstFailure = e;
            if (await ExistsAsync(cancellationToken).ConfigureAwait(false))
            {
                throw;
            }
        }

        if (await ExistsAsync(cancellationToken).ConfigureAwait(false))
        {
            return;
        }

        if (hasCode)
        {
            // Code may keep state in the process, such as a counter, so a second run would have another result.
            var problem = $"No migration has created the role {name} of {nameof(PostgresSpec.ApplicationUser)}. "
                + $"Begin the Migrations with SqlMigration.FromSql({QuoteCreation()}).";
            throw new MigrationException(firstFailure is null ? problem : $"{problem}\n{firstFailure.Message}", firstFailure);
        }

        server.AddNote(new Note($"no migration has created the role {name}, so they run again with it"));
        await UndoMigrationsAsync(cancellationToken).ConfigureAwait(false);
        await access.AdministerAsync(cancellationToken, $"CREATE ROLE {PostgresAccess.Quote(name)} LOGIN").ConfigureAwait(false);
        try
        {
            await migrateAsync().ConfigureAwait(false);
        }
        catch (MigrationException e) when (firstFailure is not null && RoleHints.SaysThatRoleExists(e.Message, name))
        {
            // They do create the role, and the first failure has prevented that or rolled it back.
            throw firstFailure;
        }
    }

    private string QuoteCreation()
    {
        var isPlain = name.All(character => char.IsAsciiLetterLower(character) || char.IsAsciiDigit(character) || character == '_');
        return $"\"CREATE ROLE {(isPlain ? name : PostgresAccess.Quote(name).Replace("\"", "\\\"", StringComparison.Ordinal))}\"";
    }

    private async Task<bool> ExistsAsync(CancellationToken cancellationToken) =>
        await QueryAsync($"SELECT rolname::text FROM pg_roles WHERE rolname = {SqlText.Literal(name)}", cancellationToken)
            .ConfigureAwait(false) is not [];

    /// <summary>Removes the owner and all that is newer. The server has had no other clients yet.</summary>
    private async Task UndoMigrationsAsync(CancellationToken cancellationToken)
    {
        var isNew = $"oid >= (SELECT oid FROM pg_roles WHERE rolname = {SqlText.Literal(access.Names.User)})";
        foreach (var database in await QueryAsync($"SELECT quote_ident(datname) FROM pg_database WHERE {isNew}", cancellationToken)
            .ConfigureAwait(false))
        {
            await access.AdministerAsync(
                cancellationToken, $"ALTER DATABASE {database} IS_TEMPLATE false", $"DROP DATABASE {database} WITH (FORCE)")
                .ConfigureAwait(false);
        }

        var roles = string.Join(
            ", ", await QueryAsync($"SELECT quote_ident(rolname) FROM pg_roles WHERE {isNew}", cancellationToken).ConfigureAwait(false));
        foreach (var database in await QueryAsync("SELECT datname::text FROM pg_database WHERE datallowconn", cancellationToken)
            .ConfigureAwait(false))
        {
            await access.ExecuteAsync(database, cancellationToken, $"DROP OWNED BY {roles} CASCADE").ConfigureAwait(false);
        }

        var others = await QueryAsync(
            $"""
            SELECT format('DROP TABLESPACE %I', spcname) FROM pg_tablespace WHERE {isNew}
            UNION ALL SELECT format('SELECT pg_drop_replication_slot(%L)', slot_name) FROM pg_replication_slots
            """,
            cancellationToken).ConfigureAwait(false);
        await access.AdministerAsync(cancellationToken, [.. others, $"DROP ROLE {roles}"]).ConfigureAwait(false);
    }

    private Task<List<string>> QueryAsync(string query, CancellationToken cancellationToken) =>
        access.QueryAsync(access.Names.MaintenanceDatabase, query, cancellationToken);
}
