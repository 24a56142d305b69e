using System.Globalization;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb;

/// <summary>A running MariaDB server. After each test that asks for it, the tables of its database <c>app</c> have the rows that they had before.</summary>
[ExclusiveAccess]
public sealed class MariaDbServer
{
    private const string Backup = "backup_tests";
    private int _lastNumber;

    internal MariaDbServer(Instance instance) => Instance = instance;

    /// <summary>The process: kill it, suspend it, read its log.</summary>
    public Instance Instance { get; }

    /// <summary>Connection string for MySqlConnector, to the database <c>app</c>.</summary>
    public string ConnectionString => Instance.Access["connectionString"];

    internal string GetConnectionString(string database) => new MySqlConnectionStringBuilder(ConnectionString) { Database = database }.ConnectionString;

    internal async Task<TestMariaDb> CreateDatabaseAsync(CancellationToken cancellationToken)
    {
        var name = string.Create(CultureInfo.InvariantCulture, $"test_{Interlocked.Increment(ref _lastNumber)}");
        await CopyAsync(MariaDbSpec.Template, name, cancellationToken).ConfigureAwait(false);
        return new TestMariaDb(name, GetConnectionString(name));
    }

    /// <summary>Applications may have created tables at their start.</summary>
    internal Task RememberAsync(CancellationToken cancellationToken) => CopyAsync(MariaDbSpec.SharedDatabase, Backup, cancellationToken);

    /// <summary>Keeps the database, so that the connections of applications stay usable.</summary>
    internal async Task RestoreAsync(CancellationToken cancellationToken)
    {
        var tables = await ListTablesAsync(Backup, cancellationToken).ConfigureAwait(false);
        var newTables = (await ListTablesAsync(MariaDbSpec.SharedDatabase, cancellationToken).ConfigureAwait(false)).Except(tables);
        var changes = string.Concat(newTables.Select(table => $"DROP TABLE `{table.Key}`;"));
        foreach (var (table, _) in tables)
        {
            var sums = await ReadAsync($"CHECKSUM TABLE {Backup}.`{table}`, {MariaDbSpec.SharedDatabase}.`{table}`", cancellationToken, valueColumn: 1).ConfigureAwait(false);
            changes += sums[0].Value == sums[1].Value ? "" : $"DROP TABLE IF EXISTS `{table}`;{await DescribeTableAsync(Backup, table, cancellationToken).ConfigureAwait(false)}";
        }

        await ExecuteAsync($"USE {MariaDbSpec.SharedDatabase}; SET foreign_key_checks = 0;{changes}", cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns the running queries, and the slow ones since the start.</summary>
    internal async Task<IReadOnlyList<string>> DescribeQueriesAsync(CancellationToken cancellationToken) => [.. (await ReadAsync(
        """
        SELECT concat('running for ', time_ms, ' ms, ', state), info FROM information_schema.processlist WHERE info IS NOT NULL AND id <> connection_id()
        UNION ALL (SELECT concat(start_time, ' took ', query_time, ' in ', db), sql_text FROM mysql.slow_log ORDER BY start_time DESC LIMIT 200)
        """, cancellationToken, valueColumn: 1).ConfigureAwait(false)).Select(query => $"{query.Key}: {query.Value}")];

    internal Task ExecuteAsync(string sql, CancellationToken cancellationToken) => SqlScript.RunAsync(GetConnectionString(""), sql, cancellationToken);

    /// <summary>Returns two columns of a query.</summary>
    internal async Task<IReadOnlyList<KeyValuePair<string, string>>> ReadAsync(string sql, CancellationToken cancellationToken, int valueColumn = 0)
    {
        using var connection = new MySqlConnection(GetConnectionString(""));
        await connection.OpenAsync(cancellationToken).ConfigureAwait(false);
        using var command = new MySqlCommand(sql, connection);
        using var reader = await command.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
        var rows = new List<KeyValuePair<string, string>>();
        while (await reader.ReadAsync(cancellationToken).ConfigureAwait(false))
        {
            rows.Add(new($"{reader.GetValue(0)}", $"{reader.GetValue(valueColumn)}"));
        }

        return rows;
    }

    /// <summary>MariaDB has no command for this. Copies functions and procedures, sequences, tables with their rows and triggers, then views.</summary>
    internal async Task CopyAsync(string source, string target, CancellationToken cancellationToken)
    {
        var statements = $"CREATE DATABASE {target}; USE {target}; SET foreign_key_checks = 0;";
        var items = await ReadAsync(
            $"""
            SELECT routine_name, routine_type AS kind FROM information_schema.routines WHERE routine_schema = '{source}'
            UNION ALL SELECT table_name, if(table_type IN ('SEQUENCE', 'VIEW'), table_type, 'TABLE') FROM information_schema.tables WHERE table_schema = '{source}' ORDER BY kind
            """, cancellationToken, valueColumn: 1).ConfigureAwait(false);
        foreach (var (name, kind) in items)
        {
            statements += await (kind is "SEQUENCE" or "TABLE" ? DescribeTableAsync(source, name, cancellationToken) : DescribeAsync(source, kind, name, cancellationToken)).ConfigureAwait(false);
        }

        await ExecuteAsync(statements, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Lists sequences, which MariaDB treats as tables, before the tables that may use them.</summary>
    private Task<IReadOnlyList<KeyValuePair<string, string>>> ListTablesAsync(string database, CancellationToken cancellationToken) =>
        ReadAsync($"SELECT table_name FROM information_schema.tables WHERE table_schema = '{database}' AND table_type <> 'VIEW' ORDER BY table_type <> 'SEQUENCE'", cancellationToken);

    /// <summary>Returns the statements that create a table with its rows and, after them, its triggers.</summary>
    private async Task<string> DescribeTableAsync(string source, string table, CancellationToken cancellationToken)
    {
        var columns = await ReadAsync(
            $"SELECT column_name FROM information_schema.columns WHERE table_schema = '{source}' AND table_name = '{table}' AND is_generated = 'NEVER' ORDER BY ordinal_position", cancellationToken).ConfigureAwait(false);
        var list = string.Join(", ", columns.Select(column => $"`{column.Key}`"));
        var text = $"{await DescribeAsync(source, "TABLE", table, cancellationToken).ConfigureAwait(false)}INSERT INTO `{table}` ({list}) SELECT {list} FROM {source}.`{table}`;";
        foreach (var (trigger, _) in await ReadAsync($"SELECT trigger_name FROM information_schema.triggers WHERE trigger_schema = '{source}' AND event_object_table = '{table}' ORDER BY action_order", cancellationToken).ConfigureAwait(false))
        {
            text += await DescribeAsync(source, "TRIGGER", trigger, cancellationToken).ConfigureAwait(false);
        }

        return text;
    }

    /// <summary>Returns the statement that creates something.</summary>
    private async Task<string> DescribeAsync(string source, string kind, string name, CancellationToken cancellationToken)
    {
        var definition = (await ReadAsync($"SHOW CREATE {kind} {source}.`{name}`", cancellationToken, valueColumn: kind is "TABLE" or "VIEW" ? 1 : 2).ConfigureAwait(false))[0].Value;
        return $"\nDELIMITER $$$\n{definition.Replace($"`{source}`.", "", StringComparison.Ordinal)}\n$$$\nDELIMITER ;\n";
    }
}
