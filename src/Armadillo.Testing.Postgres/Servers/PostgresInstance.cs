using System.Globalization;
using System.Security.Cryptography;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres;

/// <summary>
/// A database with a dedicated user and password, to which no other user can connect. Give <see cref="PostgresDatabase.Url"/> to migrations
/// and <see cref="PostgresDatabase.PooledUrl"/> to the running application.
/// </summary>
public sealed class PostgresInstance : PostgresDatabase
{
    private readonly PostgresServer _server;
    private int _lastNumber;

    internal PostgresInstance(string instanceName, string password, PostgresServer server)
        : base($"{instanceName}_db", $"{instanceName}_user", password, server.Port, server.PooledPort, server.Spec.CreateDataSource)
    {
        _server = server;
        Server = server.Instance;
        GetServerRun = () => server.Instance.GetLastRun();
        Replication = server.Replication;
        InstanceName = instanceName;
    }

    /// <summary>The prefix of the names of the database and its user, for example <c>blog</c>.</summary>
    public string InstanceName { get; }

    /// <summary>Reads the state of its application; <see langword="null"/> when it has none.</summary>
    internal Func<ApplicationState>? ReadApplicationState { get; set; }

    /// <summary>The test that created it; <see langword="null"/> outside of tests.</summary>
    internal string? Test { get; init; }

    private string QuotedName => PostgresAccess.Quote(Name);

    /// <summary>
    /// Copies the database as it is now. Clients of PgBouncer only notice a short delay; direct connections are closed.
    /// </summary>
    public async Task<DatabaseSnapshot> TakeSnapshotAsync(CancellationToken cancellationToken = default)
    {
        var name = NextName();
        await ExecuteExclusivelyAsync([$"CREATE DATABASE {PostgresAccess.Quote(name)} TEMPLATE {QuotedName} OWNER {PostgresAccess.Quote(User)} STRATEGY file_copy", PostgresAccess.BuildCopySettingsStatement(Name, name)], cancellationToken).ConfigureAwait(false);
        await _server.SuperuserClient.ExecuteAsync([$"ALTER DATABASE {PostgresAccess.Quote(name)} ALLOW_CONNECTIONS false"], cancellationToken).ConfigureAwait(false);
        return new DatabaseSnapshot(name, this);
    }

    /// <summary>Restores the database from a snapshot. Clients of PgBouncer only notice a short delay; direct connections are closed.</summary>
    /// <exception cref="ArgumentException">The snapshot belongs to another database.</exception>
    public Task RestoreAsync(DatabaseSnapshot snapshot, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        return snapshot.Instance == this
            ? ReplaceAsync(snapshot.Name, snapshot.Name, static _ => Task.CompletedTask, cancellationToken)
            : throw new ArgumentException($"It is a snapshot of '{snapshot.Instance.InstanceName}', not of '{InstanceName}'.", nameof(snapshot));
    }

    /// <summary>Writes the whole database into a file, with <c>pg_dump</c>.</summary>
    /// <param name="path">The file; replaced when it exists.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <exception cref="IOException">The file could not be written; the message says why.</exception>
    public Task BackUpAsync(string path, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        return _server.Programs.RunAsync(
            InstanceName,
            "pg_dump",
            static (file, database) => ["--format=custom", "--no-owner", "--no-privileges", $"--file={file}", $"--dbname={database}"],
            this,
            Path.GetFullPath(path),
            writesFile: true,
            cancellationToken);
    }

    /// <summary>Replaces the content of the database with that of a file from <see cref="BackUpAsync"/>.</summary>
    /// <param name="path">The file.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <exception cref="FileNotFoundException">There is no such file; nothing has changed.</exception>
    /// <exception cref="IOException">The file could not be read; the database is as it was.</exception>
    public Task RestoreAsync(string path, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        return File.Exists(path)
            ? ReplaceAsync("template0", Name, database => FillAsync(database, path, cancellationToken), cancellationToken)
            : throw new FileNotFoundException($"There is no backup '{Path.GetFullPath(path)}'.", path);
    }

    /// <summary>Ends all sessions and drops the database, its snapshots and its user.</summary>
    public Task DeleteAsync(CancellationToken cancellationToken = default) => _server.Instances.DeleteAsync(this, cancellationToken);

    internal async Task DropAsync(CancellationToken cancellationToken)
    {
        await CloseConnectionsAsync(keepsDataSource: IsInBaseline).ConfigureAwait(false);
        var databases = await _server.SuperuserClient.QueryAsync(
            $"SELECT datname::text FROM pg_database WHERE datname ~ '^{Name}(_[0-9]+)?$'", row => row.GetString(0), cancellationToken).ConfigureAwait(false);
        await _server.SuperuserClient.ExecuteAsync(
            [.. databases.Select(name => $"DROP DATABASE IF EXISTS {PostgresAccess.Quote(name)} WITH (FORCE)"), $"DROP ROLE IF EXISTS {PostgresAccess.Quote(User)}"], cancellationToken).ConfigureAwait(false);
    }

    internal Task DropAsync(DatabaseSnapshot snapshot) => _server.SuperuserClient.ExecuteAsync([$"DROP DATABASE IF EXISTS {PostgresAccess.Quote(snapshot.Name)} WITH (FORCE)"], CancellationToken.None);

    /// <summary>Restores a backup as a temporary superuser, because only one may create some extensions. Everything then belongs to the user of this instance.</summary>
    private async Task FillAsync(PostgresDatabase database, string path, CancellationToken cancellationToken)
    {
        var (role, password) = ($"restore_{RandomNumberGenerator.GetHexString(16, lowercase: true)}", RandomNumberGenerator.GetHexString(32, lowercase: true));
        await _server.SuperuserClient.ExecuteAsync([$"CREATE ROLE {role} LOGIN SUPERUSER PASSWORD '{password}'"], cancellationToken).ConfigureAwait(false);
        var isRestored = false;
        try
        {
            var access = new PostgresDatabase(database.Name, role, password, Port, pooledPort: null);
            await _server.Programs.RunAsync(
                InstanceName,
                "pg_restore",
                static (file, target) => ["--no-owner", "--no-privileges", "--exit-on-error", $"--dbname={target}", file],
                access,
                Path.GetFullPath(path),
                writesFile: false,
                cancellationToken).ConfigureAwait(false);
            await TakeOwnershipAsync(database.Name, role, cancellationToken).ConfigureAwait(false);
            isRestored = true;
        }
        finally
        {
            // What the role still owns is in the database, which is of no use after a failure.
            string[] cleanup = [.. isRestored ? Array.Empty<string>() : [$"DROP DATABASE IF EXISTS {PostgresAccess.Quote(database.Name)} WITH (FORCE)"], $"DROP ROLE IF EXISTS {role}"];
            try
            {
                await _server.SuperuserClient.ExecuteAsync(cleanup, CancellationToken.None).ConfigureAwait(false);
            }
            catch (NpgsqlException) when (!isRestored)
            {
                // The first exception says more.
            }
        }
    }

    /// <summary>Makes the user of this instance the owner of what a role owns in a database.</summary>
    private async Task TakeOwnershipAsync(string database, string role, CancellationToken cancellationToken)
    {
        var user = PostgresAccess.Quote(User);
        var statement = $"REASSIGN OWNED BY {role} TO {user}";
        if (!(await _server.SuperuserClient.QueryAsync($"SELECT rolsuper FROM pg_roles WHERE rolname = '{User}'", row => row.GetBoolean(0), cancellationToken).ConfigureAwait(false))[0])
        {
            // Only a superuser can become the owner of some objects. In one transaction, so that the application never has these rights.
            statement = $"ALTER ROLE {user} SUPERUSER; {statement}; ALTER ROLE {user} NOSUPERUSER";
        }

        await _server.Access.ExecuteAsync(database, cancellationToken, statement).ConfigureAwait(false);
    }

    /// <summary>Prepares another database and then swaps the two, so that a failure loses nothing and clients wait only for the swap.</summary>
    private async Task ReplaceAsync(string template, string settingsSource, Func<PostgresDatabase, Task> fillAsync, CancellationToken cancellationToken)
    {
        var name = NextName();
        var (newDatabase, oldDatabase) = (PostgresAccess.Quote(name), PostgresAccess.Quote(NextName()));
        try
        {
            await _server.SuperuserClient.ExecuteAsync([$"CREATE DATABASE {newDatabase} TEMPLATE {PostgresAccess.Quote(template)} OWNER {PostgresAccess.Quote(User)} STRATEGY file_copy"], cancellationToken).ConfigureAwait(false);
            await fillAsync(new PostgresDatabase(name, User, Password, Port, pooledPort: null)).ConfigureAwait(false);
            await _server.SuperuserClient.ExecuteAsync([PostgresInstances.BuildRevokeStatement(name), PostgresAccess.BuildCopySettingsStatement(settingsSource, name)], cancellationToken).ConfigureAwait(false);

            // One command is one transaction, so there is always a database of this name.
            await ExecuteExclusivelyAsync([$"ALTER DATABASE {QuotedName} RENAME TO {oldDatabase}; ALTER DATABASE {newDatabase} RENAME TO {QuotedName}"], cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            await _server.SuperuserClient.ExecuteAsync([$"DROP DATABASE IF EXISTS {newDatabase} WITH (FORCE)", $"DROP DATABASE IF EXISTS {oldDatabase} WITH (FORCE)"], CancellationToken.None).ConfigureAwait(false);
        }
    }

    private string NextName() => string.Create(CultureInfo.InvariantCulture, $"{Name}_{Interlocked.Increment(ref _lastNumber)}");

    private async Task ExecuteExclusivelyAsync(IEnumerable<string> statements, CancellationToken cancellationToken)
    {
        // PgBouncer only knows databases that were used.
        var console = _server.PgBouncerConsole is { } pgBouncerConsole && (await pgBouncerConsole.ExecuteAsync("SHOW DATABASES", cancellationToken).ConfigureAwait(false)).Any(row => row["name"] == Name) ? pgBouncerConsole : null;
        var isPaused = false;
        try
        {
            await (console?.PauseAsync(Name, cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
            isPaused = true;

            // Terminates direct connections and refuses new ones.
            await _server.SuperuserClient.ExecuteAsync(
                [$"ALTER DATABASE {QuotedName} ALLOW_CONNECTIONS false", $"SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE datname = '{Name}'", .. statements], cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            try
            {
                await _server.SuperuserClient.ExecuteAsync([$"ALTER DATABASE {QuotedName} ALLOW_CONNECTIONS true"], CancellationToken.None).ConfigureAwait(false);
            }
            finally
            {
                try
                {
                    // Also after a cancelled pause, which stays in force while PgBouncer waits for transactions.
                    await (console?.ResumeAsync(Name, CancellationToken.None) ?? Task.CompletedTask).ConfigureAwait(false);
                }
                catch (InvalidOperationException) when (!isPaused)
                {
                    // PgBouncer had not begun to pause.
                }

                DataSource.ClearPool();
            }
        }
    }
}

/// <summary>A copy of a database at one moment. Disposing it drops the copy.</summary>
public sealed class DatabaseSnapshot : IAsyncDisposable
{
    internal DatabaseSnapshot(string name, PostgresInstance instance)
    {
        Name = name;
        Instance = instance;
    }

    /// <summary>The name of the database that holds the copy.</summary>
    public string Name { get; }

    /// <summary>The database from which the snapshot was taken.</summary>
    public PostgresInstance Instance { get; }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync() => await Instance.DropAsync(this).ConfigureAwait(false);
}
