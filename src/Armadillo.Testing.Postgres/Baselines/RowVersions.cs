using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>
/// Finds the changed blocks of a table without the write-ahead log. The server never changes a row in place, so a part of a file has the
/// same rows as long as their positions and the transactions that wrote them are the same. That takes a scan, but reads no values.
/// </summary>
internal sealed class RowVersions(Dictionary<uint, string> checksums)
{
    private const uint BlocksPerPart = 16;

    /// <summary>The checksum of each part, by its first block.</summary>
    private Dictionary<uint, string> Checksums => checksums;

    public static async Task<RowVersions> ReadAsync(NpgsqlConnection connection, Relation table, CancellationToken cancellationToken) =>
        new((await connection.QueryAsync(
            $"""
            SELECT part.block::oid, (
                SELECT concat(count(*), ' ', sum(hashtidextended(r.ctid, r.xmin::text::bigint))) FROM ONLY {table.Name} r
                WHERE r.ctid >= format('(%s,0)', part.block)::tid AND r.ctid < format('(%s,0)', part.block + {BlocksPerPart})::tid)
            FROM generate_series(0, pg_relation_size({table.Id}::oid) / current_setting('block_size')::bigint, {BlocksPerPart}) part (block)
            """,
            row => (row.GetFieldValue<uint>(0), row.GetString(1)),
            cancellationToken).ConfigureAwait(false)).ToDictionary());

    /// <summary>Returns the blocks of the parts that differ from an earlier state of the same file.</summary>
    public IEnumerable<uint> FindChangedBlocks(RowVersions earlier) => checksums.Keys.Union(earlier.Checksums.Keys)
        .Where(first => checksums.GetValueOrDefault(first) != earlier.Checksums.GetValueOrDefault(first))
        .SelectMany(first => Enumerable.Range(0, (int)BlocksPerPart).Select(offset => first + (uint)offset));
}
