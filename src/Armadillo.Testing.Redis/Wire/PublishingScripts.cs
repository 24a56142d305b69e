using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.Redis.Wire;

/// <summary>Knows the scripts of a server that publish. A client sends the text once, and then its hash on any connection.</summary>
internal sealed partial class PublishingScripts
{
    private const int MaxCount = 10_000;

    private readonly ConcurrentDictionary<string, bool> _hashes = new(StringComparer.OrdinalIgnoreCase);

    /// <returns>Whether the script publishes.</returns>
    [SuppressMessage("Security", "CA5350", Justification = "The server identifies a script by its SHA-1.")]
    public bool Add(byte[] script)
    {
        var publishes = Publish().IsMatch(Encoding.UTF8.GetString(script));
        if (publishes && _hashes.Count < MaxCount)
        {
            _hashes.TryAdd(Convert.ToHexString(SHA1.HashData(script)), true);
        }

        return publishes;
    }

    public bool Contains(string hash) => _hashes.ContainsKey(hash);

    [GeneratedRegex("""call\s*\(\s*['"]s?publish['"]""", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Publish();
}
