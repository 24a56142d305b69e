using Armadillo.Testing.Kits;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Reset;

/// <summary>
/// Resets a server. Its counters say how much must be compared: after row statements only the written tables, after schema statements or
/// any doubt all definitions and tables. Only rows and counters are put back; any other difference, and any other statement, restores
/// the data directory.
/// </summary>
internal sealed class MariaDbBaseline : ServerBaseline, IAsyncDisposable
{
    /// <summary>An application that writes all the time must not keep the reset from ending.</summary>
    private const int MaxPasses = 3;

    private readonly BaselineSession _connection;
    private readonly LockRetry _retry;
    private readonly LockHolders _locks;
    private State _state = null!;

    /// <summary>The counters when the server was last known to be at the baseline, and the launch that they belong to.</summary>
    private (Activity Activity, object? Run) _mark;

    /// <summary>Whether the mark may have counted changes that the baseline does not have.</summary>
    private bool _mustCompareAll;

    /// <summary>Whether only the start of applications has happened since the slow path.</summary>
    private bool _isRestored;

    public MariaDbBaseline(Topology topology, Instance instance, TimeProvider time)
        : base(topology, instance)
    {
        _connection = new BaselineSession(instance);
        _retry = new LockRetry(time);
        _locks = new LockHolders(IsTestConnection, time);
    }

    public override async Task CaptureAsync(CancellationToken cancellationToken)
    {
        // Not the connection of the reset, which never waits for a lock.
        var session = await SqlSession.OpenAsync(Instance, cancellationToken).ConfigureAwait(false);
        await using var disposesSession = session.ConfigureAwait(false);

        // Closes MyISAM and Aria tables for the copy, and empties the caches of sequences, so that the first test gets the same ids as all.
        await session.ExecuteAsync("FLUSH LOCAL TABLES", cancellationToken).ConfigureAwait(false);
        var rows = await SavedRows.CaptureAsync(session, cancellationToken).ConfigureAwait(false);
        _state = new State(
            rows,
            await AutoIncrements.CaptureAsync(session, rows.Tables.Select(saved => saved.Table), cancellationToken).ConfigureAwait(false),
            await Definitions.ReadAsync(session, cancellationToken).ConfigureAwait(false),
            await GlobalVariables.CaptureAsync(session, cancellationToken).ConfigureAwait(false),
            await ReadPreparedTransactionsAsync(session, cancellationToken).ConfigureAwait(false));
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

        var session = await _connection.GetAsync(cancellationToken).ConfigureAwait(false);
        return await EndTransactionsAsync(session, cancellationToken).ConfigureAwait(false)
            ?? await FindChangedVariableAsync(session, cancellationToken).ConfigureAwait(false)
            ?? await ResetTablesAsync(session, cancellationToken).ConfigureAwait(false);
    }

    public override async Task RestoreAsync(CancellationToken cancellationToken)
    {
        var positions = await ReadKeptPositionsAsync(cancellationToken).ConfigureAwait(false);
        await _connection.DisposeAsync().ConfigureAwait(false);
        await base.RestoreAsync(cancellationToken).ConfigureAwait(false);

        // The data directory lacks global variables, the rows of MEMORY tables, and AUTO_INCREMENT values that no row has used.
        var session = await _connection.GetAsync(cancellationToken).ConfigureAwait(false);
        await _state.Variables.RestoreAsync(session, cancellationToken).ConfigureAwait(false);
        await session.ExecuteAsync($"{string.Concat(positions)}DO 0", cancellationToken).ConfigureAwait(false);
        await MarkAsync(cancellationToken).ConfigureAwait(false);
        if (await ResetTablesAsync(session, cancellationToken).ConfigureAwait(false) is { } reason)
        {
            throw new InvalidOperationException($"the saved data directory of {Instance.Name} differs from the baseline: {reason}");
        }

        _isRestored = true;
    }

    public override Task<IReadOnlyList<string>> DumpAsync(CancellationToken cancellationToken) =>
        ServerDump.CreateAsync(Instance, cancellationToken);

    public ValueTask DisposeAsync() => _connection.DisposeAsync();

    private static async Task<HashSet<string>> ReadPreparedTransactionsAsync(SqlSession session, CancellationToken cancellationToken) =>
        [.. (await session.QueryAsync("XA RECOVER FORMAT = 'SQL'", cancellationToken).ConfigureAwait(false)).Select(row => row[^1])];

    private async Task MarkAsync(CancellationToken cancellationToken)
    {
        var session = await _connection.GetAsync(cancellationToken).ConfigureAwait(false);
        _mark = (await Activity.ReadAsync(session, cancellationToken).ConfigureAwait(false), Instance.GetLastRun());
        _mustCompareAll = true;
    }

    private async Task<string?> EndTransactionsAsync(SqlSession session, CancellationToken cancellationToken)
    {
        if (_isRestored)
        {
            _isRestored = false;
            await _locks.CaptureAsync(session, cancellationToken).ConfigureAwait(false);
        }

        var (ended, hasUnknown) = await _locks.EndAsync(session, cancellationToken).ConfigureAwait(false);
        if (ended > 0)
        {
            Note($"{ended} connection{(ended == 1 ? "" : "s")} to {Instance.Name} with an open transaction or a lock ended");
        }

        var prepared = await ReadPreparedTransactionsAsync(session, cancellationToken).ConfigureAwait(false);
        return hasUnknown ? "a connection that may belong to the test keeps a transaction or a lock open"
            : prepared.SetEquals(_state.PreparedTransactions) ? null
            : "the prepared XA transactions changed";
    }

    private async Task<string?> FindChangedVariableAsync(SqlSession session, CancellationToken cancellationToken) =>
        await _state.Variables.FindChangedAsync(session, cancellationToken).ConfigureAwait(false) is [var name, ..]
            ? $"the global variable {name.ToLowerInvariant()} was changed"
            : null;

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
        var activity = await Activity.ReadAsync(session, cancellationToken).ConfigureAwait(false);
        if (activity.FindUnknownStatement(_mark.Activity) is { } statement)
        {
            return $"a statement of the kind {statement.Replace('_', ' ').ToUpperInvariant()} was run";
        }

        var hasSchemaStatements = activity.HasSchemaStatementsSince(_mark.Activity);
        if (hasSchemaStatements)
        {
            var definitions = await _retry.RunAsync(() => Definitions.ReadAsync(session, cancellationToken), cancellationToken)
                .ConfigureAwait(false);
            if (definitions.DescribeDifference(_state.Definitions) is { } difference)
            {
                return difference;
            }
        }

        var written = activity.GetWrittenTablesSince(_mark.Activity);
        var sequences = _state.Rows.Tables.Where(saved => saved.Table.IsSequence).Select(saved => saved.Table.Name).ToHashSet();
        var candidates = hasSchemaStatements || _mustCompareAll || activity.HasUnattributedWritesSince(_mark.Activity, sequences)
            ? [.. _state.Rows.Tables]
            : await _retry.RunAsync(() => _state.Rows.FindCandidatesAsync(session, written, cancellationToken), cancellationToken)
                .ConfigureAwait(false);
        var names = candidates.ConvertAll(saved => saved.Table.Name);
        var reason = await _retry.RunAsync(
            () => _state.Rows.RestoreAsync(session, candidates, restored, cancellationToken), cancellationToken).ConfigureAwait(false);
        if (reason is null)
        {
            await _state.Counters.RestoreAsync(session, names, _retry, cancellationToken).ConfigureAwait(false);
            (_mark.Activity, _mustCompareAll) = (activity, false);
        }

        return reason;
    }

    /// <summary>Returns the statements that advance sequences again whose ids code in the test process may still hold.</summary>
    private async Task<List<string>> ReadKeptPositionsAsync(CancellationToken cancellationToken)
    {
        var statements = new List<string>();
        foreach (var name in _state.Rows.Tables.Where(saved => saved.KeepsPosition).Select(saved => saved.Table.Name.Quoted))
        {
            try
            {
                var session = await _connection.GetAsync(cancellationToken).ConfigureAwait(false);
                var rows = await session.QueryAsync($"SELECT next_not_cached_value, cycle_count FROM {name}", cancellationToken)
                    .ConfigureAwait(false);
                statements.AddRange(rows.Select(row => $"DO SETVAL({name}, {row[0]}, 0, {row[1]});"));
            }
            catch (MySqlException)
            {
                // The test has dropped the sequence or locked the kit out, and the slow path must work from any state.
            }
        }

        return statements;
    }

    private sealed record State(
        SavedRows Rows, AutoIncrements Counters, Definitions Definitions, GlobalVariables Variables, HashSet<string> PreparedTransactions);
}
