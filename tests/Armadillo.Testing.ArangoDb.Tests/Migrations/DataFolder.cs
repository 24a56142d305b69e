using System.IO.Compression;
using System.Text;

namespace Armadillo.Testing.ArangoDb.Tests.Migrations;

/// <summary>A temporary directory with the files of a migration.</summary>
internal sealed class DataFolder : IDisposable
{
    public string Path { get; } = Directory.CreateTempSubdirectory("armadillo-data-").FullName;

    public ArangoMigration Migration => ArangoMigration.FromDirectory(Path);

    /// <summary>Writes a file as UTF-8, and compresses it if its name ends with <c>.gz</c>.</summary>
    public string this[string name]
    {
        set => Write(name, name.EndsWith(".gz", StringComparison.Ordinal) ? Compress(value) : Encoding.UTF8.GetBytes(value));
    }

    public static byte[] Compress(string text)
    {
        using var bytes = new MemoryStream();
        using (var gzip = new GZipStream(bytes, CompressionLevel.Fastest))
        {
            gzip.Write(Encoding.UTF8.GetBytes(text));
        }

        return bytes.ToArray();
    }

    /// <returns>The full path of the file.</returns>
    public string Write(string name, byte[] content)
    {
        var path = System.IO.Path.Combine(Path, name);
        Directory.CreateDirectory(System.IO.Path.GetDirectoryName(path)!);
        File.WriteAllBytes(path, content);
        return path;
    }

    public void Dispose() => Directory.Delete(Path, recursive: true);
}
