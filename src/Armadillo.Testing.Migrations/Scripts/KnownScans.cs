using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.MigrationFolders.Scripts;

/// <summary>
/// Remembers the results of <see cref="RowScanner"/>. A start reads a script several times, also before there is a service container, and
/// a hash is much faster than a scan. A result depends only on its key, so it cannot become stale.
/// </summary>
internal static class KnownScans
{
    private const int MaxCount = 256;

    private static readonly ConcurrentDictionary<(string Hash, SqlDialect Dialect, Regex? Placeholder), ScriptScan> _results = [];

    public static ScriptScan GetOrScan(Func<Stream> open, SqlDialect dialect, Regex? placeholder)
    {
        if (_results.Count >= MaxCount)
        {
            _results.Clear();
        }

        using var hashed = new BufferedStream(open(), 64 * 1024);
        return _results.GetOrAdd((Convert.ToHexString(SHA256.HashData(hashed)), dialect, placeholder), _ =>
        {
            using var scanned = open();
            var scanner = new RowScanner(scanned, dialect, placeholder);
            return new ScriptScan(scanner.Scan(), scanner.Position.Offset);
        });
    }
}

/// <summary>The parts of a script that stay in its file, and the length of the whole script in bytes.</summary>
internal sealed record ScriptScan(IReadOnlyList<Omission> Omissions, long Length)
{
    /// <summary>Whether the console has shown that the rest may not fit into memory.</summary>
    public bool HasWarned { get; set; }
}
