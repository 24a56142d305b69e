using Armadillo.Testing.MigrationFolders;
using Armadillo.Testing.MigrationFolders.Reading;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.Kits;

/// <summary>
/// Finds the migrations of a directory as plain files. To also get the transactions and placeholders of their tool, a kit runs
/// <see cref="SqlMigration.FolderMigration"/> instead.
/// </summary>
public static class MigrationFiles
{
    /// <summary>Returns the full paths of the files that <see cref="SqlMigration.FromDirectory"/> runs, in its order.</summary>
    /// <param name="path">The directory. A relative path starts at the directory of the test assembly.</param>
    /// <exception cref="DirectoryNotFoundException">It does not exist.</exception>
    /// <exception cref="SpecException">It has no migration, or has one that cannot run.</exception>
    public static IReadOnlyList<string> Find(string path) =>
        FolderReader.Read(path, tool: null, placeholders: null).ConvertAll(migration => migration.FilePath);

    /// <summary>Returns the SQL without its down sections. Their lines stay, as empty ones, so that errors name the right line.</summary>
    /// <param name="sql">The text. To keep the bytes of a file in an unknown encoding, decode and encode them as Latin-1.</param>
    /// <param name="dialect">The dialect of the server, which tells strings from markers.</param>
    /// <exception cref="InvalidDataException">A line may be a marker or a comment. The message begins with the line number.</exception>
    public static string RemoveDownPart(string sql, SqlDialect dialect)
    {
        ArgumentNullException.ThrowIfNull(sql);
        ArgumentNullException.ThrowIfNull(dialect);
        return QuotedMarkers.Restore(DownSections.RemoveAny(QuotedMarkers.Hide(sql, dialect.Quoting)), sql);
    }
}
