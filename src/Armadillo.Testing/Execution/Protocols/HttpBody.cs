using System.Globalization;
using System.Text;

namespace Armadillo.Testing.Protocols;

/// <summary>Reads the headers of an HTTP/1.1 message, and skips its body. See https://www.rfc-editor.org/rfc/rfc9112#section-6.3.</summary>
internal sealed class HttpBody(ByteScanner scanner)
{
    private long? _length;
    private bool _isChunked;
    private bool _isInTrailers;

    /// <summary>Whether the headers say where the body ends.</summary>
    public bool HasKnownEnd => _isChunked || _length is not null;

    /// <summary>Whether the client waits for an interim response before it sends the body.</summary>
    public bool ExpectsContinue { get; private set; }

    /// <returns>Whether the headers have ended.</returns>
    public bool TryReadHeaders(ref ReadOnlySpan<byte> data)
    {
        while (scanner.TryReadLine(ref data))
        {
            var line = GetLine();
            if (line.Length == 0)
            {
                _length = _isChunked ? null : _length;
                return true;
            }

            var parts = line.Split(':', 2, StringSplitOptions.TrimEntries);
            switch (parts[0].ToUpperInvariant())
            {
                case "CONTENT-LENGTH":
                    _length = Parse(parts[^1], NumberStyles.None);
                    break;
                case "TRANSFER-ENCODING":
                    _isChunked = parts[^1].EndsWith("chunked", StringComparison.OrdinalIgnoreCase);
                    break;
                case "EXPECT":
                    ExpectsContinue = true;
                    break;
            }
        }

        return false;
    }

    /// <returns>Whether the body has ended.</returns>
    public bool TrySkip(ref ReadOnlySpan<byte> data)
    {
        if (!_isChunked)
        {
            return scanner.TryReadBlock(ref data, _length ?? 0);
        }

        while (true)
        {
            if (_length is { } chunkLength)
            {
                if (!scanner.TryReadBlock(ref data, chunkLength + "\r\n".Length))
                {
                    return false;
                }

                _length = null;
            }

            if (!scanner.TryReadLine(ref data))
            {
                return false;
            }

            var line = GetLine();
            if (_isInTrailers && line.Length == 0)
            {
                return true;
            }

            if (!_isInTrailers)
            {
                var size = Parse(line.Split(';')[0].Trim(), NumberStyles.AllowHexSpecifier);
                _isInTrailers = size == 0;
                _length = _isInTrailers ? null : size;
            }
        }
    }

    private static long Parse(string text, NumberStyles style) =>
        long.TryParse(text, style, CultureInfo.InvariantCulture, out var number) && number >= 0
            ? number
            : throw new InvalidDataException("an HTTP message has an invalid length");

    private string GetLine() => Encoding.Latin1.GetString(scanner.Kept).TrimEnd('\r', '\n');
}
