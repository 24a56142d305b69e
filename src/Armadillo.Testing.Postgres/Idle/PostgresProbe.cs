using Armadillo.Testing.Idle;
using Npgsql;

namespace Armadillo.Testing.Postgres.Idle;

/// <summary>
/// Watches sessions and transaction IDs. Only when a transaction that has written has ended does it look at the rows, to find out whether
/// that was work or a heartbeat.
/// </summary>
internal sealed class PostgresProbe(PostgresServer server) : ActivityProbe
{
    private const string StartQuery = $"""
        SELECT {WrittenBlocks.EndedTransactionCount}, pg_snapshot_xmin(pg_current_snapshot())::text::bigint,
            CASE WHEN NOT pg_is_in_recovery() THEN pg_current_wal_insert_lsn()::text END
        """;

    private readonly SessionWatch _sessions = new(server);
    private readonly Dictionary<string, DatabaseWrites> _databases = [];
    private WrittenBlocks? _log;
    private long _endedTransactionCount;
    private uint _firstTransaction;

    public override async Task ReadAsync(ActivitySample sample, CancellationToken cancellationToken)
    {
        _log ??= await StartAsync(cancellationToken).ConfigureAwait(false);
        var usedDatabases = await _sessions.ReadAsync(sample, cancellationToken).ConfigureAwait(false);
        foreach (var name in usedDatabases.Append(server.Queue.MainDatabase.Name).Where(name => !_databases.ContainsKey(name)))
        {
            _databases[name] = new DatabaseWrites(name, server.Exclusions, _firstTransaction);
        }

        // A database has a connection while it waits for its test.
        _sessions.OfOtherTests.ForEach(name => _databases.Remove(name));

        var endedCount = (await server.SuperuserClient
            .QueryAsync($"SELECT {WrittenBlocks.EndedTransactionCount}", row => row.GetInt64(0), cancellationToken)
            .ConfigureAwait(false))[0];
        if (endedCount != _endedTransactionCount)
        {
            endedCount = await _log.ReadAsync(cancellationToken).ConfigureAwait(false) ?? endedCount;
            foreach (var name in _databases.Keys.ToList())
            {
                await UpdateAsync(name, _log, sample, cancellationToken).ConfigureAwait(false);
            }

            _endedTransactionCount = endedCount;
        }

        foreach (var database in _databases.Values)
        {
            database.AddProgressTo(sample);
        }
    }

    private async Task<WrittenBlocks> StartAsync(CancellationToken cancellationToken)
    {
        (_endedTransactionCount, _firstTransaction, var position) = (await server.SuperuserClient.QueryAsync(
            StartQuery,
            row => (row.GetInt64(0), unchecked((uint)row.GetInt64(1)), row.IsDBNull(2) ? null : row.GetString(2)),
            cancellationToken).ConfigureAwait(false))[0];

        // Reading the log needs an extension, which may not be created on an existing server.
        return new WrittenBlocks(server.SuperuserClient, server.Instance.Plan.Lease is null ? position : null);
    }

    /// <summary>The connection is closed at once, because it would keep others from dropping or copying the database.</summary>
    private async Task UpdateAsync(string database, WrittenBlocks log, ActivitySample sample, CancellationToken cancellationToken)
    {
        try
        {
            var connection = await server.Access.OpenForResetAsync(database, cancellationToken).ConfigureAwait(false);
            await using var closesConnection = connection.ConfigureAwait(false);
            await _databases[database].UpdateAsync(connection, log, sample, cancellationToken).ConfigureAwait(false);
        }
        catch (PostgresException e) when (e.SqlState is PostgresErrorCodes.InvalidCatalogName
            or PostgresErrorCodes.ObjectNotInPrerequisiteState)
        {
            // It was dropped or closed.
            _databases.Remove(database);
        }
    }
}
