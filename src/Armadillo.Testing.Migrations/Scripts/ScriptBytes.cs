using System.IO.Compression;
using System.Text;

namespace Armadillo.Testing.MigrationFolders.Scripts;

/// <summary>Reads the content of a file without its compression and byte order mark. UTF-16 and UTF-32 become UTF-8.</summary>
internal static class ScriptBytes
{
    private const string Fix = "Save the file as UTF-8.";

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
        using var stream = Open(path);
        using var content = new MemoryStream();
        try
        {
            stream.CopyTo(content);
        }
        catch (DecoderFallbackException e)
        {
            throw Explain(e);
        }

        return Encoding.Latin1.GetString(content.GetBuffer(), 0, (int)content.Length);
    }

    /// <summary>Opens the content. Reading invalid UTF-16 or UTF-32 throws <see cref="DecoderFallbackException"/>.</summary>
    /// <exception cref="InvalidDataException">The file is UTF-16 or UTF-32 without a byte order mark.</exception>
    public static Stream Open(string path)
    {
        // A script may name its own encoding, so the reader only tells what the mark announces. Without a mark, it stays at Latin-1.
        using var reader = new StreamReader(Unpack(path), Encoding.Latin1, detectEncodingFromByteOrderMarks: true);
        Span<char> head = stackalloc char[2];
        if (head[..reader.ReadBlock(head)].Contains('\0'))
        {
            throw new InvalidDataException($"line 1: the text contains a zero byte, as UTF-16 without a byte order mark does. {Fix}");
        }

        var encoding = reader.CurrentEncoding;
        var stream = Unpack(path);
        stream.ReadExactly(stackalloc byte[encoding.Preamble.Length]);
        if (encoding is not (UnicodeEncoding or UTF32Encoding))
        {
            return stream;
        }

        var strict = Encoding.GetEncoding(encoding.CodePage, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback);
        return Encoding.CreateTranscodingStream(stream, strict, Encoding.UTF8);
    }

    /// <summary>Describes the failure of a stream from <see cref="Open"/>.</summary>
    public static InvalidDataException Explain(DecoderFallbackException failure) =>
        new($"line 1: the text is not valid UTF-16 or UTF-32, which its byte order mark announces. {Fix}", failure);

    private static Stream Unpack(string path) =>
        IsCompressed(path) ? new GZipStream(File.OpenRead(path), CompressionMode.Decompress) : File.OpenRead(path);
}
