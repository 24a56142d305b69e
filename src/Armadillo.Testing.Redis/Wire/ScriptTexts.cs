using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Redis.Wire;

/// <summary>Remembers the scripts of a server, up to a limit. A client sends the text once, and then its hash on any connection.</summary>
/// <remarks>The texts have one character for each byte.</remarks>
internal sealed class ScriptTexts
{
    private readonly StatementTexts<string> _texts = new();

    [SuppressMessage("Security", "CA5350", Justification = "The server identifies a script by its SHA-1.")]
    public void Add(byte[] script) =>
        _texts.Set(Convert.ToHexString(SHA1.HashData(script)), (Encoding.Latin1.GetString(script), IsTruncated: false));

    public string? Find(string hash) => _texts.Find(hash.ToUpperInvariant())?.Sql;
}
