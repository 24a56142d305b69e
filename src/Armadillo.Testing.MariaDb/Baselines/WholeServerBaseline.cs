using Armadillo.Testing.Kits;
using Armadillo.Testing.MariaDb.Sql;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>What the resets of a MariaDB and of a MySQL server have in common: all but the way in which they find changed tables.</summary>
internal abstract class WholeServerBaseline(SqlBaselines all) : SqlBaseline(all)
{
    private GlobalVariables _variables = null!;
    private SchemaObjects _objects = null!;
    private HashSet<string> _preparedTransactions = [];

    /// <summary>The launch that <see cref="Mark"/> belongs to.</summary>
    private object? _markedRun;

    /// <summary>Whether only the start of applications has happened since the slow path.</summary>
    private bool _isRestored;

    /// <summary>The counters when the server was last known to be at the baseline.</summary>
    protected Activity Mark { get; set; } = null!;

    /// <summary>Whether the counters have begun anew since <see cref="Mark"/>.</summary>
    protected bool WasRestarted => _markedRun != Instance.GetLastRun();

    public sealed override async Task<string?> TryResetAsync(CancellationToken cancellationToken)
    {
        if (WasRestarted)
        {
            return "the server was restarted, so it no longer knows what was changed";
        }

        await DropUnusedDatabasesAsync(cancellationToken).ConfigureAwait(false);
        var session = await Connection.GetAsync(cancellationToken).ConfigureAwait(false);
        if (_isRestored)
        {
            _isRestored = false;
            await Locks.CaptureAsync(session, cancellationToken).ConfigureAwait(false);
        }

        var check = await CheckAsync(session, _variables, cancellationToken).ConfigureAwait(false);
        if (Locks.Select(check.Holders) is { Count: > 0 } holders)
        {
            var query = LockHolders.GetHoldersQuery(session);
            if (await EndConnectionsAsync(session, query, holders, cancellationToken).ConfigureAwait(false) is { } obstacle)
            {
                return obstacle;
            }

            // They may have done anything meanwhile.
            check = await CheckAsync(session, _variables, cancellationToken).ConfigureAwait(false);
        }

        if (!check.PreparedTransactions.SetEquals(_preparedTransactions))
        {
            return "the prepared XA transactions changed";
        }

        await DeleteNewJobsAsync(session, cancellationToken).ConfigureAwait(false);
        var reason = await _variables.DescribeChangeAsync(session, check.Variables, cancellationToken).ConfigureAwait(false)
            ?? check.Activity.DescribeUnknownStatement(Mark)
            ?? await ResetTablesAsync(session, check, cancellationToken).ConfigureAwait(false);
        NoteScans();
        return reason;
    }

    public sealed override async Task RestoreAsync(CancellationToken cancellationToken)
    {
        await RememberCountersAsync(cancellationToken).ConfigureAwait(false);
        var positions = await ReadKeptPositionsAsync(cancellationToken).ConfigureAwait(false);
        await Connection.DisposeAsync().ConfigureAwait(false);
        await base.RestoreAsync(cancellationToken).ConfigureAwait(false);
        OnRestored();

        // The data directory lacks global variables, the rows of MEMORY tables, and MariaDB's AUTO_INCREMENT values that no row has used.
        var session = await Connection.GetAsync(cancellationToken).ConfigureAwait(false);
        await _variables.RestoreAsync(session, cancellationToken).ConfigureAwait(false);
        await session.ExecuteAsync($"{string.Concat(positions)}DO 0", cancellationToken).ConfigureAwait(false);
        await MarkAsync(cancellationToken).ConfigureAwait(false);
        var check = await CheckAsync(session, _variables, cancellationToken).ConfigureAwait(false);
        if (await ResetTablesAsync(session, check, cancellationToken).ConfigureAwait(false) is { } reason)
        {
            throw new InvalidOperationException($"the saved data directory of {Instance.Name} differs from the baseline: {reason}");
        }

        _isRestored = true;
    }

    public sealed override async Task<bool> HasNewObjectsAsync(CancellationToken cancellationToken)
    {
        if (WasRestarted)
        {
            return false;
        }

        await DropUnusedDatabasesAsync(cancellationToken).ConfigureAwait(false);
        var session = await Connection.GetAsync(cancellationToken).ConfigureAwait(false);
        return (await ReadActivityAsync(session, cancellationToken).ConfigureAwait(false)).HasSchemaStatementsSince(Mark)
            && await FindDropStatementsAsync(session, cancellationToken).ConfigureAwait(false) is [_, ..];
    }

    public sealed override async Task DropNewObjectsAsync(CancellationToken cancellationToken)
    {
        // Not the connection of the reset, whose statements are not counted: other baselines must notice that their tables are gone.
        var session = await SqlSession.OpenAsync(Server, cancellationToken).ConfigureAwait(false);
        await using var disposesSession = session.ConfigureAwait(false);

        // A restart is faster than a long wait for a transaction that the class has left open.
        await session.ExecuteAsync("SET lock_wait_timeout = 2", cancellationToken).ConfigureAwait(false);
        foreach (var statement in await FindDropStatementsAsync(session, cancellationToken).ConfigureAwait(false))
        {
            await session.ExecuteAsync(statement, cancellationToken).ConfigureAwait(false);
        }
    }

    protected sealed override async Task CaptureAsync(SqlSession session, CancellationToken cancellationToken)
    {
        // Closes MyISAM and Aria tables for the copy, and empties the caches of sequences, so that the first test gets the same ids as all.
        await FlushTablesAsync(session, cancellationToken).ConfigureAwait(false);
        await CaptureDatabasesAsync(session, cancellationToken).ConfigureAwait(false);
        _objects = await SchemaObjects.ReadAsync(session, Server.KeepsNewObjects, cancellationToken).ConfigureAwait(false);
        _variables = await GlobalVariables.CaptureAsync(session, cancellationToken).ConfigureAwait(false);
        _preparedTransactions = (await CheckAsync(session, _variables, cancellationToken).ConfigureAwait(false)).PreparedTransactions;
        await Locks.CaptureAsync(session, cancellationToken).ConfigureAwait(false);
        if (Databases.Rows.Sequences.Any())
        {
            // No commit writes the row of a new sequence to the log, and a copy without that row cannot be read.
            await FlushLogsAsync(session, cancellationToken).ConfigureAwait(false);
        }

        await SaveDataDirectoryAsync(["ibtmp1"], cancellationToken).ConfigureAwait(false);
        await MarkAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Puts back rows and counters, after a check that has just been made.</summary>
    /// <returns>Why the slow path is needed; <see langword="null"/> when it is not.</returns>
    protected abstract Task<string?> ResetTablesAsync(SqlSession session, ServerCheck check, CancellationToken cancellationToken);

    /// <summary>Returns the statements that take the sequences which no reset sets back to where they are now.</summary>
    protected virtual Task<List<string>> ReadKeptPositionsAsync(CancellationToken cancellationToken) => Task.FromResult<List<string>>([]);

    protected virtual async Task MarkAsync(CancellationToken cancellationToken)
    {
        var session = await Connection.GetAsync(cancellationToken).ConfigureAwait(false);
        Mark = await ReadActivityAsync(session, cancellationToken).ConfigureAwait(false);
        _markedRun = Instance.GetLastRun();
    }

    private async Task<List<string>> FindDropStatementsAsync(SqlSession session, CancellationToken cancellationToken) =>
        (await SchemaObjects.ReadAsync(session, Server.KeepsNewObjects, cancellationToken).ConfigureAwait(false))
            .FindDropStatements(_objects);
}
