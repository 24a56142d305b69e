using Armadillo.Testing.Postgres.Databases;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>Estimates the time of the slow path, as the number of rows that the fast path could insert meanwhile.</summary>
/// <param name="client">The server.</param>
/// <param name="databases">The OIDs of the databases that the slow path copies.</param>
/// <param name="transactions">Knows the connections that stand for applications.</param>
internal sealed class SlowPathCost(SuperuserClient client, IEnumerable<uint> databases, OpenTransactions transactions)
{
    private const long RowsPerRestart = 25_000;
    private const long CopiedBytesPerRow = 10_000;

    /// <summary>Returns whether the slow path is faster than a plan, and would end no connection of the baseline.</summary>
    public async Task<bool> IsLowerAsync(RowPlan plan, CancellationToken cancellationToken)
    {
        var cost = plan.Undone.Sum(changes => changes.Cost);
        if (cost <= RowsPerRestart || await transactions.HasConnectionOfBaselineAsync(databases, cancellationToken).ConfigureAwait(false))
        {
            return false;
        }

        var bytes = await client.QueryAsync(
            $"SELECT sum(pg_database_size(oid))::bigint FROM pg_database WHERE oid IN ({string.Join(", ", databases)})",
            row => row.GetInt64(0),
            cancellationToken).ConfigureAwait(false);
        return cost > RowsPerRestart + (bytes[0] / CopiedBytesPerRow);
    }
}
