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
    /// <summary>
    /// EF Core remembers its HiLo blocks by the name of the database. With the first name, a seed would take IDs that the new sequence has
    /// not handed out.
    /// </summary>
    private const string SecondRunSuffix = "_again";

    /// <summary>Runs the migrations, and repeats them with the role if they have not created it.</summary>
    /// <param name="migrateAsync">Creates the owner and the template, and runs the migrations.</param>
    /// <param name="migrations">The migrations.</param>
    /// <param name="server">The server.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>The name of the migrated database.</returns>
    public async Task<string> MigrateAsync(
        Func<PostgresAccess, Task> migrateAsync, IReadOnlyList<Migration> migrations, Instance server, CancellationToken cancellationToken)
    {
        MigrationException? firstFailure = null;
        try
        {
            await migrateAsync(access).ConfigureAwait(false);
        }
        catch (MigrationException e)
        {
            firstFailure = e;
            if (await ExistsAsync(cancellationToken).ConfigureAwait(false))
            {
                throw;
            }
        }

        if (await ExistsAsync(cancellationToken).ConfigureAwait(false))
        {
            return access.Names.Template;
        }

        var hasCode = migrations.Any(migration => migration.Code is not null);
        var template = hasCode && !await IsTemplateNamedInSettingsAsync(cancellationToken).ConfigureAwait(false)
            ? access.Names.Template + SecondRunSuffix
            : access.Names.Template;
        server.AddNote(new Note($"no migration has created the role {name}, so they run again with it"));
        await UndoMigrationsAsync(cancellationToken).ConfigureAwait(false);
        await access.AdministerAsync(cancellationToken, $"CREATE ROLE {PostgresAccess.Quote(name)} LOGIN").ConfigureAwait(false);
        try
        {
            await RepeatAsync("second run").ConfigureAwait(false);
        }
        catch (MigrationException e) when (template != access.Names.Template && NamesFirstTemplate(e))
        {
            // The code has kept the address of the first run.
            template = access.Names.Template;
            await UndoMigrationsAsync(cancellationToken).ConfigureAwait(false);
            await RepeatAsync("third run").ConfigureAwait(false);
        }
        catch (MigrationException e) when (firstFailure is not null && RoleHints.SaysThatRoleExists(e.Message, name))
        {
            // They do create the role, and the first failure has prevented that or rolled it back.
            throw firstFailure;
        }

        if (hasCode)
        {
            server.WarnOnce($"no migration creates the role {name}, so all have run again. Code that keeps state in the process may then "
                + $"seed other values than in one run. Begin the Migrations with SqlMigration.FromSql({QuoteCreation()}).");
        }

        return template;

        // With the first connection string, code migrations would get closed connections and the type OIDs of the dropped template.
        Task RepeatAsync(string run) => migrateAsync(
            access with { Address = access.Address.WithApplicationName(run), Names = access.Names with { Template = template } });
    }

    private bool NamesFirstTemplate(Exception? failure) => failure is not null
        && (failure.Message.Contains($"\"{access.Names.Template}\"", StringComparison.Ordinal)
            || NamesFirstTemplate(failure.InnerException));

    private string QuoteCreation()
    {
        var isPlain = name.All(character => char.IsAsciiLetterLower(character) || char.IsAsciiDigit(character) || character == '_');
        return $"\"CREATE ROLE {(isPlain ? name : PostgresAccess.Quote(name).Replace("\"", "\\\"", StringComparison.Ordinal))}\"";
    }

    /// <summary>An extension such as pg_cron can be created only in the database that a setting names.</summary>
    private async Task<bool> IsTemplateNamedInSettingsAsync(CancellationToken cancellationToken) =>
        await QueryAsync($"SELECT name FROM pg_settings WHERE strpos(setting, '{access.Names.Template}') > 0", cancellationToken)
            .ConfigureAwait(false) is not [];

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

        // A migration may have composed a connection string of its own.
        NpgsqlVersions.ClearPoolsOf([access.Port]);
    }

    private Task<List<string>> QueryAsync(string query, CancellationToken cancellationToken) =>
        access.QueryAsync(access.Names.MaintenanceDatabase, query, cancellationToken);
}
