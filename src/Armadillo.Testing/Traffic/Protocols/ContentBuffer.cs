using System.ComponentModel;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Unicode;

namespace Armadillo.Testing.Protocols;

/// <summary>
/// Collects the content of a message or a call. Of content that is too long to keep, it keeps a hash, so no byte is lost.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ContentBuffer
{
    /// <summary>The number of bytes up to which the content itself is kept.</summary>
    public const int Capacity = 512 * 1024;

    private const string HashLabel = " bytes with the hash ";

    private byte[] _block = [];
    private int _count;
    private long _length;

    /// <summary>The hash of the blocks before the current one.</summary>
    private byte[] _hash = [];

    /// <summary>Whether <see cref="ToString"/> returns the content, and not its hash.</summary>
    public bool IsKept => _length <= Capacity;

    /// <summary>Returns bytes as text: as UTF-8 if they are, and otherwise with one character for each byte.</summary>
    /// <param name="bytes">The bytes.</param>
    public static string ToText(ReadOnlySpan<byte> bytes) => (Utf8.IsValid(bytes) ? Encoding.UTF8 : Encoding.Latin1).GetString(bytes);

    /// <summary>Returns whether a text is what <see cref="ToString"/> returns for content that was too long.</summary>
    internal static bool IsHash(string text) =>
        text.Split(HashLabel, 2) is [var length, { Length: 2 * SHA256.HashSizeInBytes }] && length.All(char.IsAsciiDigit);

    /// <summary>Adds the next bytes.</summary>
    /// <param name="bytes">The bytes.</param>
    public void Append(ReadOnlySpan<byte> bytes)
    {
        _length += bytes.Length;
        while (!bytes.IsEmpty)
        {
            if (_count == Capacity)
            {
                (_hash, _count) = (Hash(), 0);
            }

            var taken = bytes[..Math.Min(bytes.Length, Capacity - _count)];
            if (_count + taken.Length > _block.Length)
            {
                Array.Resize(ref _block, Math.Min(Capacity, 2 * (_count + taken.Length)));
            }

            taken.CopyTo(_block.AsSpan(_count));
            _count += taken.Length;
            bytes = bytes[taken.Length..];
        }
    }

    /// <summary>Returns the content as text, or its length and hash.</summary>
    public override string ToString()
    {
        if (IsKept)
        {
            return ToText(_block.AsSpan(0, _count));
        }

        return string.Create(CultureInfo.InvariantCulture, $"{_length}{HashLabel}{Convert.ToHexStringLower(Hash())}");
    }

    private byte[] Hash() => SHA256.HashData([.. _hash, .. SHA256.HashData(_block.AsSpan(0, _count))]);
}
