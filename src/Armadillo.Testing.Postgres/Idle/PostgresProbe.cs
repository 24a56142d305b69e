using System.Globalization;
using Armadillo.Testing.Idle;
using Armadillo.Testing.Postgres.Existing;
using Npgsql;

namespace Armadillo.Testing.Postgres.Idle;

/// <summary>
/// Watches sessions and transaction IDs. Only when a transaction that has written has ended does it look at the tables, to find out
/// whether that was work or a heartbeat.
/// </summary>
internal sealed class PostgresProbe(PostgresServer server) : ActivityProbe
{
    /// <summary>
    /// A transaction is pending while it has written, while its statement runs, or while it is young. One that has only read and then
    /// waits for long holds a lock on purpose, as leader elections do. One that ends within 50 ms shows by its effects, if it has any.
    /// </summary>
    private const string SessionQuery = $"""
        SELECT pid, datname::text, coalesce(xact_start < clock_timestamp() - interval '50 ms'
            AND (backend_xid IS NOT NULL OR state = 'active' OR state_change > clock_timestamp() - interval '2 s'), false), left(query, 80)
        FROM pg_stat_activity
        WHERE backend_type = 'client backend' AND application_name <> '{PostgresAccess.ApplicationName}' AND datname IS NOT NULL
        """;

    private const string SnapshotQuery = "SELECT pg_current_snapshot()::text";

    private readonly Dictionary<string, List<TableSummary>> _tables = [];
    private readonly HashSet<string> _databases = [server.Queue.MainDatabase.Name];
    private HashSet<string>? _ownDatabases;
    private string? _snapshot;

    /// <summary>The oldest transaction that was running when the wait began.</summary>
    private uint _firstTransaction;

    public override async Task ReadAsync(ActivitySample sample, CancellationToken cancellationToken)
    {
        await ReadSessionsAsync(sample, cancellationToken).ConfigureAwait(false);
        var snapshot = (await server.SuperuserClient.QueryAsync(SnapshotQuery, row => row.GetString(0), cancellationToken)
            .ConfigureAwait(false))[0];
        if (_snapshot is null)
        {
            _firstTransaction = unchecked((uint)ulong.Parse(snapshot.Split(':')[0], CultureInfo.InvariantCulture));
        }
        else if (snapshot != _snapshot)
        {
            foreach (var database in _databases.ToList())
            {
                await SummarizeAsync(database, cancellationToken).ConfigureAwait(false);
            }
        }

        _snapshot = snapshot;
        sample.AddWrites("the transaction counter", snapshot);
        foreach (var (database, tables) in _tables)
        {
            foreach (var table in tables)
            {
                sample.AddProgress($"the rows of {table.Name} in database {database}", table.Progress);
                sample.AddWrites($"the row versions of {table.Name} in database {database}", table.Versions);
            }
        }
    }

    private async Task ReadSessionsAsync(ActivitySample sample, CancellationToken cancellationToken)
    {
        var sessions = await server.SuperuserClient.QueryAsync(
            SessionQuery,
            row => (Pid: row.GetInt32(0), Database: row.GetString(1), IsPending: row.GetBoolean(2), Statement: row.GetValue(3) as string),
            cancellationToken).ConfigureAwait(false);
        if (server.Instance.Plan.Lease is PostgresLease lease)
        {
            // The other databases of an existing server belong to somebody else.
            _ownDatabases ??= [.. (await server.SuperuserClient.QueryAsync(ServerDatabase.Query, ServerDatabase.Read, cancellationToken)
                .ConfigureAwait(false)).Where(lease.Databases.Contains).Select(database => database.Name)];
            sessions.RemoveAll(session => !_ownDatabases.Contains(session.Database));
        }

        sample.HasClients = sessions.Count > 0;
        sample.AddWrites("the connections", string.Join(' ', sessions.Select(session => session.Pid).Order()));
        foreach (var session in sessions)
        {
            _databases.Add(session.Database);
            if (session.IsPending)
            {
                sample.AddPending($"a transaction is open in database {session.Database} ({session.Statement?.ReplaceLineEndings(" ")})");
            }
        }
    }

    /// <summary>The connection is closed at once, because it would keep others from dropping or copying the database.</summary>
    private async Task SummarizeAsync(string database, CancellationToken cancellationToken)
    {
        try
        {
            var connection = await server.Access.OpenForResetAsync(database, cancellationToken).ConfigureAwait(false);
            await using var closesConnection = connection.ConfigureAwait(false);
            _tables[database] = await TableSummary.ReadAsync(connection, server.Exclusions, _firstTransaction, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (PostgresException e) when (e.SqlState is PostgresErrorCodes.InvalidCatalogName
            or PostgresErrorCodes.ObjectNotInPrerequisiteState)
        {
            // It was dropped or closed.
            _databases.Remove(database);
        }
    }
}
