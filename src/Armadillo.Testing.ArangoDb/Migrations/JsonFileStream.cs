using System.Buffers.Binary;
using System.IO.Compression;
using System.Text;

namespace Armadillo.Testing.ArangoDb.Migrations;

/// <summary>Reads a file as UTF-8. It may be compressed with gzip, and may have a byte order mark, also that of UTF-16 or UTF-32.</summary>
internal sealed class JsonFileStream : IDisposable
{
    /// <summary>The header and the trailer of gzip.</summary>
    private const int MinGzipLength = 18;

    private static readonly UTF8Encoding _utf8 = new(encoderShouldEmitUTF8Identifier: true);

    // The byte order mark of little-endian UTF-32 begins with that of UTF-16, so the order matters.
    private static readonly Encoding[] _encodings =
    [
        _utf8,
        new UTF32Encoding(bigEndian: false, byteOrderMark: true, throwOnInvalidCharacters: true),
        new UTF32Encoding(bigEndian: true, byteOrderMark: true, throwOnInvalidCharacters: true),
        new UnicodeEncoding(bigEndian: false, byteOrderMark: true, throwOnInvalidBytes: true),
        new UnicodeEncoding(bigEndian: true, byteOrderMark: true, throwOnInvalidBytes: true),
    ];

    private readonly Stream _stream;

    /// <summary>The length that a gzip file states for its content, modulo 2^32; null when it cannot be compared.</summary>
    private readonly uint? _statedLength;
    private long _length;

    public JsonFileStream(string path)
    {
        _statedLength = ReadGzipLength(path);
        var start = new byte[4];
        using (var probe = Open(path, isCompressed: _statedLength is not null))
        {
            start = start[..probe.ReadAtLeast(start, start.Length, throwOnEndOfStream: false)];
        }

        _stream = Open(path, isCompressed: _statedLength is not null);
        if (Array.Find(_encodings, candidate => start.AsSpan().StartsWith(candidate.Preamble)) is not { } encoding)
        {
            return;
        }

        _length = encoding.Preamble.Length;
        _stream.ReadExactly(start, 0, encoding.Preamble.Length);
        if (encoding != _utf8)
        {
            _stream = Encoding.CreateTranscodingStream(_stream, encoding, _utf8);
            _statedLength = null;
        }
    }

    /// <summary>Fills a buffer, and returns fewer bytes only at the end of the file.</summary>
    /// <exception cref="InvalidDataException">The compressed data is damaged or incomplete.</exception>
    /// <exception cref="DecoderFallbackException">The text is not valid in the encoding that its byte order mark announces.</exception>
    public int Read(Span<byte> buffer)
    {
        var count = _stream.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false);
        _length += count;

        // GZipStream takes a file that was cut off for a complete one. Its last four bytes are then no length. A file of several
        // members states the length of the last one, which is smaller than the whole.
        if (count < buffer.Length && _statedLength > _length)
        {
            throw new InvalidDataException("the compressed file is incomplete");
        }

        return count;
    }

    public void Dispose() => _stream.Dispose();

    private static Stream Open(string path, bool isCompressed)
    {
        var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read, bufferSize: 0);
        return isCompressed ? new GZipStream(file, CompressionMode.Decompress) : file;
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
}
