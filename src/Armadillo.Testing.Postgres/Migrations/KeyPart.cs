using System.Security.Cryptography;
using System.Text;

namespace Armadillo.Testing.Postgres.Migrations;

/// <summary>A text in a cache key. A large one is streamed, and gives the same key as it would from memory.</summary>
/// <param name="Text">The text; empty for a large one.</param>
/// <param name="Write">Writes a large text as UTF-8.</param>
internal sealed record KeyPart(string Text, Action<Stream>? Write = null)
{
    public static implicit operator KeyPart(string text) => new(text);

    public static string Hash(IEnumerable<KeyPart> parts)
    {
        using var hash = SHA256.Create();
        using (var input = new CryptoStream(Stream.Null, hash, CryptoStreamMode.Write))
        {
            foreach (var (index, part) in parts.Index())
            {
                input.Write(index == 0 ? [] : [0]);
                input.Write(Encoding.UTF8.GetBytes(part.Text));
                part.Write?.Invoke(input);
            }
        }

        return Convert.ToHexStringLower(hash.Hash!)[..32];
    }
}
