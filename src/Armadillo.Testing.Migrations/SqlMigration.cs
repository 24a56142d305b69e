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
    /// <para>
    /// A folder identifies its tool beyond doubt if it has marker comments such as <c>-- +goose Up</c>, Prisma's
    /// <c>migration_lock.toml</c>, Postgrator's file names, the name <c>docker-entrypoint-initdb.d</c>, or Flyway's callbacks,
    /// configuration file, or baseline, undo or Java migrations. Documentation, hidden files, down migrations and project files such as
    /// <c>embed.go</c> or <c>knexfile.js</c> raise no doubt. Nor do the files that the tool ignores in a subfolder with a name such as
    /// <c>archive</c>, <c>seeds</c> or <c>test</c>.
    /// </para>
    /// <para>
    /// If the migrations of a spec list both a folder and one of its subfolders, each file of the subfolder runs only once, at the
    /// subfolder's position in that list.
    /// </para>
    /// <para>
    /// If the rest of a line that begins with <c>-- Down migration</c> and its place in the file do not show whether it begins a down
    /// section, the start fails, also for <c>FromFile</c>. Mark the sections with <c>-- Up Migration</c> and <c>-- Down Migration</c> and
    /// no further words, begin the comment with other words, or name the tool. A placeholder in a comment needs no value.
    /// </para>
    /// <para>
    /// Consecutive files share one client where that makes no difference. On PostgreSQL, each file starts its own <c>psql</c>, which is
    /// much slower, after a migration from code, a file with includes, or a function that defines a custom setting.
    /// </para>
    /// <para>
    /// On PostgreSQL, a file for DbUp or a plain numbered one is wrapped in a transaction only if it needs one. A <c>SET LOCAL</c> does not
    /// count if it sets a timeout, <c>work_mem</c>, <c>maintenance_work_mem</c>, <c>client_min_messages</c> or <c>synchronous_commit</c>.
    /// The same rule applies to a file with the comment <c>-- evolve-tx-off</c>, unless you name the tool.
    /// </para>
    /// <para>
    /// If PostgreSQL rejects a file because of the added transaction, the start fails with the line that runs the file without one.
    /// </para>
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
