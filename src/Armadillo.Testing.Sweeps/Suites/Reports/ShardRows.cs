using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Decides by its name alone to which shard a row belongs, so that every process decides alike.</summary>
internal static class ShardRows
{
    /// <summary>Returns whether the row of a route or a pair belongs to a shard.</summary>
    public static bool Owns(this SweepShard shard, params IEnumerable<string> routes)
    {
        if (shard.IsWhole)
        {
            return true;
        }

        // A pair goes with one of its routes, so a shard that has neither of them needs no copy of either.
        var patterns = routes.Select(GetPattern).Order(StringComparer.Ordinal).ToList();
        var deciding = patterns[Choose($"pair {string.Join('\n', patterns)}", patterns.Count)];
        return Choose(deciding, shard.Count) == shard.Number - 1;
    }

    /// <summary>
    /// Leaves out the method, the variants and the letter case. A request then has the shard of each endpoint that it
    /// <see cref="RouteNames.Reaches">reaches</see>, and an accepted entry without a wildcard has that of each row that it names.
    /// </summary>
    private static string GetPattern(string route) => RouteNames.RemoveVariants(route).Split(' ', 2)[^1].ToUpperInvariant();

    private static int Choose(string text, int count) =>
        (int)(BinaryPrimitives.ReadUInt32BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text))) % (uint)count);
}
