using Armadillo.Testing.Kits;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>
/// Resets a MySQL server. It does not count the writes to each table reliably, so all definitions and tables are compared after each test.
/// Only rows and counters are put back; any other difference, and any statement of an unknown kind, restores the data directory.
/// </summary>
internal sealed class MySqlBaseline : SqlBaseline
{
    private readonly LockHolders _locks;
    private GlobalVariables _variables = null!;
    private HashSet<string> _preparedTransactions = [];

    /// <summary>The counters when the server was last known to be at the baseline, and the launch that they belong to.</summary>
    private (Activity Activity, object? Run) _mark;

    /// <summary>Whether only the start of applications has happened since the slow path.</summary>
    private bool _isRestored;

    public MySqlBaseline(SqlBaselines all)
        : base(all) => _locks = new LockHolders(IsTestConnection, all.Time);

    public override async Task<string?> TryResetAsync(CancellationToken cancellationToken)
    {
        if (_mark.Run != Instance.GetLastRun())
        {
            return "the server was restarted, so it no longer knows what was changed";
        }

        var session = await Connection.GetAsync(cancellationToken).ConfigureAwait(false);
        if (_isRestored)
        {
            _isRestored = false;
            await _locks.CaptureAsync(session, cancellationToken).ConfigureAwait(false);
        }

        return await EndTransactionsAsync(session, _locks, _preparedTransactions, cancellationToken).ConfigureAwait(false)
            ?? await _variables.DescribeChangeAsync(session, cancellationToken).ConfigureAwait(false)
            ?? (await ReadActivityAsync(session, cancellationToken).ConfigureAwait(false)).DescribeUnknownStatement(_mark.Activity)
            ?? await ResetTablesAsync(session, cancellationToken).ConfigureAwait(false);
    }

    public override async Task RestoreAsync(CancellationToken cancellationToken)
    {
        await Connection.DisposeAsync().ConfigureAwait(false);
        await base.RestoreAsync(cancellationToken).ConfigureAwait(false);
        ForgetKeptTables();

        // The data directory lacks global variables and the rows of MEMORY tables.
        var session = await Connection.GetAsync(cancellationToken).ConfigureAwait(false);
        await _variables.RestoreAsync(session, cancellationToken).ConfigureAwait(false);
        await MarkAsync(cancellationToken).ConfigureAwait(false);
        if (await ResetTablesAsync(session, cancellationToken).ConfigureAwait(false) is { } reason)
        {
            throw new InvalidOperationException($"the saved data directory of {Instance.Name} differs from the baseline: {reason}");
        }

        _isRestored = true;
    }

    protected override async Task CaptureAsync(SqlSession session, CancellationToken cancellationToken)
    {
        // Closes MyISAM tables for the copy.
        await FlushTablesAsync(session, cancellationToken).ConfigureAwait(false);
        await CaptureDatabasesAsync(session, cancellationToken).ConfigureAwait(false);
        _variables = await GlobalVariables.CaptureAsync(session, cancellationToken).ConfigureAwait(false);
        _preparedTransactions = await ReadPreparedTransactionsAsync(session, cancellationToken).ConfigureAwait(false);
        await _locks.CaptureAsync(session, cancellationToken).ConfigureAwait(false);
        await SaveDataDirectoryAsync(["ibtmp1"], cancellationToken).ConfigureAwait(false);
        await MarkAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task MarkAsync(CancellationToken cancellationToken)
    {
        var session = await Connection.GetAsync(cancellationToken).ConfigureAwait(false);
        _mark = (await ReadActivityAsync(session, cancellationToken).ConfigureAwait(false), Instance.GetLastRun());
    }

    /// <summary>A job that has read the rows of the test may write its result after they are gone, so that takes another pass.</summary>
    private async Task<string?> ResetTablesAsync(SqlSession session, CancellationToken cancellationToken)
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

            await _locks.WaitForUsersAsync(session, restored, cancellationToken).ConfigureAwait(false);
        }

        return reason;
    }
}
