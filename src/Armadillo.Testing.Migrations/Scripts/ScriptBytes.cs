using System.IO.Compression;
using System.Text;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.MigrationFolders.Scripts;

/// <summary>Reads the content of a file without its compression and byte order mark. UTF-16 and UTF-32 become UTF-8.</summary>
internal static class ScriptBytes
{
    public static bool IsCompressed(string path) => path.EndsWith(".gz", StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns the length of the file without its compression.</summary>
    /// <exception cref="InvalidDataException">The compressed file is damaged.</exception>
    public static long Measure(string path)
    {
        using var content = Unpack(path);
        if (content.CanSeek)
        {
            return content.Length;
        }

        var length = 0L;
        var buffer = new byte[64 * 1024];
        try
        {
            while (content.Read(buffer) is > 0 and var count)
            {
                length += count;
            }
        }
        catch (InvalidDataException e)
        {
            throw new InvalidDataException("line 1: the file is not compressed with gzip, or it is damaged.", e);
        }

        // GZipStream reports nothing when a file is cut off. A complete file ends with the size of its last member.
        using var file = new BinaryReader(File.OpenRead(path));
        const int SizeLength = sizeof(uint);
        file.BaseStream.Position = Math.Max(0, file.BaseStream.Length - SizeLength);
        if (file.BaseStream.Length < SizeLength || file.ReadUInt32() > length)
        {
            throw new InvalidDataException("line 1: the compressed file is incomplete.");
        }

        return length;
    }

    /// <summary>Returns the whole content, each byte as one Latin-1 character.</summary>
    /// <exception cref="InvalidDataException">The file cannot be decoded.</exception>
    public static string ReadAll(string path)
    {
        using var stream = Unpack(path);
        using var content = new MemoryStream();
        stream.CopyTo(content);
        var bytes = content.GetBuffer().AsSpan(0, (int)content.Length);
        if (bytes is [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..] or [0, ..] or [_, 0, ..])
        {
            bytes = Encoding.UTF8.GetBytes(Decode(bytes));
        }

        return Encoding.Latin1.GetString(bytes.StartsWith(Encoding.UTF8.Preamble) ? bytes[Encoding.UTF8.Preamble.Length..] : bytes);
    }

    /// <summary>Opens the content. Reading invalid UTF-16 or UTF-32 throws <see cref="DecoderFallbackException"/>.</summary>
    /// <exception cref="InvalidDataException">The file is UTF-16 or UTF-32 without a byte order mark.</exception>
    public static Stream Open(string path)
    {
        Span<byte> head = stackalloc byte[4];
        using (var probe = Unpack(path))
        {
            head = head[..probe.ReadAtLeast(head, head.Length, throwOnEndOfStream: false)];
        }

        var encoding = TextFile.FindMarkedEncoding(head);
        if (encoding is null && head is [0, ..] or [_, 0, ..])
        {
            _ = Decode(head);
        }

        var stream = Unpack(path);
        stream.ReadExactly(head[..(encoding?.Preamble.Length ?? 0)]);
        return encoding is null or UTF8Encoding ? stream : Encoding.CreateTranscodingStream(stream, encoding, Encoding.UTF8);
    }

    private static string Decode(ReadOnlySpan<byte> bytes)
    {
        if (TextFile.FindProblem(bytes, out var text) is var (line, problem))
        {
            throw new InvalidDataException($"line {line}: {problem}");
        }

        return text;
    }

    private static Stream Unpack(string path) =>
        IsCompressed(path) ? new GZipStream(File.OpenRead(path), CompressionMode.Decompress) : File.OpenRead(path);
}
