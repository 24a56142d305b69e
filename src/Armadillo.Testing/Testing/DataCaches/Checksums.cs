using System.Globalization;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;

namespace Armadillo.Testing.DataCaches;

/// <summary>Describes data so that damage shows. A cryptographic hash would be slower, and only accidents need to be found.</summary>
internal static class Checksums
{
    private const int BlockWords = 1 << 13;

    /// <summary>Returns a line for each file and directory below a directory, and one for the note unless it is empty.</summary>
    public static string Describe(string directory, string note)
    {
        var entries = new DirectoryInfo(directory).GetFileSystemInfos("*", SearchOption.AllDirectories)
            .OrderBy(entry => entry.FullName, StringComparer.Ordinal).ToArray();
        var lines = new string[entries.Length];
        try
        {
            Parallel.For(0, entries.Length, static () => new ulong[BlockWords], DescribeEntry, static _ => { });
        }
        catch (AggregateException e)
        {
            throw new IOException($"'{directory}' could not be read: {e.InnerException!.Message}", e.InnerException);
        }

        if (note.Length == 0)
        {
            return string.Join('\n', lines);
        }

        using var content = new MemoryStream(Encoding.UTF8.GetBytes(note));
        return string.Join('\n', [.. lines, $"/note {Describe(content, new ulong[BlockWords])}"]);

        ulong[] DescribeEntry(int index, ParallelLoopState _, ulong[] buffer)
        {
            var entry = entries[index];
            var description = entry is FileInfo file ? DescribeFile(file, buffer) : "directory";
            lines[index] = $"{Path.GetRelativePath(directory, entry.FullName)} {description}";
            return buffer;
        }
    }

    private static string DescribeFile(FileInfo file, ulong[] buffer)
    {
        using var content = new FileStream(file.FullName, FileMode.Open, FileAccess.Read, FileShare.Read, bufferSize: 0);
        return Describe(content, buffer);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static string Describe(Stream content, ulong[] buffer)
    {
        var bytes = MemoryMarshal.AsBytes(buffer.AsSpan());
        var checksum = uint.MaxValue;
        while (content.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false) is > 0 and var count)
        {
            bytes[count..].Clear();
            foreach (var word in buffer)
            {
                checksum = BitOperations.Crc32C(checksum, word);
            }
        }

        return string.Create(CultureInfo.InvariantCulture, $"{content.Position} {checksum:x8}");
    }
}
