using System.IO.Compression;
using System.Text;

namespace Armadillo.Testing.MongoDb.Tests.Migrations;

/// <summary>A temporary directory with the files of a migration.</summary>
internal sealed class SeedFolder : IDisposable
{
    public string Path { get; } = Directory.CreateTempSubdirectory("seed").FullName;

    public static byte[] Compress(string text)
    {
        using var bytes = new MemoryStream();
        using (var gzip = new GZipStream(bytes, CompressionLevel.Fastest))
        {
            gzip.Write(Encoding.UTF8.GetBytes(text));
        }

        return bytes.ToArray();
    }

    public string Add(string name, string text = "") => Add(name, Encoding.UTF8.GetBytes(text));

    public string Add(string name, byte[] content)
    {
        var file = new FileInfo(System.IO.Path.Combine(Path, name));
        file.Directory!.Create();
        File.WriteAllBytes(file.FullName, content);
        return file.FullName;
    }

    public void Dispose() => Directory.Delete(Path, recursive: true);
}
