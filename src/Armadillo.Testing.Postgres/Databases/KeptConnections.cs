using System.Globalization;
using Npgsql;

namespace Armadillo.Testing.Postgres.Databases;

/// <summary>
/// Lends connections for resets and sweeps, and keeps one per database between uses, because a new session has cold caches.
/// </summary>
/// <remarks>
/// A statement that drops, copies or renames a database waits 5 s for other sessions to end. The server itself ends a kept session well
/// within that time, so this also works while the test host is busy or halted in a debugger.
/// </remarks>
/// <param name="client">The server.</param>
/// <param name="mayKeep">Whether the connection to a database may stay open.</param>
internal sealed class KeptConnections(SuperuserClient client, Func<string, bool> mayKeep)
{
    /// <summary>Stops the timeout, and reads the settings of databases and roles, which a session applies only when it begins.</summary>
    private const string ClaimQuery = """
        SELECT pg_catalog.set_config('idle_session_timeout', '0', false),
            ARRAY(SELECT setting::text FROM pg_catalog.pg_db_role_setting setting
                WHERE setdatabase IN (0, (SELECT oid FROM pg_catalog.pg_database WHERE datname = current_database())) ORDER BY 1)::text
        """;

    /// <summary>Finds what a kept session would be in the way of: a limit, or a role that may not terminate it.</summary>
    private const string ObstacleQuery = """
        SELECT EXISTS (SELECT FROM pg_database WHERE datconnlimit >= 0)
            OR EXISTS (SELECT FROM pg_roles WHERE rolcanlogin AND (rolname <> $1 OR oid IN (SELECT datdba FROM pg_database))
                AND NOT pg_has_role(oid, 'pg_signal_backend', 'USAGE'))
        """;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, LentConnection> _idle = [];
    private bool _isEnabled;

    /// <summary>The time without use after which the server ends a kept session.</summary>
    public TimeSpan IdleTimeout { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>Begins to keep connections. Creates a role, so it must precede the baseline, and is not for an existing server.</summary>
    public async Task EnableAsync(CancellationToken cancellationToken)
    {
        await client.ExecuteAsync([ResetRole.BuildCreateStatement(client.Access)], cancellationToken).ConfigureAwait(false);

        // The application's role cannot drop a database that it does not own.
        object[] exempt = [client.Access.Names.ApplicationUser ?? ""];
        var hasObstacle = (await client.QueryAsync(ObstacleQuery, exempt, row => row.GetBoolean(0), cancellationToken)
            .ConfigureAwait(false))[0];
        lock (_lock)
        {
            _isEnabled = !hasObstacle;
        }
    }

    /// <summary>Returns a connection that nobody else uses until it is disposed.</summary>
    public async Task<LentConnection> BorrowAsync(string database, CancellationToken cancellationToken)
    {
        if (Take(database) is { } kept && await TryClaimAsync(kept, cancellationToken).ConfigureAwait(false))
        {
            return new LentConnection(this, database, kept.Connection) { Settings = kept.Settings };
        }

        if (Volatile.Read(ref _isEnabled) && mayKeep(database)
            && await ResetRole.TryOpenAsync(client.Access, database, cancellationToken).ConfigureAwait(false) is { } connection)
        {
            var opened = new LentConnection(this, database, connection);
            if (await TryClaimAsync(opened, cancellationToken).ConfigureAwait(false))
            {
                return opened;
            }
        }

        var single = await client.Access.OpenForResetAsync(database, cancellationToken).ConfigureAwait(false);
        return new LentConnection(owner: null, database, single);
    }

    /// <summary>Closes the kept connection to a database, so that nothing waits for it.</summary>
    public async Task CloseAsync(string database)
    {
        if (Take(database) is { } kept)
        {
            await kept.Connection.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Closes the kept connections, and keeps no more.</summary>
    public async Task DisableAsync()
    {
        List<string> databases;
        lock (_lock)
        {
            _isEnabled = false;
            databases = [.. _idle.Keys];
        }

        await Task.WhenAll(databases.Select(CloseAsync)).ConfigureAwait(false);
    }

    /// <summary>Rolls back what is unfinished, clears the state of the session, and keeps the connection unless one is kept.</summary>
    /// <returns>False if the caller must close it.</returns>
    public async Task<bool> TryKeepAsync(LentConnection lent)
    {
        var statements = string.Create(
            CultureInfo.InvariantCulture,
            $"ROLLBACK; RESET ALL; DISCARD TEMP; DISCARD SEQUENCES; SET idle_session_timeout = {(int)IdleTimeout.TotalMilliseconds}");
        try
        {
            using var command = CreateCommand(statements, lent.Connection);
            await command.ExecuteNonQueryAsync().ConfigureAwait(false);
        }
        catch (Exception e) when (e is NpgsqlException or InvalidOperationException)
        {
            return false;
        }

        lock (_lock)
        {
            return _isEnabled && _idle.TryAdd(lent.Database, lent);
        }
    }

    /// <summary>A suspended server must not hold up these statements for longer than it holds up a new connection.</summary>
    private static NpgsqlCommand CreateCommand(string sql, NpgsqlConnection connection) =>
        new(sql, connection) { CommandTimeout = connection.ConnectionTimeout };

    /// <summary>Makes sure that the session is alive, stays alive, and has the settings that a new one would have, or closes it.</summary>
    private static async Task<bool> TryClaimAsync(LentConnection lent, CancellationToken cancellationToken)
    {
        var isUsable = false;
        try
        {
            using var command = CreateCommand(ClaimQuery, lent.Connection);
            await command.PrepareAsync(cancellationToken).ConfigureAwait(false);
            var settings = (await command.ReadRowsAsync(row => row.GetString(1), cancellationToken).ConfigureAwait(false))[0];
            lent.Settings ??= settings;
            isUsable = lent.Settings == settings;
        }
        catch (NpgsqlException)
        {
            // The timeout, a test or a restart of the server has ended the session.
        }
        finally
        {
            if (!isUsable)
            {
                await lent.Connection.DisposeAsync().ConfigureAwait(false);
            }
        }

        return isUsable;
    }

    private LentConnection? Take(string database)
    {
        lock (_lock)
        {
            return _idle.Remove(database, out var kept) ? kept : null;
        }
    }
}

/// <summary>One use of a connection. Disposing it closes the connection, unless <see cref="Complete"/> was called.</summary>
/// <param name="owner">Keeps the connection afterwards; null if it must not stay open.</param>
/// <param name="database">The name of the database.</param>
/// <param name="connection">The open connection.</param>
internal sealed class LentConnection(KeptConnections? owner, string database, NpgsqlConnection connection) : IAsyncDisposable
{
    private bool _isComplete;
    private bool _isDisposed;

    public string Database => database;

    public NpgsqlConnection Connection => connection;

    /// <summary>The settings of the database and of roles when the session began.</summary>
    public string? Settings { get; set; }

    /// <summary>Notes that the use has ended without an exception, so that the connection can be used again.</summary>
    public void Complete() => _isComplete = true;

    public async ValueTask DisposeAsync()
    {
        if (_isDisposed)
        {
            return;
        }

        _isDisposed = true;
        if (_isComplete && owner is not null && await owner.TryKeepAsync(this).ConfigureAwait(false))
        {
            return;
        }

        await connection.DisposeAsync().ConfigureAwait(false);
    }
}
