using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>
/// The catalogs of one database, which the fast path needs unchanged: those of the baseline, and what has been kept since.
/// </summary>
/// <param name="Checksums">The checksum of each catalog.</param>
/// <param name="Rows">A hash of each of their rows; null unless new objects are kept.</param>
internal sealed record DatabaseSchema(Dictionary<string, string> Checksums, HashSet<long>? Rows)
{
    public static async Task<DatabaseSchema> ReadAsync(
        NpgsqlConnection connection, SystemCatalogs catalogs, bool withRows, CancellationToken cancellationToken) => new(
        await catalogs.HashAsync(connection, static _ => true, cancellationToken).ConfigureAwait(false),
        withRows ? await catalogs.HashRowsAsync(connection, cancellationToken).ConfigureAwait(false) : null);

    /// <summary>
    /// Returns the current schema if it has all objects of this one unchanged; null if not, or if new objects are not kept.
    /// </summary>
    public async Task<DatabaseSchema?> TryExtendAsync(
        NpgsqlConnection connection, SystemCatalogs catalogs, CancellationToken cancellationToken)
    {
        if (Rows is null)
        {
            return null;
        }

        var current = await ReadAsync(connection, catalogs, withRows: true, cancellationToken).ConfigureAwait(false);
        return Rows.IsSubsetOf(current.Rows!) ? current : null;
    }
}
