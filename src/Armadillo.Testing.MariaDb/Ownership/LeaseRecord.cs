using Armadillo.Testing.MariaDb.Accounts;
using Armadillo.Testing.MariaDb.Sql;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Ownership;

/// <summary>
/// The proof of what a lease has created: a table in a database of its own, so that no copy of an object takes the proof along. A random
/// name is recorded before its object is created. Anybody may use a name that the spec has chosen, so such an object also needs a marker
/// that disappears with it: a database has an empty procedure, and a user has a privilege.
/// </summary>
/// <param name="lease">The name of the lease.</param>
internal sealed class LeaseRecord(string lease)
{
    public const string Database = "database";
    public const string User = "user";

    /// <summary>The kind of a row whose marker is the hash of a database after its migrations.</summary>
    private const string Contents = "contents";

    /// <summary>The marker of an object with a random name.</summary>
    private const string NoMarker = "";
    private const string UserMarker = "granted";

    private string Home => $"{lease}_record";

    private string Table => $"{Home}.objects";

    public async Task CreateAsync(SqlSession session, CancellationToken cancellationToken)
    {
        await session.ExecuteAsync(
            $"""
            CREATE DATABASE {Home};
            CREATE TABLE {Table} (kind varchar(8), name varbinary(512), marker varchar(40) NOT NULL, PRIMARY KEY (kind, name))
            """,
            cancellationToken).ConfigureAwait(false);
        await MarkDatabaseAsync(session, Home, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Whether the record exists and was not restored from a dump.</summary>
    public Task<bool> IsOriginalAsync(SqlSession session, CancellationToken cancellationToken) =>
        OwnsAsync(session, Database, Home, cancellationToken);

    /// <summary>Records a random name that nobody else knows yet.</summary>
    public Task ReserveAsync(SqlSession session, string kind, string name, CancellationToken cancellationToken) =>
        WriteAsync(session, kind, name, NoMarker, cancellationToken);

    /// <summary>Records a database that the lease has just created. A dump has the marker, but not the time of its creation.</summary>
    public async Task MarkDatabaseAsync(SqlSession session, string name, CancellationToken cancellationToken)
    {
        try
        {
            // Times have whole seconds, so a quick restore could have the current one too.
            await session.ExecuteAsync("SET timestamp = unix_timestamp() - 60", cancellationToken).ConfigureAwait(false);
        }
        catch (MySqlException)
        {
            // MariaDB's option secure_timestamp forbids it.
        }

        var marker = $"{SqlText.Quote(name)}.{lease}";
        await session.ExecuteAsync(
            $"""
            DROP PROCEDURE IF EXISTS {marker};
            CREATE PROCEDURE {marker}() COMMENT 'Created by Armadillo.Testing' SQL SECURITY INVOKER DO 0;
            SET timestamp = DEFAULT
            """,
            cancellationToken).ConfigureAwait(false);
        var created = await ReadMarkersAsync(session, Database, name, cancellationToken).ConfigureAwait(false);
        await WriteAsync(session, Database, name, created[0], cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Records a user that the lease has just created.</summary>
    public async Task MarkUserAsync(SqlSession session, string name, CancellationToken cancellationToken)
    {
        await session.ExecuteAsync($"GRANT SHOW VIEW ON {lease}_0.* TO {new Account(name).Quoted}", cancellationToken)
            .ConfigureAwait(false);
        await WriteAsync(session, User, name, UserMarker, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Records what the migrations have put into a database.</summary>
    public async Task RecordContentsAsync(SqlSession session, string name, CancellationToken cancellationToken)
    {
        var hash = await DatabaseContents.HashAsync(session, name, cancellationToken).ConfigureAwait(false);
        await WriteAsync(session, Contents, name, hash, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Gives up a database of a killed run if it has a chosen name and was written to. That name is often the one of the development
    /// database, so the data may be an application's.
    /// </summary>
    /// <returns>A note for each such database.</returns>
    public async Task<List<string>> GiveUpChangedDatabasesAsync(SqlSession session, CancellationToken cancellationToken)
    {
        var notes = new List<string>();
        var isChosen = $"kind = '{Database}' AND marker <> '{NoMarker}' AND NOT ({Selects(Database, Home)})";
        foreach (var name in (await ReadAsync(session, isChosen, cancellationToken).ConfigureAwait(false)).Select(row => row[1]))
        {
            var recorded = await ReadAsync(session, Selects(Contents, name), cancellationToken).ConfigureAwait(false);
            var current = await DatabaseContents.HashAsync(session, name, cancellationToken).ConfigureAwait(false);
            if (current.Length > 0 && !recorded.Exists(row => row[2] == current))
            {
                await ForgetDatabaseAsync(session, name, cancellationToken).ConfigureAwait(false);
                notes.Add($"the database '{name}' of a killed test run has data that somebody else may have written");
            }
        }

        return notes;
    }

    /// <summary>Gives up the name of a database that was dropped.</summary>
    public Task ForgetDatabaseAsync(SqlSession session, string name, CancellationToken cancellationToken) =>
        session.ExecuteAsync($"DELETE FROM {Table} WHERE {Selects(Database, name)}", cancellationToken);

    /// <summary>Whether an object of this name, if there is one, is the one that the lease has created.</summary>
    public async Task<bool> OwnsAsync(SqlSession session, string kind, string name, CancellationToken cancellationToken)
    {
        if (await ReadAsync(session, Selects(kind, name), cancellationToken).ConfigureAwait(false) is not [[_, _, var marker]])
        {
            return false;
        }

        return marker == NoMarker
            || (await ReadMarkersAsync(session, kind, name, cancellationToken).ConfigureAwait(false)).Contains(marker);
    }

    public async Task ThrowIfNotOwnedAsync(SqlSession session, string kind, string name, CancellationToken cancellationToken)
    {
        if (!await OwnsAsync(session, kind, name, cancellationToken).ConfigureAwait(false))
        {
            throw new InvalidOperationException(DescribeDoubt(kind, name));
        }
    }

    /// <summary>Whether there is an object of this name that the lease cannot prove to be its own.</summary>
    public async Task<bool> IsForeignAsync(SqlSession session, string kind, string name, CancellationToken cancellationToken)
    {
        if (await OwnsAsync(session, kind, name, cancellationToken).ConfigureAwait(false))
        {
            return false;
        }

        var query = $"SELECT 1 FROM mysql.user WHERE host = '%' AND {SqlText.IsExactly("user", name)}";
        if (kind == Database)
        {
            var stored = await session.GetStoredNameAsync(name, cancellationToken).ConfigureAwait(false);
            query = $"SELECT 1 FROM information_schema.schemata WHERE {SqlText.IsExactly("schema_name", stored)}";
        }

        return await session.QueryAsync(query, cancellationToken).ConfigureAwait(false) is not [];
    }

    /// <summary>Drops what the lease owns. The record goes last, so that the next run continues after an interruption.</summary>
    /// <returns>A note for each recorded name that somebody else may have used since.</returns>
    public async Task<List<string>> RemoveAllAsync(SqlSession session, CancellationToken cancellationToken)
    {
        var isObject = $"kind <> '{Contents}' AND NOT ({Selects(Database, Home)})";
        var rows = await ReadAsync(session, isObject, cancellationToken).ConfigureAwait(false);
        foreach (var row in rows.Where(row => row[0] == User))
        {
            if (await OwnsAsync(session, User, row[1], cancellationToken).ConfigureAwait(false))
            {
                await new Account(row[1]).DisconnectAsync(session, database: null, cancellationToken).ConfigureAwait(false);
            }
        }

        // MySQL may refuse to drop a user while an object names it as its definer.
        var notes = new List<string>();
        foreach (var (kind, name) in rows.OrderBy(row => row[0] == User).Select(row => (row[0], row[1])))
        {
            if (await OwnsAsync(session, kind, name, cancellationToken).ConfigureAwait(false))
            {
                var target = kind == User ? new Account(name).Quoted : SqlText.Quote(name);
                await session.ExecuteAsync($"DROP {kind} IF EXISTS {target}", cancellationToken).ConfigureAwait(false);
            }
            else if (await IsForeignAsync(session, kind, name, cancellationToken).ConfigureAwait(false))
            {
                notes.Add(DescribeDoubt(kind, name));
            }
        }

        await session.ExecuteAsync($"DROP DATABASE IF EXISTS {Home}", cancellationToken).ConfigureAwait(false);
        return notes;
    }

    public static string DescribeDoubt(string kind, string name) =>
        $"the {kind} '{name}' stays as it is, because this library cannot prove that it created it";

    private static string Selects(string kind, string name) => $"kind = '{kind}' AND {SqlText.IsExactly("name", name)}";

    private Task WriteAsync(SqlSession session, string kind, string name, string marker, CancellationToken cancellationToken) =>
        session.ExecuteAsync($"REPLACE INTO {Table} VALUES ('{kind}', {SqlText.Literal(name)}, '{marker}')", cancellationToken);

    private async Task<List<string[]>> ReadAsync(SqlSession session, string condition, CancellationToken cancellationToken)
    {
        try
        {
            return await session.QueryAsync($"SELECT kind, name, marker FROM {Table} WHERE {condition}", cancellationToken)
                .ConfigureAwait(false);
        }
        catch (MySqlException e) when (e.ErrorCode is MySqlErrorCode.NoSuchTable or MySqlErrorCode.UnknownDatabase)
        {
            return [];
        }
    }

    private async Task<List<string>> ReadMarkersAsync(SqlSession session, string kind, string name, CancellationToken cancellationToken)
    {
        var query = $"SELECT '{UserMarker}' FROM mysql.db WHERE host = '%' AND db = '{lease}_0' AND {SqlText.IsExactly("user", name)}";
        if (kind == Database)
        {
            var stored = await session.GetStoredNameAsync(name, cancellationToken).ConfigureAwait(false);
            query = "SELECT CAST(created AS char) FROM information_schema.routines "
                + $"WHERE routine_schema = {SqlText.Literal(stored)} AND routine_name = '{lease}'";
        }

        return (await session.QueryAsync(query, cancellationToken).ConfigureAwait(false)).ConvertAll(row => row[0]);
    }
}
