using Armadillo.Testing.Postgres.Databases;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>Estimates the time of the slow path, as the number of rows that the fast path could insert meanwhile.</summary>
/// <param name="client">The server.</param>
/// <param name="databases">The OIDs of the databases that the slow path copies.</param>
/// <param name="connections">Knows the connections that the slow path would end.</param>
internal sealed class SlowPathCost(SuperuserClient client, IEnumerable<uint> databases, HeldConnections connections)
{
    private const long RowsPerRestart = 20_000;
    private const long CopiedBytesPerRow = 10_000;

    /// <summary>Compares the slow path with the undoing of rows, unless it would end a connection that is in use.</summary>
    /// <param name="costs">The cost of each large table, in inserted rows.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>Why the slow path is faster; null when it is not.</returns>
    public async Task<string?> CompareAsync(List<(LargeTable Table, long Cost)> costs, CancellationToken cancellationToken)
    {
        var cost = costs.Sum(table => table.Cost);
        if (cost <= RowsPerRestart || await connections.ExistAsync(databases, cancellationToken).ConfigureAwait(false))
        {
            return null;
        }

        var bytes = await client.QueryAsync(
            $"SELECT sum(pg_database_size(oid))::bigint FROM pg_database WHERE oid IN ({string.Join(", ", databases)})",
            row => row.GetInt64(0),
            cancellationToken).ConfigureAwait(false);
        var name = costs.MaxBy(table => table.Cost).Table.Table.PlainName;
        return cost > RowsPerRestart + (bytes[0] / CopiedBytesPerRow)
            ? $"the test changed so many rows of table {name} that undoing them would take longer"
            : null;
    }
}
