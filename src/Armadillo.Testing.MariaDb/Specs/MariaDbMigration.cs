using System.ComponentModel;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Ownership;
using Armadillo.Testing.MariaDb.Scripts;
using Armadillo.Testing.MigrationFolders;

namespace Armadillo.Testing.MariaDb;

/// <summary>A step that creates tables and data. Migrations run once; each test then gets a copy of the result.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record MariaDbMigration
{
    private readonly string? _path;
    private readonly string? _sql;
    private readonly Func<string, CancellationToken, Task>? _code;

    private MariaDbMigration(string name, string? path = null, string? sql = null, Func<string, CancellationToken, Task>? code = null) => (Name, _path, _sql, _code) = (name, path, sql, code);

    /// <summary>The name that messages use.</summary>
    public string Name { get; }

    /// <summary>What runs of the file, if it comes from a folder.</summary>
    internal FolderMigration? FolderMigration { get; private init; }

    /// <summary>Runs SQL statements with the <c>mariadb</c> client, so <c>DELIMITER</c> works.</summary>
    public static MariaDbMigration FromSql(string sql) => new("SQL", sql: sql);

    /// <summary>Runs an SQL file with the <c>mariadb</c> client, in the directory of the file.</summary>
    /// <param name="path">The file. A relative path starts at the directory of the test assembly.</param>
    public static MariaDbMigration FromFile(string path) => new(path, path: Path.GetFullPath(path, AppContext.BaseDirectory));

    /// <inheritdoc cref="SqlMigration.FromDirectory"/>
    public static IReadOnlyList<MariaDbMigration> FromDirectory(string path) => [.. SqlMigration.FromDirectory(path)];

    /// <summary>Runs code, for example the migrations of Entity Framework Core.</summary>
    /// <param name="name">The name that messages use.</param>
    /// <param name="migrateAsync">The code, which receives the connection string of the database.</param>
    public static MariaDbMigration FromCode(string name, Func<string, CancellationToken, Task> migrateAsync) => new(name, code: migrateAsync);

    /// <summary>Converts a migration that is written for any SQL kit.</summary>
    public static implicit operator MariaDbMigration(SqlMigration migration)
    {
        ArgumentNullException.ThrowIfNull(migration);
        return migration.Code is { } code ? FromCode(migration.Name, code)
            : migration.FilePath is { } path ? FromFile(path) with { FolderMigration = migration.FolderMigration }
            : FromSql(migration.Sql!);
    }

    internal Task RunAsync(ServerContext server, CancellationToken cancellationToken)
    {
        if (server.IsExisting)
        {
            return new MainDatabase(server).MigrateAsync(MigrateAsync, cancellationToken);
        }

        return MigrateAsync();

        async Task<bool> MigrateAsync()
        {
            if (_code is not null)
            {
                await _code(server.Instance.Access["connectionString"], cancellationToken).ConfigureAwait(false);
                return false;
            }

            var script = ReadScript();
            await script.RunAsync(server, cancellationToken).ConfigureAwait(false);
            return server.IsExisting && script.CreatesDatabaseAgain();
        }
    }

    /// <summary>Returns the existing files that it reads.</summary>
    internal IEnumerable<string> FindInputFiles()
    {
        string[] own = File.Exists(_path) ? [_path] : [];
        return _sql is null && own.Length == 0 ? [] : own.Concat(ReadScript().FindIncludes().Select(file => file.Path));
    }

    /// <summary>Returns the databases that it switches to.</summary>
    internal IEnumerable<string> FindUsedDatabases() => _code is null ? ReadScript().FindUsedDatabases() : [];

    private MigrationScript ReadScript()
    {
        if (FolderMigration is not null)
        {
            return MigrationScript.FromFolder(FolderMigration);
        }

        return _sql is null ? MigrationScript.FromFile(_path!) : MigrationScript.FromText(_sql);
    }
}
