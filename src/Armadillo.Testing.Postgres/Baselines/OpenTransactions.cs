using System.Globalization;
using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>Deals with the transactions and statements that began during a test and have not ended with it.</summary>
/// <param name="client">The server.</param>
/// <param name="isTestConnection">Whether a client port belongs to the tests; null when that is not known.</param>
/// <param name="pgBouncer">Knows the clients behind its own connections; null when there is no PgBouncer.</param>
internal sealed class OpenTransactions(SuperuserClient client, Func<int, bool?> isTestConnection, PgBouncerBaseline? pgBouncer)
{
    private static readonly TimeSpan _pollInterval = TimeSpan.FromMilliseconds(5);

    /// <summary>The server's time in microseconds. A connection that is older stands for an application, wherever it comes from.</summary>
    private long _capturedAt;

    /// <summary>The same for the end of the test before.</summary>
    private long _checkedAt;

    /// <summary>The clients of PgBouncer that stand for applications in the same way.</summary>
    private List<PooledClient> _capturedClients = [];

    public async Task CaptureAsync(CancellationToken cancellationToken)
    {
        _capturedAt = _checkedAt = (await client.QueryAsync(CreateClockQuery(), cancellationToken).ConfigureAwait(false))[0];
        _capturedClients = pgBouncer is null ? [] : await pgBouncer.ListClientsAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns the queries that list them. Both must run in one transaction.</summary>
    /// <param name="databases">The OIDs of the databases that are reset.</param>
    public TransactionList CreateList(IEnumerable<uint> databases)
    {
        // A procedure that commits begins new transactions within its statement. One that has committed counts as a writer.
        const string Began = "least(xact_start, query_start)";
        var sql = string.Create(
            CultureInfo.InvariantCulture,
            $"""
            SELECT pid, coalesce(client_port, -1), backend_xid IS NOT NULL OR coalesce(query_start < xact_start, false),
                {ToMicroseconds("backend_start")} > $1,
                least({ToMicroseconds(Began)}, nullif($3, 0)) < {ToMicroseconds("clock_timestamp() - interval '1 second'")},
                state LIKE 'idle%'
            FROM pg_stat_get_activity(NULL)
            WHERE backend_type = 'client backend' AND application_name <> '{PostgresAccess.ApplicationName}'
                AND datid IN ({string.Join(", ", databases)}) AND (xact_start IS NOT NULL OR state = 'active')
                AND ({ToMicroseconds(Began)} BETWEEN $2 AND coalesce(nullif($3, 0), {ToMicroseconds("now()")})
                    OR (state = 'active' AND pid = ANY ($4::text::integer[])))
            """);
        var begin = _checkedAt;
        return new TransactionList(CreateClockQuery(), CreateQuery(end: 0, followed: []), CreateQuery);

        BatchedQuery<OpenSession> CreateQuery(long end, IEnumerable<int> followed) =>
            new(sql, OpenSession.Read, _capturedAt, begin, end, $"{{{string.Join(',', followed)}}}");
    }

    /// <summary>
    /// Gives them a second to end, so that the reset also undoes what a test has set off in the background. Then ends those of the test.
    /// </summary>
    /// <param name="list">The list, whose queries have run.</param>
    /// <param name="sharesPools">Whether tests can borrow connections from the pool of an application in the test process.</param>
    /// <param name="note">Gets what the output of the test should say.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>Why the slow path is needed; null when it is not.</returns>
    public async Task<string?> SettleAsync(
        TransactionList list, bool sharesPools, Action<string> note, CancellationToken cancellationToken)
    {
        _checkedAt = list.Clock.Rows[0];
        var sessions = list.Sessions.Rows;
        var ofTest = sessions.ToDictionary(session => session.Pid, session => session.IsNew ? isTestConnection(session.Port) : false);
        if (sessions.Count > 0 && pgBouncer is not null)
        {
            foreach (var pooled in await pgBouncer.ListClientsAsync(cancellationToken).ConfigureAwait(false))
            {
                if (pooled.Pid is { } pid)
                {
                    var isOld = _capturedClients.Exists(old => (old.Port, old.ConnectTime) == (pooled.Port, pooled.ConnectTime));
                    ofTest[pid] = isOld ? false : pgBouncer.IsTestClient(pooled);
                }
            }
        }

        while (sessions.Exists(session => !session.IsOld && (session.HasWritten || ofTest.GetValueOrDefault(session.Pid) == true)))
        {
            await Task.Delay(_pollInterval, TimeProvider.System, cancellationToken).ConfigureAwait(false);

            // Each statement of a batch begins anew, as do those of an application that is always busy.
            var batches = sessions.Select(session => session.Pid).Where(pid => !sharesPools && ofTest.GetValueOrDefault(pid) == true);
            sessions = await client.QueryAsync(list.Repeat(_checkedAt, batches), cancellationToken).ConfigureAwait(false);
        }

        // Such a connection is as old as the application, but a transaction that has written and then stands still was forgotten.
        foreach (var session in sessions.Where(session => sharesPools && session is { HasWritten: true, IsIdle: true, IsNew: false }))
        {
            ofTest[session.Pid] = isTestConnection(session.Port) == true;
        }

        foreach (var session in sessions.Where(session => ofTest.GetValueOrDefault(session.Pid) == true))
        {
            var statement = string.Create(CultureInfo.InvariantCulture, $"SELECT pg_terminate_backend({session.Pid}, 5000)");
            await client.ExecuteAsync([statement], cancellationToken).ConfigureAwait(false);
            note(session.IsIdle
                ? "a transaction that the test left open was rolled back"
                : "a statement that the test left running was ended");
        }

        return sessions.Exists(session => session.HasWritten && ofTest.GetValueOrDefault(session.Pid) is null)
            ? "a transaction is still open, and it may belong to the test"
            : null;
    }

    private static string ToMicroseconds(string time) => $"(extract(epoch FROM {time}) * 1000000)::bigint";

    /// <summary>The server reads its sessions once in a transaction, so only the start of the transaction is surely earlier.</summary>
    private static BatchedQuery<long> CreateClockQuery() => new($"SELECT {ToMicroseconds("now()")}", static row => row.GetInt64(0));
}

/// <summary>The transactions that began between the last reset and a time of the server, and are still open.</summary>
/// <param name="Clock">Returns that time.</param>
/// <param name="Sessions">Returns their sessions.</param>
/// <param name="Repeat">Creates a query for those that are open later, from that time and the sessions to follow while busy.</param>
internal sealed record TransactionList(
    BatchedQuery<long> Clock, BatchedQuery<OpenSession> Sessions, Func<long, IEnumerable<int>, BatchedQuery<OpenSession>> Repeat)
{
    public bool IsEmpty => Sessions.Rows.Count == 0;
}

internal sealed record OpenSession(int Pid, int Port, bool HasWritten, bool IsNew, bool IsOld, bool IsIdle)
{
    public static OpenSession Read(NpgsqlDataReader row) =>
        new(row.GetInt32(0), row.GetInt32(1), row.GetBoolean(2), row.GetBoolean(3), row.GetBoolean(4), row.GetBoolean(5));
}
