using System.Text.RegularExpressions;
using Armadillo.Testing.Kits;
using Armadillo.Testing.MariaDb.Accounts;
using Armadillo.Testing.MariaDb.Baselines;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Copies;
using Armadillo.Testing.MariaDb.Sql;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Reuse;

/// <summary>
/// A copy of the main database that serves one test after another. Each test logs in with an account of its own, which ends with the test.
/// </summary>
internal sealed partial class ReusableDatabase(ServerContext server, string name, SqlSession session, TimeProvider time) : IAsyncDisposable
{
    private static readonly TimeSpan _disconnectionInterval = TimeSpan.FromMilliseconds(1);

    /// <summary>The session never waits for a lock, and those of parallel tests lock the tables of accounts for each new login.</summary>
    private readonly LockRetry _retry = new(time);

    private DirectoryInfo? _storage;
    private SavedDatabases _saved = null!;
    private HashSet<string> _grants = [];
    private HashSet<string> _surroundings = [];
    private int _uses;

    public string Name => name;

    /// <summary>The account of the current test.</summary>
    public string User => $"{name}_{_uses}";

    /// <summary>Records the state of the new copy.</summary>
    /// <returns>Whether a reset can give the next test exactly what a new copy has.</returns>
    public async Task<bool> TryCaptureAsync(CancellationToken cancellationToken)
    {
        session.OnlyDatabase = name;
        var store = new RowStore(() => (_storage = new DirectoryInfo(server.Instance.Directories.Root).CreateSubdirectory(name)).FullName);
        var withoutExclusions = server with { Exclusions = new ResetExclusions([]), HasLastingApplication = false };
        var options = new CaptureOptions(store, RestoresRowOrder: true, Counters: null);
        _saved = await SavedDatabases.CaptureAsync(session, withoutExclusions, options, cancellationToken).ConfigureAwait(false);
        _grants = await ReadGrantsAsync(cancellationToken).ConfigureAwait(false);
        _surroundings = await ReadSurroundingsAsync(cancellationToken).ConfigureAwait(false);
        var rolesOfRoot = session.Product.IsMySql ? "mysql.role_edges WHERE to_user" : "mysql.roles_mapping WHERE user";
        var roles = await session.QueryAsync($"SELECT 1 FROM {rolesOfRoot} = 'root'", cancellationToken).ConfigureAwait(false);
        var dependsOnLogin = roles.Count > 0 || _saved.Definitions.HasMatch(UserFunction());

        // An event would write between two tests.
        return !dependsOnLogin && !_saved.Definitions.HasEvents && _saved.Rows.Tables.All(IsResetExactly);
    }

    /// <summary>Whether tests have created a database, an account or a routine elsewhere, which may have this one's name or user.</summary>
    public async Task<bool> HasChangedSurroundingsAsync(CancellationToken cancellationToken)
    {
        try
        {
            var current = await _retry.RunAsync(() => ReadSurroundingsAsync(cancellationToken), cancellationToken).ConfigureAwait(false);
            return !_surroundings.IsSupersetOf(current);
        }
        catch (TimeoutException)
        {
            return true;
        }
        catch (Exception e) when (e is MySqlException or InvalidOperationException)
        {
            // The reset fails on this connection too, and so drops the database.
            return false;
        }
    }

    /// <summary>Whether the server has neither been restarted nor closed the kit's connection.</summary>
    public Task<bool> IsAliveAsync(CancellationToken cancellationToken) => session.IsAliveAsync(cancellationToken);

    /// <summary>Creates the account of the next test, with the password and the privileges of root.</summary>
    public async Task BeginUseAsync(CancellationToken cancellationToken)
    {
        _uses++;
        var account = new Account(User);
        await session.ExecuteAsync("SET lock_wait_timeout = DEFAULT", cancellationToken).ConfigureAwait(false);
        await account.CreateAsync(session, server.Instance.Plan.DirectAccess["password"], cancellationToken).ConfigureAwait(false);
        await account.GrantEverythingAsync(session, cancellationToken).ConfigureAwait(false);
        await session.ExecuteAsync(LockRetry.NeverWait, cancellationToken).ConfigureAwait(false);
        if (session.Product.IsMySql)
        {
            // Until an account has logged in once, MySQL refuses a client that has neither TLS nor the server's public key.
            var login = Login.Parse(server.Instance.Plan.DirectAccess["connectionString"]) with { User = User };
            var connection = new MySqlConnection($"{login.ToConnectionString(name)};Pooling=false");
            await using var disposesConnection = connection.ConfigureAwait(false);
            await connection.OpenAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Locks the test out, and puts back rows and counters.</summary>
    /// <returns>Whether the database is as it was when it was new.</returns>
    public async Task<bool> TryResetAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _retry.RunAsync(() => session.QueryAsync(new Account(User).Drop, cancellationToken), cancellationToken)
                .ConfigureAwait(false);
            if (!await TryDisconnectAsync(cancellationToken).ConfigureAwait(false))
            {
                return false;
            }

            var definitions = await _retry.RunAsync(() => Definitions.ReadAsync(session, cancellationToken), cancellationToken)
                .ConfigureAwait(false);
            var grants = await _retry.RunAsync(() => ReadGrantsAsync(cancellationToken), cancellationToken).ConfigureAwait(false);
            if (definitions.DescribeDifference(_saved.Definitions) is not null || !grants.SetEquals(_grants))
            {
                return false;
            }

            var obstacle = await _saved.RestoreRowsAsync(session, written: null, _retry, restored: [], cancellationToken)
                .ConfigureAwait(false);

            // A login that was in progress meanwhile may have succeeded.
            return obstacle is null && await ListConnectionsAsync(cancellationToken).ConfigureAwait(false) is [];
        }
        catch (Exception e) when (e is MySqlException or TimeoutException or InvalidOperationException)
        {
            return false;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await session.DisposeAsync().ConfigureAwait(false);
        if (Directory.Exists(_storage?.FullName))
        {
            _storage.Delete(recursive: true);
        }
    }

    [GeneratedRegex(@"\b(user\(|(current|session|system)_user)", RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex UserFunction();

    /// <summary>
    /// Other engines fill the slots of deleted rows, which changes the order. Neither the scores of an index nor reserved blocks of ids
    /// would be those of a new copy.
    /// </summary>
    private bool IsResetExactly(SavedTable saved) =>
        saved is { Table.Engine: "InnoDB" or "Aria", KeepsPosition: false } && !_saved.Definitions.HasFullTextIndex(saved.Table.Name);

    /// <summary>Lists the databases, routines and accounts of the server, except the copies and their logins.</summary>
    private async Task<HashSet<string>> ReadSurroundingsAsync(CancellationToken cancellationToken)
    {
        // MariaDB's views of these tables take ten times as long.
        var (routines, accounts) = session.Product.IsMySql
            ? ("(SELECT routine_schema AS db, routine_name AS name FROM information_schema.routines) r", "mysql.user")
            : ("mysql.proc", "mysql.global_priv");
        var rows = await session.QueryAsync(
            $"""
            SELECT schema_name FROM information_schema.schemata WHERE schema_name NOT REGEXP '^{server.CopyPrefix}[0-9]+$';
            SELECT db, name FROM {routines} WHERE db <> 'sys' AND db NOT REGEXP '^{server.CopyPrefix}[0-9]+$';
            SELECT user, host FROM {accounts} WHERE user NOT REGEXP '^{server.CopyPrefix}[0-9]+_[0-9]+$'
            """,
            cancellationToken).ConfigureAwait(false);
        return [.. rows.Select(row => string.Join('\0', row))];
    }

    /// <returns>False if the test has used another account for the database, with which its code could connect again.</returns>
    private async Task<bool> TryDisconnectAsync(CancellationToken cancellationToken)
    {
        HashSet<string> killed = [];
        while (await ListConnectionsAsync(cancellationToken).ConfigureAwait(false) is [_, ..] connections)
        {
            if (connections.Exists(connection => connection[1] != User))
            {
                return false;
            }

            // The rollback happens after KILL has returned.
            if (connections.TrueForAll(connection => killed.Contains(connection[0])))
            {
                await Task.Delay(_disconnectionInterval, time, cancellationToken).ConfigureAwait(false);
            }

            foreach (var id in connections.Select(connection => connection[0]).Where(killed.Add))
            {
                await session.KillAsync(id, cancellationToken).ConfigureAwait(false);
            }
        }

        return true;
    }

    /// <summary>Returns ID, user, host and database of each. The view in <c>information_schema</c> would create a temporary file.</summary>
    private async Task<List<string[]>> ListConnectionsAsync(CancellationToken cancellationToken) =>
        (await session.QueryAsync("SHOW PROCESSLIST", cancellationToken).ConfigureAwait(false))
            .FindAll(row => row[1] == User || row[3].Equals(name, StringComparison.OrdinalIgnoreCase));

    private async Task<HashSet<string>> ReadGrantsAsync(CancellationToken cancellationToken) =>
    [
        .. await DatabaseGrants.ReadAsync(session, name, cancellationToken).ConfigureAwait(false),
        .. await DatabaseGrants.ReadAsync(session, Account.EscapeWildcards(name), cancellationToken).ConfigureAwait(false),
    ];
}
