using Armadillo.Testing.MariaDb.Accounts;
using Armadillo.Testing.MariaDb.Copies;
using Armadillo.Testing.MariaDb.Ownership;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>
/// Resets the main database on a server that others run. The server's counters include their work, so all its definitions and tables are
/// compared after each test. Tables, rows and counters are put back; any other difference loads the database from a dump.
/// </summary>
internal sealed class DatabaseBaseline(SqlBaselines all) : SqlBaseline(all)
{
    private const int ProbesPerRequest = 50;

    private string _login = "";

    private Account Account => new(Server.User);

    private MainDatabase Proof => new(Server);

    private DatabaseTemplate Dump => new(Server, Path.Combine(StorageDirectory, "baseline.sql"));

    public override async Task<string?> TryResetAsync(CancellationToken cancellationToken)
    {
        var session = await Connection.GetAsync(cancellationToken).ConfigureAwait(false);
        if (await Proof.FindDoubtAsync(session, cancellationToken).ConfigureAwait(false) is { } doubt)
        {
            return doubt;
        }

        // The work of an application is no reason for the slow path, and here nothing tells its connections from those of tests.
        var query = LockHolders.GetBusyQuery(Server.User);
        var busy = Locks.Select(await session.QueryAsync(query, cancellationToken).ConfigureAwait(false));
        busy.RemoveWhere(connection => connection.IsTest is null || HasApplication);
        await EndConnectionsAsync(session, query, busy, cancellationToken).ConfigureAwait(false);
        var reason = await ReadLoginAsync(session, cancellationToken).ConfigureAwait(false) != _login
            ? "the user was changed"
            : await CompareDefinitionsAsync(session, cancellationToken).ConfigureAwait(false);
        if (reason is null)
        {
            await DeleteNewJobsAsync(session, cancellationToken).ConfigureAwait(false);
        }

        // A job that has read the rows of the test may write its result after they are gone, so that takes another pass.
        for (var pass = 0; reason is null && pass < MaxPasses; pass++)
        {
            if (!await WaitForTransactionsAsync(session, cancellationToken).ConfigureAwait(false))
            {
                return "a connection keeps a transaction or a lock open";
            }

            HashSet<TableName> restored = [];
            reason = await Databases.RestoreRowsAsync(session, written: null, Retry, restored, cancellationToken).ConfigureAwait(false);
            if (restored.Count == 0)
            {
                break;
            }
        }

        NoteScans();
        return reason;
    }

    public override async Task RestoreAsync(CancellationToken cancellationToken)
    {
        var session = await SqlSession.OpenAsync(Server, cancellationToken).ConfigureAwait(false);
        await using var disposesSession = session.ConfigureAwait(false);
        await Proof.ThrowIfInDoubtAsync(session, cancellationToken).ConfigureAwait(false);
        await Account.DisconnectAsync(session, database: null, cancellationToken).ConfigureAwait(false);
        await RememberCountersAsync(cancellationToken).ConfigureAwait(false);
        var positions = await Databases.Rows.ReadKeptPositionsAsync(_ => Task.FromResult(session), cancellationToken).ConfigureAwait(false);
        var drop = $"SET lock_wait_timeout = 10; DROP DATABASE IF EXISTS {SqlText.Quote(Server.Database)}";
        await session.ExecuteAsync(drop, cancellationToken).ConfigureAwait(false);
        await Dump.RestoreAsync(cancellationToken).ConfigureAwait(false);
        OnRestored();
        await Proof.MarkAgainAsync(session, cancellationToken).ConfigureAwait(false);
        await session.ExecuteAsync($"{string.Concat(positions)}DO 0", cancellationToken).ConfigureAwait(false);
        if (await TryResetAsync(cancellationToken).ConfigureAwait(false) is { } reason)
        {
            throw new InvalidOperationException($"the dump of {Instance.Name} does not restore the baseline: {reason}");
        }
    }

    protected override async Task CaptureAsync(SqlSession session, CancellationToken cancellationToken)
    {
        // Empties the caches of sequences, so that the first test gets the same ids as all.
        foreach (var table in (await TableCatalog.ReadAsync(session, cancellationToken).ConfigureAwait(false)).Where(t => t.IsSequence))
        {
            await session.ExecuteAsync($"FLUSH LOCAL TABLES {table.Name.Quoted}", cancellationToken).ConfigureAwait(false);
        }

        await CaptureDatabasesAsync(session, cancellationToken).ConfigureAwait(false);
        _login = await ReadLoginAsync(session, cancellationToken).ConfigureAwait(false);
        await Dump.SaveAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task<string> ReadLoginAsync(SqlSession session, CancellationToken cancellationToken) =>
        (await session.QueryAsync($"SHOW CREATE USER {Account.Quoted}", cancellationToken).ConfigureAwait(false))[0][0];

    /// <summary>
    /// Waits until each table has been free of transactions once. The views that name the holders of locks need a plugin or a setting that
    /// this server may lack, but a table that can be locked has none.
    /// </summary>
    private async Task<bool> WaitForTransactionsAsync(SqlSession session, CancellationToken cancellationToken)
    {
        try
        {
            var probes = Databases.Rows.Tables.Select(saved => $"LOCK TABLES {saved.Table.Name.Quoted} WRITE; UNLOCK TABLES;");
            foreach (var some in probes.Chunk(ProbesPerRequest))
            {
                await ProbeAsync(session, some, cancellationToken).ConfigureAwait(false);
            }

            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    /// <summary>Repeats the probes singly after a conflict, because a busy application may never leave all their tables free.</summary>
    private async Task ProbeAsync(SqlSession session, string[] probes, CancellationToken cancellationToken)
    {
        try
        {
            await session.ExecuteAsync(string.Concat(probes), cancellationToken).ConfigureAwait(false);
        }
        catch (MySqlException e) when (LockRetry.IsConflict(e))
        {
            foreach (var probe in probes)
            {
                await Retry.RunAsync(() => session.QueryAsync(probe, cancellationToken), cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
