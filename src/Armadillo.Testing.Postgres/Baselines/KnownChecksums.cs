using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>
/// The checksums of catalogs that earlier captures of a server have computed. The sweep of a suite makes a checkpoint before each writing
/// request, and reading all columns of all catalogs would take most of its time.
/// </summary>
internal sealed class KnownChecksums
{
    private static readonly ConditionalWeakTable<object, KnownChecksums> _byLaunch = [];

    private readonly ConcurrentDictionary<(uint Database, string Catalog), Entry> _entries = [];

    /// <summary>Returns those of one launch of a server. After a restore, it uses the same transaction IDs again.</summary>
    public static KnownChecksums Of(object launch) => _byLaunch.GetOrCreateValue(launch);

    /// <summary>Returns the checksums of all catalogs of a database. It computes those whose rows are not the same as before.</summary>
    /// <param name="connection">Is in a transaction with one snapshot.</param>
    /// <param name="catalogs">Computes the checksums.</param>
    /// <param name="database">The OID of the database.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public async Task<Dictionary<string, string>> HashAsync(
        NpgsqlConnection connection, SystemCatalogs catalogs, uint database, CancellationToken cancellationToken)
    {
        var versions = await catalogs.HashRowVersionsAsync(connection, cancellationToken).ConfigureAwait(false);
        var known = new Dictionary<string, string>();
        foreach (var (catalog, rowVersions) in versions)
        {
            if (_entries.TryGetValue((database, catalog), out var entry) && entry.RowVersions == rowVersions)
            {
                known[catalog] = entry.Checksum;
            }
        }

        var computed = await catalogs.HashAsync(connection, name => !known.ContainsKey(name), cancellationToken).ConfigureAwait(false);
        foreach (var (catalog, checksum) in computed)
        {
            _entries[(database, catalog)] = new Entry(versions[catalog], checksum);
        }

        return known.Concat(computed).ToDictionary();
    }

    private sealed record Entry(string RowVersions, string Checksum);
}
