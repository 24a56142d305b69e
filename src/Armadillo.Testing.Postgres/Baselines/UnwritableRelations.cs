using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>
/// The relations of one database that the fast path cannot write: materialized views, and those on which a trigger or rule would act. It
/// compares their contents, because without the write-ahead log every relation counts as changed.
/// </summary>
internal sealed class UnwritableRelations
{
    private readonly Dictionary<uint, string> _checksums = [];

    public static bool Contains(Relation relation) =>
        relation is { Kind: RelationKind.MaterializedView } or { RunsCodeOnReset: true, Kind: RelationKind.Table or RelationKind.Sequence };

    public async Task CaptureAsync(NpgsqlConnection connection, IEnumerable<Relation> relations, CancellationToken cancellationToken)
    {
        foreach (var relation in relations.Where(Contains))
        {
            _checksums[relation.Id] = await ReadChecksumAsync(connection, relation, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Returns the first of the relations that cannot be written and differs from the baseline; null when there is none.</summary>
    public async Task<Relation?> FindChangedAsync(
        NpgsqlConnection connection, IEnumerable<Relation> relations, CancellationToken cancellationToken)
    {
        foreach (var relation in relations.Where(Contains))
        {
            var checksum = await ReadChecksumAsync(connection, relation, cancellationToken).ConfigureAwait(false);
            if (checksum != _checksums.GetValueOrDefault(relation.Id))
            {
                return relation;
            }
        }

        return null;
    }

    private static async Task<string> ReadChecksumAsync(NpgsqlConnection connection, Relation relation, CancellationToken cancellationToken)
    {
        if (relation.Kind == RelationKind.Sequence)
        {
            return await ReadValueAsync($"SELECT concat(last_value, ' ', is_called) FROM {relation.Name}").ConfigureAwait(false);
        }

        // A view that was created WITH NO DATA cannot be read.
        if (await ReadValueAsync($"SELECT relispopulated::text FROM pg_class WHERE oid = {relation.Id}").ConfigureAwait(false) != "true")
        {
            return "no data";
        }

        return await RowChecksum.ReadAsync(connection, relation.Name, cancellationToken).ConfigureAwait(false);

        async Task<string> ReadValueAsync(string query) =>
            (await connection.QueryAsync(query, row => row.GetString(0), cancellationToken).ConfigureAwait(false))[0];
    }
}
