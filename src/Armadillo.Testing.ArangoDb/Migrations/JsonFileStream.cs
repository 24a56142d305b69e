using System.Buffers.Binary;
using System.IO.Compression;
using System.Text;

namespace Armadillo.Testing.ArangoDb.Migrations;

/// <summary>Reads a file as UTF-8. It may be compressed with gzip, and may have a byte order mark, also that of UTF-16 or UTF-32.</summary>
internal sealed class JsonFileStream : IDisposable
{
    /// <summary>The header and the trailer of gzip.</summary>
    private const int MinGzipLength = 18;

    /// <summary>It is small, because each test database reads all files again, and most have a few lines.</summary>
    private const int BlockLength = 2048;

    private readonly StreamReader _reader;
    private readonly Encoder _encoder = Encoding.UTF8.GetEncoder();
    private readonly char[] _characters = new char[BlockLength];
    private readonly byte[] _bytes = new byte[Encoding.UTF8.GetMaxByteCount(BlockLength)];
    private ReadOnlyMemory<byte> _unread;

    public JsonFileStream(string path)
    {
        var gzipLength = ReadGzipLength(path);
        var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read, bufferSize: 0);
        Stream content = gzipLength is { } length ? new CompleteGZipStream(file, length) : file;
        var strictUtf8 = new UTF8Encoding(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);
        _reader = new StreamReader(content, strictUtf8, detectEncodingFromByteOrderMarks: true, BlockLength);
    }

    /// <summary>Fills a buffer, and returns fewer bytes only at the end of the file.</summary>
    /// <exception cref="InvalidDataException">The compressed data is damaged or incomplete.</exception>
    /// <exception cref="DecoderFallbackException">The text has another encoding, or is damaged.</exception>
    public int Read(Span<byte> buffer)
    {
        var filled = 0;
        while (filled < buffer.Length)
        {
            _unread = _unread.IsEmpty ? ReadBlock() : _unread;
            if (_unread.IsEmpty)
            {
                break;
            }

            var count = Math.Min(_unread.Length, buffer.Length - filled);
            _unread.Span[..count].CopyTo(buffer[filled..]);
            _unread = _unread[count..];
            filled += count;
        }

        return filled;
    }

    public void Dispose() => _reader.Dispose();

    private ReadOnlyMemory<byte> ReadBlock()
    {
        var text = _characters.AsSpan(0, _reader.ReadBlock(_characters));

        // After the mark of UTF-16 or UTF-32, the reader replaces damaged characters instead of throwing.
        if (_reader.CurrentEncoding is not UTF8Encoding && text.Contains('\uFFFD'))
        {
            throw new DecoderFallbackException();
        }

        return _bytes.AsMemory(0, _encoder.GetBytes(text, _bytes, flush: false));
    }

    /// <returns>Null for a file that is not compressed.</returns>
    private static uint? ReadGzipLength(string path)
    {
        using var file = File.OpenHandle(path);
        Span<byte> bytes = stackalloc byte[4];
        if (RandomAccess.Read(file, bytes, fileOffset: 0) < 2 || bytes is not [0x1f, 0x8b, ..])
        {
            return null;
        }

        var length = RandomAccess.GetLength(file);
        if (length < MinGzipLength)
        {
            return uint.MaxValue;
        }

        RandomAccess.Read(file, bytes, length - bytes.Length);
        return BinaryPrimitives.ReadUInt32LittleEndian(bytes);
    }

    /// <summary>Refuses a file that was cut off, which its base takes for a complete one. Such a file ends with no length.</summary>
    /// <param name="file">The compressed file.</param>
    /// <param name="statedLength">The length that it states for its last member, modulo 2^32. The whole cannot be shorter.</param>
    private sealed class CompleteGZipStream(Stream file, uint statedLength) : GZipStream(file, CompressionMode.Decompress)
    {
        private long _length;

        public override int Read(byte[] buffer, int offset, int count)
        {
            var readCount = base.Read(buffer, offset, count);
            _length += readCount;
            if (readCount == 0 && _length < statedLength)
            {
                throw new InvalidDataException("the compressed file is incomplete");
            }

            return readCount;
        }
    }
}
