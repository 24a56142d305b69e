using System.ComponentModel;
using Armadillo.Testing.Kits;
using Armadillo.Testing.MigrationFolders.Reading;
using Armadillo.Testing.MigrationFolders.Scripts;
using Armadillo.Testing.MigrationFolders.Tools;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.MigrationFolders;

/// <summary>A file of a migration folder, with the rules of its tool. A kit runs what <see cref="Read"/> returns.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class FolderMigration
{
    private readonly string _path;
    private readonly ScriptSettings _settings;

    internal FolderMigration(string path, string relativePath, ScriptSettings settings, FolderSummary folder)
    {
        _path = path;
        _settings = settings;
        RelativePath = relativePath;
        Folder = folder;
    }

    /// <summary>The full path of the file.</summary>
    public string FilePath => _path;

    [field: FingerprintIgnore]
    internal string RelativePath { get; }

    [field: FingerprintIgnore]
    internal FolderSummary Folder { get; }

    /// <summary>Returns a spec's migrations without each file that a folder has found, but that its own subfolder supplies too.</summary>
    /// <param name="migrations">All migrations. Unless one is removed, this list itself is returned.</param>
    /// <param name="getFile">Returns the file of a migration; <see langword="null"/> if it comes from no folder.</param>
    public static IReadOnlyList<T> RemoveOverlap<T>(IReadOnlyList<T> migrations, Func<T, FolderMigration?> getFile)
    {
        ArgumentNullException.ThrowIfNull(migrations);
        ArgumentNullException.ThrowIfNull(getFile);
        var readings = migrations.Select(getFile).OfType<FolderMigration>().ToLookup(file => file.FilePath);
        var kept = migrations.Where(migration => getFile(migration) is not { } file || !IsSuppliedBySubfolder(file)).ToList();
        return kept.Count == migrations.Count ? migrations : kept;

        bool IsSuppliedBySubfolder(FolderMigration file) =>
            readings[file.FilePath].Any(other => other.RelativePath.Length < file.RelativePath.Length);
    }

    /// <summary>Reads the file, and returns what its tool runs of it: without down sections, and with the values of placeholders.</summary>
    /// <exception cref="InvalidDataException">The file cannot run. The message begins with the line, as in "line 3: ".</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public IReadOnlyList<ScriptPart> Read() => ApplyRules(FolderScript.ReadWhole(_path), dialect: null);

    /// <summary>Does what <see cref="Read"/> does, but leaves the rows of a large file on disk.</summary>
    /// <param name="dialect">The dialect of the server.</param>
    /// <returns>The parts, and the file that writes them with their rows.</returns>
    /// <inheritdoc cref="Read" path="/exception"/>
    public (ScriptFile File, IReadOnlyList<ScriptPart> Parts) ReadAbridged(SqlDialect dialect)
    {
        ArgumentNullException.ThrowIfNull(dialect);
        var file = FolderScript.Read(_path, dialect, _settings.Tool);
        return (file, ApplyRules(file.Text, dialect));
    }

    /// <summary>Returns a sentence with the C# that runs the file without a transaction, for a file that has failed in one.</summary>
    public string DescribeRunWithoutTransaction() => OtherReadings.FindSameOrder(Folder, MigrationTool.ImageEntryPoint) is { } line
        ? $"If its tool begins no transactions, write {line}."
        : $"If its tool runs it without a transaction, append {FolderCall.AsPlainFile(RelativePath)} to the call that reads the folder.";

    private List<ScriptPart> ApplyRules(string original, SqlDialect? dialect)
    {
        var text = QuotedMarkers.Hide(original, dialect?.Quoting);
        var rules = KnownTools.Get(_settings.Tool);

        // A folder may borrow the names of one tool and the markers of another.
        var mayBorrowMarkers = !rules.HasSections && !_settings.IsToolNamed;
        if (mayBorrowMarkers || rules.Tool == MigrationTool.Numbered)
        {
            text = DownSections.RemoveAny(text, DescribeRunWithoutSections);
        }

        var parts = rules.Read(new ScriptSource(text, _settings, Folder.Call));
        return [.. parts.Select(part => part with { Text = QuotedMarkers.Restore(part.Text, original) })];
    }

    private string DescribeRunWithoutSections()
    {
        var tool = _settings.Tool == MigrationTool.Numbered ? MigrationTool.ImageEntryPoint : _settings.Tool;
        var line = OtherReadings.FindSameOrder(Folder, tool, MigrationTool.DbUpWithSubfolders);
        return line is null ? "" : $" To run the whole file, write {line}.";
    }
}
