namespace Armadillo.Testing.MigrationFolders.Reading;

/// <summary>A file at any depth of a migration folder.</summary>
/// <param name="fullPath">Its full path.</param>
/// <param name="relativePath">Its path in the folder, with forward slashes.</param>
internal sealed class FolderFile(string fullPath, string relativePath)
{
    public string FullPath => fullPath;

    public string RelativePath => relativePath;

    public string Name { get; } = Path.GetFileName(fullPath);

    /// <summary>The relative path of its directory; empty at the top.</summary>
    public string Parent { get; } = relativePath[..Math.Max(0, relativePath.LastIndexOf('/'))];

    /// <summary>The number of subfolders above it.</summary>
    public int Depth { get; } = relativePath.AsSpan().Count('/');

    public bool IsSql => Name.EndsWith(".sql", StringComparison.OrdinalIgnoreCase);

    public bool IsCompressedSql => Name.EndsWith(".sql.gz", StringComparison.OrdinalIgnoreCase);

    public bool IsAnySql => IsSql || IsCompressedSql;

    /// <summary>Its content, as evidence. It is empty if the file cannot be read, which is reported when the file is to run.</summary>
    public string Text => field ??= ReadText();

    public override string ToString() => relativePath;

    private string ReadText()
    {
        try
        {
            return QuotedMarkers.Hide(FolderScript.Read(fullPath, dialect: null, tool: null).Text, quoting: null);
        }
        catch (Exception e) when (e is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
