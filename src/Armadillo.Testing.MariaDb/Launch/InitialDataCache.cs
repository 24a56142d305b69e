using System.Globalization;
using System.Numerics;
using System.Runtime.InteropServices;
using Armadillo.Testing.DataCaches;

namespace Armadillo.Testing.MariaDb.Launch;

/// <summary>The cached data directories of MariaDB and MySQL. The note of an entry lists its files with their checksums.</summary>
/// <param name="directory">Where the entries are; null for the user's cache directory.</param>
internal sealed class InitialDataCache(string? directory) : DirectoryCache("mariadb", directory, dataFile: "ibdata1", noteFile: "checksums")
{
    /// <summary>
    /// What MySQL creates at a start if it is missing: the UUID, keys and certificates, which no two servers share, and spare log files.
    /// </summary>
    private static readonly string[] _recreatedFiles = ["auto.cnf", "*.pem", "#ib_redo*_tmp"];

    /// <summary>Adds a directory that was just initialized, and that nothing else uses.</summary>
    public async Task AddAsync(string key, string data, CancellationToken cancellationToken)
    {
        foreach (var file in _recreatedFiles.SelectMany(pattern => Directory.GetFiles(data, pattern, SearchOption.AllDirectories)))
        {
            File.Delete(file);
        }

        await StoreAsync(key, data, Describe(data), cancellationToken).ConfigureAwait(false);
    }

    protected override bool IsIntact(string data, string note) => Describe(data) == note;

    private static string Describe(string data)
    {
        var buffer = new ulong[1 << 13];
        var lines = Directory.GetFileSystemEntries(data, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Select(path => $"{Path.GetRelativePath(data, path)} {(Directory.Exists(path) ? "directory" : DescribeFile(path, buffer))}");
        return string.Join('\n', lines);
    }

    /// <summary>A cryptographic hash would take several times as long, and only accidents need to be found.</summary>
    private static string DescribeFile(string path, ulong[] buffer)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read, bufferSize: 0);
        var bytes = MemoryMarshal.AsBytes(buffer.AsSpan());
        var checksum = uint.MaxValue;
        while (file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false) is > 0 and var count)
        {
            bytes[count..].Clear();
            foreach (var word in buffer)
            {
                checksum = BitOperations.Crc32C(checksum, word);
            }
        }

        return string.Create(CultureInfo.InvariantCulture, $"{file.Length} {checksum:x8}");
    }
}
