using Armadillo.Testing.Kits;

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
    /// Runs all SQL files of a directory, in the order of the tool that they were written for: Flyway, Prisma, dbmate, goose,
    /// golang-migrate, Diesel, or by number.
    /// </summary>
    /// <remarks>
    /// Down migrations are skipped: <c>U1__name.sql</c>, <c>1_name.down.sql</c>, <c>down.sql</c>, and the part of a file after a marker
    /// such as <c>-- migrate:down</c>. So is <c>1_name_down.sql</c>, if <c>1_name_up.sql</c> or <c>1_name.sql</c> is in the same directory.
    /// </remarks>
    /// <param name="path">The directory. A relative path starts at the directory of the test assembly.</param>
    /// <exception cref="DirectoryNotFoundException">The directory does not exist.</exception>
    /// <exception cref="SpecException">The directory has no migration.</exception>
    public static IReadOnlyList<SqlMigration> FromDirectory(string path) => [.. MigrationFiles.Find(path).Select(FromFile)];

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
}
