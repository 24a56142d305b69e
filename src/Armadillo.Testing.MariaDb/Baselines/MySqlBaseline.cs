using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>
/// Resets a MySQL server. It compares only the written tables if its counters account for every write. They do not after a query that has
/// filled an internal temporary table, or a write to a partitioned one, so all tables are compared then, and after schema statements all
/// definitions. Tables, rows and counters are put back; any other difference, and any statement of an unknown kind, restores the data
/// directory.
/// </summary>
internal sealed class MySqlBaseline(SqlBaselines all) : WholeServerBaseline(all)
{
    /// <summary>The counters at the last two resets. A statement is counted when it begins, so the first comparison may miss it.</summary>
    private (Activity? BeforeLast, Activity? Last) _compared;

    /// <summary>The attempts before the last comparison of rows; null if the next one must cover all tables.</summary>
    private WriteAttempts? _attempts;

    protected override Task MarkAsync(CancellationToken cancellationToken)
    {
        _compared = default;
        _attempts = null;
        return base.MarkAsync(cancellationToken);
    }

    /// <summary>A job that has read the rows of the test may write its result after they are gone, so that takes another pass.</summary>
    protected override async Task<string?> ResetTablesAsync(SqlSession session, ServerCheck check, CancellationToken cancellationToken)
    {
        var mayDiffer = _compared.BeforeLast is null || check.Activity.HasSchemaStatementsSince(_compared.BeforeLast)
            || await Retry.RunAsync(() => Databases.Definitions.MayHaveUncountedChangeAsync(session, cancellationToken), cancellationToken)
                .ConfigureAwait(false);
        var reason = mayDiffer ? await CompareDefinitionsAsync(session, cancellationToken).ConfigureAwait(false) : null;

        // A schema statement that is still running, or waiting for a lock, will not be counted again.
        _compared = reason is null && check is { Holders: [], HasRunningStatement: false } ? (_compared.Last, check.Activity) : default;
        if (mayDiffer || Connection.LastRestored != this)
        {
            _attempts = null;
        }

        Connection.LastRestored = this;
        for (var pass = 0; reason is null && pass < MaxPasses; pass++)
        {
            HashSet<TableName> restored = [];
            reason = await RestoreRowsAsync(session, restored, cancellationToken).ConfigureAwait(false);
            if (restored.Count == 0)
            {
                break;
            }

            await Locks.WaitForUsersAsync(session, restored, cancellationToken).ConfigureAwait(false);
        }

        return reason;
    }

    private async Task<string?> RestoreRowsAsync(SqlSession session, HashSet<TableName> restored, CancellationToken cancellationToken)
    {
        var earlier = Interlocked.Exchange(ref _attempts, null);
        var attempts = await WriteAttempts.ReadOfOthersAsync(session, Connection.StatusRows, cancellationToken).ConfigureAwait(false);
        var written = earlier is null ? null : attempts?.FindTablesSince(earlier);
        var isExact = written?.TrueForAll(IsCountedExactly) is true;
        var reason = await Databases.RestoreRowsAsync(session, isExact ? written : null, Retry, restored, cancellationToken)
            .ConfigureAwait(false);
        _attempts = reason is null ? attempts : null;
        return reason;
    }

    /// <summary>
    /// The performance schema may spell a name in another case. It also counts a row that no partition accepts, which the total does not,
    /// so that could make up for an uncounted write.
    /// </summary>
    private bool IsCountedExactly(TableName table) =>
        Databases.Definitions.Tables.TryGetValue(table, out var statement) && !statement.Contains("PARTITION BY", StringComparison.Ordinal);
}
