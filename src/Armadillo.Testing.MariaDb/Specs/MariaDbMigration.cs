using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Ownership;
using Armadillo.Testing.MariaDb.Scripts;
using Armadillo.Testing.MigrationFolders;

namespace Armadillo.Testing.MariaDb;

/// <summary>Runs a migration on MariaDB or MySQL.</summary>
internal sealed class MariaDbMigration(SqlMigration migration)
{
    private readonly string? _path = migration.FilePath is { } path ? Path.GetFullPath(path, AppContext.BaseDirectory) : null;

    /// <inheritdoc cref="SqlMigration.Name"/>
    public string Name => migration.Name;

    /// <summary>What runs of the file, if it comes from a folder.</summary>
    public FolderMigration? FolderMigration => migration.FolderMigration;

    public bool IsFile => _path is not null;

    /// <summary>Returns its script if that can run in a <see cref="SharedClient"/>.</summary>
    public MigrationScript? FindShareableScript()
    {
        try
        {
            return ReadScript() is var script && script.CanShareClient() ? script : null;
        }
        catch (Exception e) when (e is InvalidDataException or IOException)
        {
            // It fails when its turn comes.
            return null;
        }
    }

    public Task RunAsync(ServerContext server, CancellationToken cancellationToken)
    {
        if (server.IsExisting)
        {
            return new MainDatabase(server).MigrateAsync(MigrateAsync, cancellationToken);
        }

        return MigrateAsync();

        async Task<bool> MigrateAsync()
        {
            if (migration.Code is not null)
            {
                var connectionString = Login.AllowUserVariables(server.Instance.Access["connectionString"]);
                await migration.Code(connectionString, cancellationToken).ConfigureAwait(false);
                return false;
            }

            var script = ReadScript();
            await script.RunAsync(server, cancellationToken).ConfigureAwait(false);
            return server.IsExisting && script.CreatesDatabaseAgain();
        }
    }

    /// <summary>Returns the existing files that it reads.</summary>
    public IEnumerable<string> FindInputFiles()
    {
        string[] own = File.Exists(_path) ? [_path] : [];
        return migration.Sql is null && own.Length == 0 ? [] : own.Concat(ReadScript().FindIncludes().Select(file => file.Path));
    }

    /// <summary>Returns the databases that it switches to.</summary>
    public IEnumerable<string> FindUsedDatabases() => migration.Code is null ? ReadScript().FindUsedDatabases() : [];

    private MigrationScript ReadScript()
    {
        if (FolderMigration is not null)
        {
            return MigrationScript.FromFolder(FolderMigration);
        }

        return migration.Sql is null ? MigrationScript.FromFile(_path!) : MigrationScript.FromText(migration.Sql);
    }
}
