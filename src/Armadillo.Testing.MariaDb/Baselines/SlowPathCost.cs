using Armadillo.Testing.MariaDb.Sql;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>Estimates the time of restoring the data directory, as the number of rows that the fast path could write meanwhile.</summary>
/// <param name="locks">Knows the connections that the slow path would end.</param>
internal sealed class SlowPathCost(LockHolders locks)
{
    private const long RowsPerMariaDbRestart = 30_000;
    private const long RowsPerMySqlRestart = 150_000;

    /// <summary>The slow path copies all rows and compares them afterwards.</summary>
    private const long CopiedRowsPerRow = 10;

    /// <summary>Returns whether the slow path is faster than some changes, and would end no connection that is in use.</summary>
    public async Task<bool> IsLowerAsync(SqlSession session, List<TableChange> changes, SavedRows rows, CancellationToken cancellationToken)
    {
        var restart = session.Product.IsMySql ? RowsPerMySqlRestart : RowsPerMariaDbRestart;
        return changes.Sum(change => (long)change.Cost) > restart + (rows.Tables.Sum(saved => (long)saved.Rows.Count) / CopiedRowsPerRow)
            && !await locks.HasHeldConnectionAsync(session, cancellationToken).ConfigureAwait(false);
    }
}
