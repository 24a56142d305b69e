using Armadillo.Testing.Kits;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>
/// Resets a server. Its counters say how much must be compared: after row statements only the written tables, after schema statements or
/// any doubt all definitions and tables. Only rows and counters are put back; any other difference, and any other statement, restores
/// the data directory.
/// </summary>
internal sealed class MariaDbBaseline : SqlBaseline
{
    private readonly LockHolders _locks;
    private GlobalVariables _variables = null!;
    private HashSet<string> _preparedTransactions = [];

    /// <summary>The counters when the server was last known to be at the baseline, and the launch that they belong to.</summary>
    private (Activity Activity, object? Run) _mark;

    /// <summary>Whether the mark may have counted changes that the baseline does not have.</summary>
    private bool _mustCompareAll;

    /// <summary>Whether only the start of applications has happened since the slow path.</summary>
    private bool _isRestored;

    public MariaDbBaseline(SqlBaselines all)
        : base(all) => _locks = new LockHolders(IsTestConnection, all.Time);

    protected override async Task CaptureAsync(SqlSession session, CancellationToken cancellationToken)
    {
        // Closes MyISAM and Aria tables for the copy, and empties the caches of sequences, so that the first test gets the same ids as all.
        await FlushTablesAsync(session, cancellationToken).ConfigureAwait(false);
        await CaptureDatabasesAsync(session, cancellationToken).ConfigureAwait(false);
        _variables = await GlobalVariables.CaptureAsync(session, cancellationToken).ConfigureAwait(false);
        _preparedTransactions = await ReadPreparedTransactionsAsync(session, cancellationToken).ConfigureAwait(false);
        await _locks.CaptureAsync(session, cancellationToken).ConfigureAwait(false);
        await SaveDataDirectoryAsync(["ibtmp1"], cancellationToken).ConfigureAwait(false);
        await MarkAsync(cancellationToken).ConfigureAwait(false);
    }

    public override async Task<string?> TryResetAsync(CancellationToken cancellationToken)
    {
        if (_mark.Run != Instance.GetLastRun())
        {
            return "the server was restarted, so it no longer knows what was changed";
        }

        var session = await Connection.GetAsync(cancellationToken).ConfigureAwait(false);
        return await EndTransactionsAsync(session, cancellationToken).ConfigureAwait(false)
            ?? await _variables.DescribeChangeAsync(session, cancellationToken).ConfigureAwait(false)
            ?? await ResetTablesAsync(session, cancellationToken).ConfigureAwait(false);
    }

    public override async Task RestoreAsync(CancellationToken cancellationToken)
    {
        var positions = await Databases.Rows.ReadKeptPositionsAsync(Connection.GetAsync, cancellationToken).ConfigureAwait(false);
        await Connection.DisposeAsync().ConfigureAwait(false);
        await base.RestoreAsync(cancellationToken).ConfigureAwait(false);
        ForgetKeptTables();

        // The data directory lacks global variables, the rows of MEMORY tables, and AUTO_INCREMENT values that no row has used.
        var session = await Connection.GetAsync(cancellationToken).ConfigureAwait(false);
        await _variables.RestoreAsync(session, cancellationToken).ConfigureAwait(false);
        await session.ExecuteAsync($"{string.Concat(positions)}DO 0", cancellationToken).ConfigureAwait(false);
        await MarkAsync(cancellationToken).ConfigureAwait(false);
        if (await ResetTablesAsync(session, cancellationToken).ConfigureAwait(false) is { } reason)
        {
            throw new InvalidOperationException($"the saved data directory of {Instance.Name} differs from the baseline: {reason}");
        }

        _isRestored = true;
    }

    private async Task MarkAsync(CancellationToken cancellationToken)
    {
        var session = await Connection.GetAsync(cancellationToken).ConfigureAwait(false);
        _mark = (await ReadActivityAsync(session, cancellationToken).ConfigureAwait(false), Instance.GetLastRun());
        _mustCompareAll = true;
    }

    private async Task<string?> EndTransactionsAsync(SqlSession session, CancellationToken cancellationToken)
    {
        if (_isRestored)
        {
            _isRestored = false;
            await _locks.CaptureAsync(session, cancellationToken).ConfigureAwait(false);
        }

        return await EndTransactionsAsync(session, _locks, _preparedTransactions, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>A job that has read the rows of the test may write its result after they are gone, so that takes another pass.</summary>
    private async Task<string?> ResetTablesAsync(SqlSession session, CancellationToken cancellationToken)
    {
        for (var pass = 1; ; pass++)
        {
            HashSet<TableName> restored = [];
            var reason = await ResetTablesOnceAsync(session, restored, cancellationToken).ConfigureAwait(false);
            if (reason is not null || restored.Count == 0 || pass == MaxPasses)
            {
                return reason;
            }

            await _locks.WaitForUsersAsync(session, restored, cancellationToken).ConfigureAwait(false);
            if (!await _mark.Activity.HaveOthersWrittenAsync(session, cancellationToken).ConfigureAwait(false))
            {
                return null;
            }
        }
    }

    /// <summary>Adds the tables that it finds changed to <paramref name="restored"/>.</summary>
    private async Task<string?> ResetTablesOnceAsync(SqlSession session, HashSet<TableName> restored, CancellationToken cancellationToken)
    {
        // Read first: whatever is written from here on, by an application or by the reset, is compared again after the next test.
        var activity = await ReadActivityAsync(session, cancellationToken).ConfigureAwait(false);
        if (activity.DescribeUnknownStatement(_mark.Activity) is { } statement)
        {
            return statement;
        }

        var hasSchemaStatements = activity.HasSchemaStatementsSince(_mark.Activity);
        if (hasSchemaStatements && await CompareDefinitionsAsync(session, cancellationToken).ConfigureAwait(false) is { } difference)
        {
            return difference;
        }

        var written = activity.GetWrittenTablesSince(_mark.Activity);
        var sequences = Databases.Rows.Sequences.ToHashSet();
        var candidates = hasSchemaStatements || _mustCompareAll || activity.HasUnattributedWritesSince(_mark.Activity, sequences)
            ? [.. Databases.Rows.Tables]
            : await Retry.RunAsync(() => Databases.Rows.FindCandidatesAsync(session, written, cancellationToken), cancellationToken)
                .ConfigureAwait(false);
        var names = candidates.ConvertAll(saved => saved.Table.Name);
        var reason = await Retry.RunAsync(
            () => Databases.Rows.RestoreAsync(session, candidates, restored, cancellationToken), cancellationToken).ConfigureAwait(false);
        if (reason is null)
        {
            await Databases.Counters.RestoreAsync(session, names, Retry, cancellationToken).ConfigureAwait(false);
            (_mark.Activity, _mustCompareAll) = (activity, false);
        }

        return reason;
    }
}
