using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>
/// Resets a server. Its counters say how much must be compared: after row statements only the written tables, after schema statements or
/// any doubt all definitions and tables. Tables, rows and counters are put back; any other difference, and any other statement, restores
/// the data directory.
/// </summary>
internal sealed class MariaDbBaseline(SqlBaselines all) : WholeServerBaseline(all)
{
    /// <summary>Whether the mark may have counted changes that the baseline does not have.</summary>
    private bool _mustCompareAll;

    /// <summary>The attempts before the last reset that has met an unattributed write. Other resets do not pay for reading them.</summary>
    private WriteAttempts? _attempts;

    public override async Task<IReadOnlyCollection<string>?> FindWrittenTablesAsync(CancellationToken cancellationToken)
    {
        if (WasRestarted)
        {
            return null;
        }

        var session = await Connection.GetAsync(cancellationToken).ConfigureAwait(false);
        var activity = await ReadActivityAsync(session, cancellationToken).ConfigureAwait(false);
        if (activity.HasSchemaStatementsSince(Mark) || activity.HasUnattributedWritesSince(Mark, Databases.Rows.Sequences.ToHashSet()))
        {
            return null;
        }

        var written = activity.GetWrittenTablesSince(Mark).ToList();
        var candidates = await Databases.Rows.FindCandidatesAsync(session, written, cancellationToken).ConfigureAwait(false);
        return [.. candidates.Select(saved => saved.Table.Name).Union(written).Select(table => table.Name)];
    }

    protected override Task<List<string>> ReadKeptPositionsAsync(CancellationToken cancellationToken) =>
        Databases.Rows.ReadKeptPositionsAsync(Connection.GetAsync, cancellationToken);

    protected override Task MarkAsync(CancellationToken cancellationToken)
    {
        _mustCompareAll = true;
        _attempts = null;
        return base.MarkAsync(cancellationToken);
    }

    /// <summary>A job that has read the rows of the test may write its result after they are gone, so that takes another pass.</summary>
    protected override async Task<string?> ResetTablesAsync(SqlSession session, ServerCheck check, CancellationToken cancellationToken)
    {
        var activity = check.Activity;
        for (var pass = 1; ; pass++)
        {
            HashSet<TableName> restored = [];
            var reason = await ResetTablesOnceAsync(session, activity, restored, cancellationToken).ConfigureAwait(false);
            if (reason is not null || restored.Count == 0 || pass == MaxPasses)
            {
                return reason;
            }

            await Locks.WaitForUsersAsync(session, restored, cancellationToken).ConfigureAwait(false);
            if (!await Mark.HaveOthersWrittenAsync(session, cancellationToken).ConfigureAwait(false))
            {
                return null;
            }

            activity = await ReadActivityAsync(session, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Adds the tables that it finds changed to <paramref name="restored"/>.</summary>
    private async Task<string?> ResetTablesOnceAsync(
        SqlSession session, Activity activity, HashSet<TableName> restored, CancellationToken cancellationToken)
    {
        if (activity.DescribeUnknownStatement(Mark) is { } statement)
        {
            return statement;
        }

        var hasSchemaStatements = activity.HasSchemaStatementsSince(Mark);
        if (hasSchemaStatements && await CompareDefinitionsAsync(session, cancellationToken).ConfigureAwait(false) is { } difference)
        {
            return difference;
        }

        var written = activity.GetWrittenTablesSince(Mark);
        var attempts = _attempts;
        var comparesAll = hasSchemaStatements || _mustCompareAll;
        if (activity.HasUnattributedWritesSince(Mark, Databases.Rows.Sequences.ToHashSet()))
        {
            attempts = await WriteAttempts.ReadAsync(session, cancellationToken).ConfigureAwait(false);
            var attempted = _attempts is null ? null : attempts?.FindTablesSince(_attempts);
            comparesAll |= attempted is null;
            written = written.Union(attempted ?? []);
        }

        var reason = await Databases.RestoreRowsAsync(session, comparesAll ? null : written, Retry, restored, cancellationToken)
            .ConfigureAwait(false);
        if (reason is null)
        {
            // Whatever was written since it was read, by an application or by the reset, is compared again after the next test.
            Mark = activity;
            _mustCompareAll = false;
            _attempts = attempts;
        }

        return reason;
    }
}
