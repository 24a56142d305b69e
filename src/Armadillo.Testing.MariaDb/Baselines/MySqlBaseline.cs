using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>
/// Resets a MySQL server. It does not count the writes to each table reliably, so all tables are compared after each test, and after schema
/// statements all definitions. Tables, rows and counters are put back; any other difference, and any statement of an unknown kind,
/// restores the data directory.
/// </summary>
internal sealed class MySqlBaseline(SqlBaselines all) : WholeServerBaseline(all)
{
    /// <summary>The counters at the last two resets. A statement is counted when it begins, so the first comparison may miss it.</summary>
    private (Activity? BeforeLast, Activity? Last) _compared;

    protected override Task MarkAsync(CancellationToken cancellationToken)
    {
        _compared = default;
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
        for (var pass = 0; reason is null && pass < MaxPasses; pass++)
        {
            HashSet<TableName> restored = [];
            reason = await Databases.RestoreRowsAsync(session, Retry, restored, cancellationToken).ConfigureAwait(false);
            if (restored.Count == 0)
            {
                break;
            }

            await Locks.WaitForUsersAsync(session, restored, cancellationToken).ConfigureAwait(false);
        }

        return reason;
    }
}
