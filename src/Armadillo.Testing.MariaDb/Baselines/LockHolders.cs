using System.Globalization;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>Finds the connections on which a test has left a running statement, an open transaction or a lock.</summary>
/// <param name="isTestConnection">Whether a client port belongs to the tests; <see langword="null"/> when that is unknown.</param>
/// <param name="time">The clock.</param>
internal sealed class LockHolders(Func<int, bool?> isTestConnection, TimeProvider time)
{
    /// <summary>A batch or a procedure holds no lock between two of its statements.</summary>
    private const string IsBusy = "p.command IN ('Query', 'Execute')";

    /// <summary>Background work in the test process, such as an application hosted there, gets this long to finish a transaction.</summary>
    private static readonly TimeSpan _gracePeriod = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan _interval = TimeSpan.FromMilliseconds(5);

    private HashSet<string> _baseline = [];

    /// <summary>
    /// Returns whether another connection may have an open transaction. An existing server does not say, but there the reset has waited
    /// until each table was free of them.
    /// </summary>
    public static async Task<bool> MayExistAsync(SqlSession session, CancellationToken cancellationToken) =>
        session.OnlyDatabase is null && await session.QueryAsync(
            $"SELECT 1 FROM {session.Locks} l WHERE thread_id <> connection_id() LIMIT 1", cancellationToken).ConfigureAwait(false)
            is [_];

    public static string GetHoldersQuery(SqlSession session) => $"""
        SELECT p.id, p.host FROM information_schema.processlist p LEFT JOIN {session.Locks} l ON p.id = l.thread_id
        WHERE p.id <> connection_id() AND p.host LIKE '%:%' AND (l.thread_id IS NOT NULL OR {IsBusy})
        """;

    /// <summary>Returns the same query for an existing server, which shows only running statements.</summary>
    public static string GetBusyQuery(string user) =>
        $"SELECT p.id, p.host FROM information_schema.processlist p WHERE p.host LIKE '%:%' AND {IsBusy} "
        + $"AND {SqlText.IsExactly("p.user", user)} AND p.id <> connection_id()";

    /// <summary>Accepts the connections that are open now and not idle in a pool. They stand for applications.</summary>
    public async Task CaptureAsync(SqlSession session, CancellationToken cancellationToken)
    {
        await MySqlConnection.ClearAllPoolsAsync(cancellationToken).ConfigureAwait(false);
        _baseline = await ListConnectionsAsync(session, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns the connections among the rows of <see cref="GetHoldersQuery"/> that may belong to tests.</summary>
    public HashSet<(string Connection, bool? IsTest)> Select(List<string[]> rows) =>
    [
        .. rows.Where(row => !_baseline.Contains(row[0]))
            .DistinctBy(row => row[0])
            .Select(row => (row[0], IsTest: isTestConnection(int.Parse(row[1].Split(':')[^1], CultureInfo.InvariantCulture))))
            .Where(holder => holder.IsTest != false),
    ];

    /// <summary>Ends those of the selected connections that keep their lock or stay busy, if they belong to tests.</summary>
    /// <param name="session">The connection of the reset.</param>
    /// <param name="query">The query that has found them.</param>
    /// <param name="holders">The result of <see cref="Select"/>.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>How many were ended, and whether a connection of unknown origin keeps one.</returns>
    public async Task<(int Ended, bool HasUnknown)> EndAsync(
        SqlSession session, string query, HashSet<(string Connection, bool? IsTest)> holders, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        while (holders.Count > 0 && time.GetElapsedTime(start) < _gracePeriod)
        {
            await Task.Delay(_interval, time, cancellationToken).ConfigureAwait(false);
            holders.IntersectWith(Select(await session.QueryAsync(query, cancellationToken).ConfigureAwait(false)));
        }

        var hasUnknown = holders.RemoveWhere(holder => holder.IsTest is null) > 0;
        var ended = holders.Count;
        foreach (var (connection, _) in holders)
        {
            await session.KillAsync(connection, cancellationToken).ConfigureAwait(false);
        }

        // The rollback happens after KILL has returned.
        while (holders.Count > 0)
        {
            await Task.Delay(_interval, time, cancellationToken).ConfigureAwait(false);
            var connections = await ListConnectionsAsync(session, cancellationToken).ConfigureAwait(false);
            holders.RemoveWhere(holder => !connections.Contains(holder.Connection));
        }

        return (ended, hasUnknown);
    }

    /// <summary>Gives the transactions of applications that have used some tables the grace period to end.</summary>
    public async Task WaitForUsersAsync(SqlSession session, HashSet<TableName> tables, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        var users = await FindUsersAsync(session, tables, cancellationToken).ConfigureAwait(false);
        while (users.Count > 0 && time.GetElapsedTime(start) < _gracePeriod)
        {
            await Task.Delay(_interval, time, cancellationToken).ConfigureAwait(false);
            users.IntersectWith(await FindUsersAsync(session, tables, cancellationToken).ConfigureAwait(false));
        }
    }

    private static async Task<HashSet<string>> FindUsersAsync(
        SqlSession session, HashSet<TableName> tables, CancellationToken cancellationToken)
    {
        var users = $"SELECT thread_id, table_schema, table_name FROM {session.Locks} l WHERE thread_id <> connection_id()";
        var rows = await session.QueryAsync(users, cancellationToken).ConfigureAwait(false);
        return [.. rows.Where(row => tables.Contains(new TableName(row[1], row[2]))).Select(row => row[0])];
    }

    private static async Task<HashSet<string>> ListConnectionsAsync(SqlSession session, CancellationToken cancellationToken) =>
    [
        .. (await session.QueryAsync("SELECT id FROM information_schema.processlist", cancellationToken).ConfigureAwait(false))
            .Select(row => row[0]),
    ];
}
