using Armadillo.Testing.MigrationFolders;

namespace Armadillo.Testing.Tests.MigrationFolders;

/// <summary>A temporary migration folder.</summary>
internal sealed class TestFolder(string name = "migrations") : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("armadillo-folder-").FullName;

    public string FullPath => Path.Combine(_root, name);

    public void Dispose() => Directory.Delete(_root, recursive: true);

    public string Write(string file, string text = "SELECT 1;\n")
    {
        var path = Path.Combine(FullPath, file);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
        return path;
    }

    /// <summary>Writes the files whose names are separated by spaces.</summary>
    public void WriteAll(string files, string text = "SELECT 1;\n") =>
        Array.ForEach(files.Split(' ', StringSplitOptions.RemoveEmptyEntries), file => Write(file, text));

    public IReadOnlyList<SqlMigration> Read(MigrationTool? tool = null) =>
        tool is { } named ? SqlMigration.FromTool(named, FullPath) : SqlMigration.FromDirectory(FullPath);

    public string GetOrder(MigrationTool? tool = null) => string.Join(' ', Read(tool).Select(step => step.FolderMigration!.RelativePath));

    public string GetRefusal(MigrationTool? tool = null) =>
        Assert.Throws<SpecException>(() => Read(tool)).Message.Replace(FullPath, "db", StringComparison.Ordinal);

    public MigrationReport GetReport(MigrationTool? tool = null) => new(Read(tool).Select(step => step.FolderMigration!));
}
