using System.Buffers;
using System.Globalization;
using System.Text;

namespace Armadillo.Testing.Protocols;

/// <summary>Reads the headers of an HTTP/1.1 message, and then its body. See https://www.rfc-editor.org/rfc/rfc9112#section-6.3.</summary>
/// <param name="scanner">The scanner of its direction.</param>
/// <param name="keepsText">Whether it keeps the headers and the body.</param>
internal sealed class HttpBody(ByteScanner scanner, bool keepsText = false)
{
    /// <summary>The header with which the client of a kit marks a declaration that it sends in the context of a test.</summary>
    public const string TestHeader = "X-ARMADILLO-SENT-BY-TEST";

    /// <summary>Servers refuse a request with a tenth of that.</summary>
    private const int MaxHeaders = 1000;

    private long? _length;
    private bool _isChunked;
    private bool _isInTrailers;

    /// <summary>Whether the headers say where the body ends.</summary>
    public bool HasKnownEnd => _isChunked || _length is not null;

    /// <summary>Whether the client waits for an interim response before it sends the body.</summary>
    public bool ExpectsContinue { get; private set; }

    public bool IsCompressed { get; private set; }

    public bool HasTestHeader { get; private set; }

    public string? IdempotencyKey { get; private set; }

    public List<KeyValuePair<string, string>> Headers { get; } = [];

    /// <summary>The body so far; null when it is not kept.</summary>
    public ContentBuffer? Content { get; } = keepsText ? new ContentBuffer() : null;

    /// <summary>Takes the body, however long it is; null for none.</summary>
    public IBufferWriter<byte>? WholeContent { get; init; }

    /// <summary>Counts the rows in the body; null when it has none.</summary>
    public JsonRowCounter? Rows { get; init; }

    /// <summary>Returns whether a header says where the body ends.</summary>
    public static bool DescribesLength(string header) => header.ToUpperInvariant() is "CONTENT-LENGTH" or "TRANSFER-ENCODING";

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
            if (keepsText && Headers.Count < MaxHeaders)
            {
                Headers.Add(KeyValuePair.Create(parts[0], parts[^1]));
            }

            switch (parts[0].ToUpperInvariant())
            {
                case "CONTENT-LENGTH":
                    _length = Parse(parts[^1], NumberStyles.None);
                    break;
                case "TRANSFER-ENCODING":
                    _isChunked = parts[^1].EndsWith("chunked", StringComparison.OrdinalIgnoreCase);
                    break;
                case "CONTENT-ENCODING":
                    IsCompressed = !parts[^1].Equals("identity", StringComparison.OrdinalIgnoreCase);
                    break;
                case TestHeader:
                    HasTestHeader = true;
                    break;
                case "EXPECT":
                    ExpectsContinue = true;
                    break;
                case var name when name.Contains("IDEMPOTENCY", StringComparison.Ordinal) && parts is [_, { Length: > 0 }]:
                    IdempotencyKey = parts[^1];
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
            return TryReadData(ref data, _length ?? 0, suffixLength: 0);
        }

        while (true)
        {
            if (_length is { } chunkLength)
            {
                if (!TryReadData(ref data, chunkLength, "\r\n".Length))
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

    private bool TryReadData(ref ReadOnlySpan<byte> data, long length, int suffixLength)
    {
        var before = data;
        var isComplete = scanner.TryReadBlock(ref data, length + suffixLength);
        var taken = before[..^data.Length];
        var suffixCount = (int)Math.Clamp(scanner.Length - length, 0, taken.Length);
        Content?.Append(taken[..^suffixCount]);
        Rows?.Append(taken[..^suffixCount]);
        WholeContent?.Write(taken[..^suffixCount]);
        return isComplete;
    }

    private string GetLine() => Encoding.Latin1.GetString(scanner.Kept).TrimEnd('\r', '\n');
}
