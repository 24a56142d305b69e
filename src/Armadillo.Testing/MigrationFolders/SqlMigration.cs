using System.ComponentModel;
using Armadillo.Testing.MigrationFolders;

namespace Armadillo.Testing;

/// <summary>
/// A step that creates tables and data, for any SQL kit. Migrations run once; each test then gets a copy of the result.
/// </summary>
/// <example>
/// <code>
/// public sealed class Shop() : PostgresFixture(SqlMigration.FromDirectory("migrations"));
///
/// public sealed class Blog() : MariaDbFixture(SqlMigration.FromDirectory("migrations"));
/// </code>
/// </example>
public sealed class SqlMigration
{
    private SqlMigration(string name) => Name = name;

    /// <summary>The name that messages use.</summary>
    public string Name { get; }

    /// <summary>The statements, or <see langword="null"/> for a file or code.</summary>
    public string? Sql { get; private init; }

    /// <summary>The file as it was given, or <see langword="null"/> for statements or code.</summary>
    public string? FilePath { get; private init; }

    /// <summary>The code, which receives the database's connection string. It is <see langword="null"/> for statements or a file.</summary>
    public Func<string, CancellationToken, Task>? Code { get; private init; }

    /// <summary>For kits: what runs of the file, if it comes from a folder. Otherwise it is <see langword="null"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public FolderMigration? FolderMigration { get; private init; }

    /// <summary>Runs SQL statements.</summary>
    public static SqlMigration FromSql(string sql)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(sql);
        return new("SQL") { Sql = sql };
    }

    /// <summary>Runs an SQL file with the server's command-line client, in the directory of the file.</summary>
    /// <param name="path">The file. A relative path starts at the directory of the test assembly.</param>
    public static SqlMigration FromFile(string path)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        return new(path) { FilePath = path };
    }

    /// <summary>
    /// Runs the migrations of a directory as the tool that they were written for does: the same files and sections, in the same order and
    /// transactions. The tool is recognized from the files; <see cref="MigrationTool"/> lists the known ones.
    /// </summary>
    /// <remarks>
    /// A folder that tools would read in different ways is refused, such as one with a <c>seed.sql</c> beside Flyway's migrations. The
    /// message then has the call of <see cref="FromTool"/> that decides.
    /// </remarks>
    /// <param name="path">The directory. A relative path starts at the directory of the test assembly.</param>
    /// <exception cref="DirectoryNotFoundException">The directory does not exist.</exception>
    /// <exception cref="SpecException">The directory has no migration, has one that cannot run, or is ambiguous.</exception>
    public static IReadOnlyList<SqlMigration> FromDirectory(string path) =>
        FolderReader.Read(path, tool: null, placeholders: null).ConvertAll(FromFolder);

    /// <summary>Runs the migrations of a directory by the rules of the given tool, and skips the files that the tool ignores.</summary>
    /// <param name="tool">The tool. It need not be installed.</param>
    /// <param name="path">The directory. A relative path starts at the directory of the test assembly.</param>
    /// <param name="placeholders">Values for the tool's placeholders, by name. As in the tool, they are inserted without quoting.</param>
    /// <exception cref="DirectoryNotFoundException">The directory does not exist.</exception>
    /// <exception cref="SpecException">The directory has no migration, has one that cannot run, or breaks a rule of the tool.</exception>
    public static IReadOnlyList<SqlMigration> FromTool(
        MigrationTool tool, string path, IReadOnlyDictionary<string, string>? placeholders = null) =>
        FolderReader.Read(path, tool, placeholders).ConvertAll(FromFolder);

    /// <summary>Runs code, for example the migrations of Entity Framework Core.</summary>
    /// <param name="name">The name that messages use.</param>
    /// <param name="migrateAsync">The code, which receives the connection string of the database.</param>
    public static SqlMigration FromCode(string name, Func<string, CancellationToken, Task> migrateAsync)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(migrateAsync);
        return new(name) { Code = migrateAsync };
    }

    /// <inheritdoc/>
    public override string ToString() => Name;

    private static SqlMigration FromFolder(FolderMigration migration) =>
        new(migration.FilePath) { FilePath = migration.FilePath, FolderMigration = migration };
}
