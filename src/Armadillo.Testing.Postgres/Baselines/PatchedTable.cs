using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>
/// A table of which the reset writes only the rows that differ, if it can keep their order. A reload would send the others to the
/// consumers of logical replication, or put them into an approximate index again.
/// </summary>
/// <param name="table">The table.</param>
/// <param name="columns">The columns that COPY writes, each with the alias <c>r</c>.</param>
/// <param name="path">The file for its rows.</param>
internal sealed class PatchedTable(Relation table, string columns, string path)
{
    private const string SlotQuery = "SELECT FROM pg_replication_slots WHERE database = current_database()";

    private readonly RowFile _rows = new(path);
    private readonly ReloadedTable _whole = new(table, path);

    private string Query => $"SELECT r.ctid, {columns} FROM ONLY {table.Name} r";

    public async Task SaveAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        using var file = _rows.Create();
        await CopyLines.ReadAsync(connection, Query, (_, line) => _rows.Append(file, line), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Undoes the changes.</summary>
    /// <returns>Why the order of the rows could not be restored; null when nothing is known against it.</returns>
    public async Task<string?> PatchAsync(NpgsqlConnection connection, ResetTransaction transaction, CancellationToken cancellationToken)
    {
        var found = await CompareAsync(connection, cancellationToken).ConfigureAwait(false);
        List<int> missing = [.. Enumerable.Range(0, _rows.Count).Except(found.Saved.Select(row => row.Number))];
        await _rows.RestoreAsync(connection, table, found.Surplus, missing, cancellationToken).ConfigureAwait(false);
        if (missing.Count > 0)
        {
            found = await CompareAsync(connection, cancellationToken).ConfigureAwait(false);
        }

        // Sorting rebuilds the indexes, so it is only for tables whose reload a consumer could see.
        if (!found.IsInOrder && table.IsDecodable
            && await connection.QueryAsync(SlotQuery, _ => true, cancellationToken).ConfigureAwait(false) is not [])
        {
            var order = found.Saved.OrderBy(row => row.Number).Select(row => row.Position);
            if (await transaction.TrySortAsync(table, order, cancellationToken).ConfigureAwait(false) is { } obstacle)
            {
                return obstacle;
            }

            // It cannot keep equal rows apart.
            found = await CompareAsync(connection, cancellationToken).ConfigureAwait(false);
        }

        return found.IsInOrder ? null : await _whole.ReloadAsync(connection, transaction, cancellationToken).ConfigureAwait(false);
    }

    private async Task<FoundRows> CompareAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        var found = new FoundRows([], []);
        using var file = _rows.Open();
        var search = _rows.Expect(file, [.. Enumerable.Range(0, _rows.Count)]);
        await CopyLines.ReadAsync(connection, Query, Match, cancellationToken).ConfigureAwait(false);
        return found;

        void Match(RowPosition position, ReadOnlySpan<byte> line)
        {
            if (search.Take(line) is { } number)
            {
                found.Saved.Add((number, position));
            }
            else
            {
                found.Surplus.Add(position);
            }
        }
    }

    /// <param name="Saved">The rows of the baseline, in the order of the table.</param>
    /// <param name="Surplus">The other rows.</param>
    private sealed record FoundRows(List<(int Number, RowPosition Position)> Saved, List<RowPosition> Surplus)
    {
        public bool IsInOrder => Saved.Zip(Saved.Skip(1)).All(pair => pair.First.Number < pair.Second.Number);
    }
}
