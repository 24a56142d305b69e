using System.Buffers;
using System.IO.Compression;
using System.Text;
using System.Text.Unicode;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>Reads the ways in which bytes are written as text.</summary>
internal static class BinaryText
{
    /// <summary>A larger document stays compressed, and so counts as opaque.</summary>
    private const int MaxInflatedLength = 1024 * 1024;

    private static readonly SearchValues<char> _hexDigits = SearchValues.Create("0123456789ABCDEFabcdef");

    /// <summary>Returns the bytes of a word in hexadecimal, Base64 or Base64url; null for any other word.</summary>
    public static byte[]? ToBytes(string word)
    {
        // PostgreSQL writes bytes as \x and their digits.
        var digits = word.AsSpan(word.StartsWith('x') ? 1 : 0);
        if (digits.Length % 2 == 0 && !digits.ContainsAnyExcept(_hexDigits))
        {
            return Convert.FromHexString(digits);
        }

        var plain = word.TrimEnd('=').Replace('-', '+').Replace('_', '/');
        var bytes = new byte[plain.Length];
        var padded = plain.PadRight((plain.Length + 3) / 4 * 4, '=');
        return Convert.TryFromBase64String(padded, bytes, out var count) ? bytes[..count] : null;
    }

    /// <summary>Returns the text that bytes hold, perhaps compressed with gzip or zlib; null when they hold none.</summary>
    public static string? ToText(byte[]? bytes)
    {
        if (bytes is [0x1F, 0x8B, ..])
        {
            bytes = Inflate(new GZipStream(new MemoryStream(bytes), CompressionMode.Decompress));
        }
        else if (bytes is [0x78, 0x01 or 0x9C or 0xDA, ..])
        {
            bytes = Inflate(new ZLibStream(new MemoryStream(bytes), CompressionMode.Decompress));
        }

        if (bytes is null || !Utf8.IsValid(bytes) || Array.Exists(bytes, IsControlCharacter))
        {
            return null;
        }

        return Encoding.UTF8.GetString(bytes);
    }

    private static bool IsControlCharacter(byte value) => value is (< 0x20 and not (0x09 or 0x0A or 0x0D)) or 0x7F;

    private static byte[]? Inflate(Stream decompressor)
    {
        try
        {
            using var source = decompressor;
            using var inflated = new MemoryStream();
            var block = new byte[4096];
            while (inflated.Length <= MaxInflatedLength && source.Read(block) is > 0 and var count)
            {
                inflated.Write(block, 0, count);
            }

            return inflated.Length is > 0 and <= MaxInflatedLength ? inflated.ToArray() : null;
        }
        catch (Exception e) when (e is InvalidDataException or IOException)
        {
            return null;
        }
    }
}
