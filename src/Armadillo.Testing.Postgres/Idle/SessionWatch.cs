using System.Globalization;
using Armadillo.Testing.Idle;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Databases;
using Armadillo.Testing.Postgres.Existing;
using Npgsql;

namespace Armadillo.Testing.Postgres.Idle;

/// <summary>Tells the open transactions that are work from those that only hold a lock or wait for one, as in a leader election.</summary>
internal sealed class SessionWatch(PostgresServer server)
{
    /// <summary>
    /// A transaction that ends within 50 ms shows by its effects, and one that waits for a lock by the holder of that lock. A row lock
    /// assigns an ID, as a write does.
    /// </summary>
    private const string SessionQuery = $"""
        SELECT pid, datname::text, concat(left(query, 80)), concat(state_change), backend_xid IS NOT NULL, CASE
            WHEN coalesce(xact_start > clock_timestamp() - interval '50 ms', true) OR wait_event_type = 'Lock' THEN 'None'
            WHEN state = 'active' THEN 'Running'
            WHEN state_change > clock_timestamp() - interval '2 s' THEN 'Paused'
            ELSE 'Resting' END
        FROM pg_stat_activity
        WHERE backend_type = 'client backend' AND application_name <> '{PostgresAccess.ApplicationName}' AND datname IS NOT NULL
        """;

    /// <summary>The locks of a session stay the same until its next statement.</summary>
    private readonly Dictionary<(int Pid, string StateChange), List<TableLock>> _locks = [];
    private readonly ResourceOwner? _waiter = ResourceOwner.Current;
    private HashSet<string>? _ownDatabases;

    private enum TransactionState
    {
        None,
        Running,
        Paused,
        Resting,
    }

    /// <summary>The databases whose activity does not concern the test that is waiting.</summary>
    public List<string> OfOtherTests => server.ListDatabasesBeside(_waiter);

    /// <returns>The databases that have a client.</returns>
    public async Task<IEnumerable<string>> ReadAsync(ActivitySample sample, CancellationToken cancellationToken)
    {
        var sessions = await server.SuperuserClient.QueryAsync(SessionQuery, ReadSession, cancellationToken).ConfigureAwait(false);
        if (server.Instance.Plan.Lease is PostgresLease lease)
        {
            // The other databases of an existing server belong to somebody else.
            _ownDatabases ??= [.. (await server.SuperuserClient.QueryAsync(ServerDatabase.Query, ServerDatabase.Read, cancellationToken)
                .ConfigureAwait(false)).Where(lease.Databases.Contains).Select(database => database.Name)];
            sessions.RemoveAll(session => !_ownDatabases.Contains(session.Database));
        }

        var ofOtherTests = OfOtherTests;
        sessions.RemoveAll(session => ofOtherTests.Contains(session.Database));
        sample.HasClients = sessions.Count > 0;
        sample.AddConnections(string.Join(' ', sessions.Select(session => session.Pid).Order()));
        foreach (var session in sessions.Where(session => session.State != TransactionState.None))
        {
            await AddTransactionAsync(session, sample, cancellationToken).ConfigureAwait(false);
        }

        return sessions.Select(session => session.Database);
    }

    private static Session ReadSession(NpgsqlDataReader row) => new(
        row.GetInt32(0),
        row.GetString(1),
        row.GetString(2).ReplaceLineEndings(" "),
        row.GetString(3),
        row.GetBoolean(4),
        Enum.Parse<TransactionState>(row.GetString(5)));

    private async Task AddTransactionAsync(Session session, ActivitySample sample, CancellationToken cancellationToken)
    {
        var description = $"a transaction is open in database {session.Database} ({session.Statement})";
        if (session is { State: TransactionState.Running, HasId: true })
        {
            sample.AddPendingWrites(description);
            return;
        }

        if (session.State == TransactionState.Running)
        {
            sample.AddPending(description);
            return;
        }

        var locks = session.HasId ? await ReadLocksAsync(session, cancellationToken).ConfigureAwait(false) : [];
        var watched = locks.FindAll(held => !server.Exclusions.Contains(held.Names));
        if (watched.Exists(held => held.IsWrite))
        {
            sample.AddPendingWrites(description);
        }
        else if (watched.Count > 0)
        {
            // A leader holds its lease like this, and so does a worker its job.
            sample.AddRecurring(description, watched[0].Names.FirstOrDefault());
        }
        else if (locks.Count == 0 && session.State == TransactionState.Paused)
        {
            sample.AddRecurring(description, exclusion: null);
        }
    }

    private async Task<List<TableLock>> ReadLocksAsync(Session session, CancellationToken cancellationToken)
    {
        if (_locks.TryGetValue((session.Pid, session.StateChange), out var known))
        {
            return known;
        }

        // A table that the transaction has created has no row in pg_class yet.
        var query = string.Create(
            CultureInfo.InvariantCulture,
            $"""
            SELECT mode <> 'RowShareLock', {WatchedTable.ExclusionNames} FROM pg_locks LEFT JOIN pg_class c ON c.oid = relation
            WHERE pid = {session.Pid} AND granted AND locktype IN ('relation', 'object') AND mode <> 'AccessShareLock'
                AND coalesce(c.relkind, 'r') NOT IN ('i', 'I', 'S', 't')
            """);
        var connection = await server.Access.OpenForResetAsync(session.Database, cancellationToken).ConfigureAwait(false);
        await using var closesConnection = connection.ConfigureAwait(false);
        return _locks[(session.Pid, session.StateChange)] = await connection
            .QueryAsync(query, row => new TableLock(row.GetBoolean(0), row.GetFieldValue<string[]>(1)), cancellationToken)
            .ConfigureAwait(false);
    }

    private sealed record Session(int Pid, string Database, string Statement, string StateChange, bool HasId, TransactionState State);

    private sealed record TableLock(bool IsWrite, string[] Names);
}
