using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using Armadillo.Testing.MariaDb.Connections;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Sql;

/// <summary>A connection of the kit. It is in no pool, and does not depend on the defaults that the server gives to sessions.</summary>
internal sealed class SqlSession : IAsyncDisposable
{
    /// <summary>Finds the statements that other clients are running.</summary>
    public const string OtherStatementsQuery = "SELECT id FROM information_schema.processlist "
        + "WHERE id <> CONNECTION_ID() AND command NOT IN ('Sleep', 'Daemon') AND command NOT LIKE 'Binlog Dump%'";

    private const string Settings = """
        SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES', time_zone = '+00:00', autocommit = 1, completion_type = 0,
            sql_safe_updates = 0, sql_select_limit = 18446744073709551615, sql_big_selects = 1, sql_quote_show_create = 1,
            wait_timeout = 2147483, foreign_key_checks = 0, group_concat_max_len = 16777216;
        SET SESSION TRANSACTION ISOLATION LEVEL READ UNCOMMITTED, READ WRITE
        """;

    private const string MariaDbSettings = """
        SET max_statement_time = 0, check_constraint_checks = 0, slow_query_log = 0, system_versioning_alter_history = KEEP,
            system_versioning_asof = DEFAULT
        """;

    private const string MySqlSettings = "SET max_execution_time = 0, long_query_time = 31536000, information_schema_stats_expiry = 0";

    /// <summary>Each transaction holds a lock. <c>innodb_trx</c> would not do: it is a cache that frequent reads never refresh.</summary>
    private const string LocksOfMariaDb = "information_schema.metadata_lock_info";

    private const string LocksOfMySql = """
        (SELECT processlist_id AS thread_id, object_schema AS table_schema, object_name AS table_name
        FROM performance_schema.metadata_locks JOIN performance_schema.threads ON thread_id = owner_thread_id)
        """;

    private readonly MySqlConnection _connection;

    private SqlSession(MySqlConnection connection) => _connection = connection;

    public Product Product { get; private set; } = Product.MariaDb;

    /// <summary>A source of rows with the <c>thread_id</c>, <c>table_schema</c> and <c>table_name</c> of each metadata lock.</summary>
    public string Locks => Product.IsMySql ? LocksOfMySql : LocksOfMariaDb;

    /// <summary>The only database that the session compares and changes, as on an existing server; null for all.</summary>
    public string? OnlyDatabase { get; set; }

    public static async Task<SqlSession> OpenAsync(ServerContext server, CancellationToken cancellationToken)
    {
        var session = await OpenAsync(server.GetAdministrator(), cancellationToken).ConfigureAwait(false);
        try
        {
            session.OnlyDatabase =
                server.IsExisting ? await session.GetStoredNameAsync(server.Database, cancellationToken).ConfigureAwait(false) : null;
            return session;
        }
        catch
        {
            await session.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    public static async Task<SqlSession> OpenAsync(string connectionString, CancellationToken cancellationToken)
    {
        var options = new MySqlConnectionStringBuilder(connectionString)
        {
            Database = "",
            Pooling = false,
            AutoEnlist = false,
            DefaultCommandTimeout = 0,
            Keepalive = 60,
            AllowUserVariables = true,
            GuidFormat = MySqlGuidFormat.None,
            TreatTinyAsBoolean = false,
        };
        var session = new SqlSession(new MySqlConnection(options.ConnectionString));
        try
        {
            await session._connection.OpenAsync(cancellationToken).ConfigureAwait(false);

            // Only MariaDB executes this kind of comment. The version string can be set to anything.
            var isMySql = await session.QueryAsync($"{Settings}; SELECT 0 /*M! + 1 */", cancellationToken).ConfigureAwait(false) is [["0"]];
            session.Product = isMySql ? Product.MySql : Product.MariaDb;
            await session.ExecuteAsync(isMySql ? MySqlSettings : MariaDbSettings, cancellationToken).ConfigureAwait(false);
            return session;
        }
        catch
        {
            await session.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Returns a condition for a column with names of databases, which selects those whose state the kit compares.</summary>
    public string Covers(string column) => OnlyDatabase is null
        ? $"{column} NOT IN ('information_schema', 'performance_schema')"
        : $"{column} = {SqlText.Literal(OnlyDatabase)} AND {SqlText.IsExactly(column, OnlyDatabase)}";

    /// <summary>Returns the name of a database as the server's catalog has it.</summary>
    public async Task<string> GetStoredNameAsync(string database, CancellationToken cancellationToken)
    {
        var name = SqlText.Literal(database);
        var query = $"SELECT if(@@lower_case_table_names = 1, lower({name}), {name})";
        return (await QueryAsync(query, cancellationToken).ConfigureAwait(false))[0][0];
    }

    /// <summary>Whether the server still responds on this connection.</summary>
    public async Task<bool> IsAliveAsync(CancellationToken cancellationToken) =>
        await _connection.PingAsync(cancellationToken).ConfigureAwait(false);

    public async Task ExecuteAsync(string sql, CancellationToken cancellationToken)
    {
        using var command = new MySqlCommand(sql, _connection);
        await command.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns the rows of all results as text. <c>NULL</c> is empty.</summary>
    public Task<List<string[]>> QueryAsync(string sql, CancellationToken cancellationToken) => QueryAsync(sql, ReadText, cancellationToken);

    /// <summary>Runs groups of queries in one round trip, and returns the rows of each group as text. Each query has one result.</summary>
    public async Task<List<List<string[]>>> QueryGroupsAsync(IReadOnlyList<string[]> groups, CancellationToken cancellationToken)
    {
        using var command = new MySqlCommand(string.Join(";\n", groups.SelectMany(queries => queries)), _connection);
        var reader = await command.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
        await using var disposesReader = reader.ConfigureAwait(false);
        var results = new List<List<string[]>>();
        foreach (var queries in groups)
        {
            results.Add([]);
            for (var query = 0; query < queries.Length; query++)
            {
                while (await reader.ReadAsync(cancellationToken).ConfigureAwait(false))
                {
                    results[^1].Add(ReadText(reader));
                }

                await reader.NextResultAsync(cancellationToken).ConfigureAwait(false);
            }
        }

        return results;
    }

    /// <summary>Returns the rows of all results.</summary>
    public async Task<List<T>> QueryAsync<T>(string sql, Func<MySqlDataReader, T> read, CancellationToken cancellationToken)
    {
        using var command = new MySqlCommand(sql, _connection);
        var reader = await command.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
        await using var disposesReader = reader.ConfigureAwait(false);
        var rows = new List<T>();
        do
        {
            while (await reader.ReadAsync(cancellationToken).ConfigureAwait(false))
            {
                rows.Add(read(reader));
            }
        }
        while (await reader.NextResultAsync(cancellationToken).ConfigureAwait(false));

        return rows;
    }

    /// <summary>Returns the rows of one result as they arrive.</summary>
    public async IAsyncEnumerable<T> StreamAsync<T>(
        string sql, Func<MySqlDataReader, T> read, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var command = new MySqlCommand(sql, _connection);
        var reader = await command.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
        await using var disposesReader = reader.ConfigureAwait(false);
        while (await reader.ReadAsync(cancellationToken).ConfigureAwait(false))
        {
            yield return read(reader);
        }
    }

    /// <summary>Ends another connection, which rolls back its transaction. It may have ended already.</summary>
    public async Task KillAsync(string connectionId, CancellationToken cancellationToken)
    {
        const int UnknownThread = 1094;
        try
        {
            await ExecuteAsync($"KILL CONNECTION {connectionId}", cancellationToken).ConfigureAwait(false);
        }
        catch (MySqlException e) when (e.Number == UnknownThread)
        {
            // That is what was wanted.
        }
    }

    public ValueTask DisposeAsync() => _connection.DisposeAsync();

    private static string[] ReadText(MySqlDataReader row)
    {
        var texts = new string[row.FieldCount];
        for (var column = 0; column < texts.Length; column++)
        {
            texts[column] = ToText(row.GetValue(column));
        }

        return texts;
    }

    /// <summary>MySQL's catalog has text in binary columns.</summary>
    private static string ToText(object value) =>
        value is byte[] bytes ? Encoding.UTF8.GetString(bytes) : Convert.ToString(value, CultureInfo.InvariantCulture) ?? "";
}
