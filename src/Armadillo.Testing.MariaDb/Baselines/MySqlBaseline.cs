using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>
/// Resets a MySQL server. It does not count the writes to each table reliably, so all definitions and tables are compared after each test.
/// Only rows and counters are put back; any other difference, and any statement of an unknown kind, restores the data directory.
/// </summary>
internal sealed class MySqlBaseline(SqlBaselines all) : WholeServerBaseline(all)
{
    protected override async Task<string?> ResetAfterTestAsync(SqlSession session, CancellationToken cancellationToken) =>
        (await ReadActivityAsync(session, cancellationToken).ConfigureAwait(false)).DescribeUnknownStatement(Mark)
            ?? await ResetTablesAsync(session, cancellationToken).ConfigureAwait(false);

    /// <summary>A job that has read the rows of the test may write its result after they are gone, so that takes another pass.</summary>
    protected override async Task<string?> ResetTablesAsync(SqlSession session, CancellationToken cancellationToken)
    {
        var reason = await CompareDefinitionsAsync(session, cancellationToken).ConfigureAwait(false);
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
