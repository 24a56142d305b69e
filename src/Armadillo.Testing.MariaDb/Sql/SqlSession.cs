using System.Globalization;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Sql;

/// <summary>A connection of the kit. It is in no pool, and does not depend on the defaults that the server gives to sessions.</summary>
internal sealed class SqlSession : IAsyncDisposable
{
    private const string Settings = """
        SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES', time_zone = '+00:00', autocommit = 1, completion_type = 0,
            sql_safe_updates = 0, sql_select_limit = 18446744073709551615, sql_big_selects = 1, sql_quote_show_create = 1,
            max_statement_time = 0, wait_timeout = 2147483, foreign_key_checks = 0, check_constraint_checks = 0, slow_query_log = 0,
            system_versioning_alter_history = KEEP, system_versioning_asof = DEFAULT;
        SET SESSION TRANSACTION ISOLATION LEVEL READ UNCOMMITTED, READ WRITE
        """;

    private readonly MySqlConnection _connection;

    private SqlSession(MySqlConnection connection) => _connection = connection;

    public static async Task<SqlSession> OpenAsync(Instance server, CancellationToken cancellationToken)
    {
        var options = new MySqlConnectionStringBuilder(server.Plan.DirectAccess["connectionString"])
        {
            Database = "",
            Pooling = false,
            DefaultCommandTimeout = 0,
            GuidFormat = MySqlGuidFormat.None,
            TreatTinyAsBoolean = false,
        };
        var session = new SqlSession(new MySqlConnection(options.ConnectionString));
        try
        {
            await session._connection.OpenAsync(cancellationToken).ConfigureAwait(false);
            await session.ExecuteAsync(Settings, cancellationToken).ConfigureAwait(false);
            return session;
        }
        catch
        {
            await session.DisposeAsync().ConfigureAwait(false);
            throw;
        }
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
    public Task<List<string[]>> QueryAsync(string sql, CancellationToken cancellationToken) => QueryAsync(
        sql,
        static row => Enumerable.Range(0, row.FieldCount)
            .Select(column => Convert.ToString(row.GetValue(column), CultureInfo.InvariantCulture) ?? "").ToArray(),
        cancellationToken);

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
}
