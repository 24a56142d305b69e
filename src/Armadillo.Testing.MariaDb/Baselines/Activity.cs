using System.Globalization;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>
/// The server's counters of statements and of written rows at one moment. Unlike with the binary log, no session can turn them off.
/// </summary>
internal sealed class Activity
{
    /// <summary>Statements that change at most rows, global variables, locks and XA transactions, which each reset checks.</summary>
    private static readonly HashSet<string> _rowStatements =
    [
        "admin_commands", "begin", "call_procedure", "change_db", "checksum", "commit", "compound_sql", "create_temporary_table",
        "dealloc_sql", "delete", "delete_multi", "do", "drop_temporary_table", "empty_query", "execute_immediate", "execute_sql",
        "get_diagnostics", "ha_close", "ha_open", "ha_read", "help", "insert", "insert_select", "kill", "load", "lock_tables", "multi",
        "prepare_sql", "release_savepoint", "replace", "replace_select", "resignal", "rollback", "rollback_to_savepoint", "savepoint",
        "select", "set_option", "signal", "unlock_tables", "update", "update_multi",
    ];

    /// <summary>Statements whose effects show in the definitions or in the rows of some table, those of <c>mysql</c> included.</summary>
    private static readonly HashSet<string> _schemaStatements =
    [
        "alter_db", "alter_event", "alter_function", "alter_procedure", "alter_sequence", "alter_table", "alter_user", "analyze", "check",
        "create_db", "create_event", "create_function", "create_index", "create_package", "create_package_body", "create_procedure",
        "create_role", "create_sequence", "create_table", "create_trigger", "create_user", "create_view", "drop_db", "drop_event",
        "drop_function", "drop_index", "drop_package", "drop_package_body", "drop_procedure", "drop_role", "drop_sequence", "drop_table",
        "drop_trigger", "drop_user", "drop_view", "grant", "grant_role", "optimize", "rename_table", "rename_user", "revoke", "revoke_all",
        "revoke_role", "truncate",
    ];

    private readonly Dictionary<string, long> _statements = [];
    private readonly Dictionary<TableName, long> _changedRows = [];
    private long _attemptedWrites;
    private long _ownWrites;

    /// <summary>The number of status variables that were read for these counters.</summary>
    public int StatusRows { get; private init; }

    /// <summary>Reads the counters. The statements of the session itself are left out.</summary>
    public static async Task<Activity> ReadAsync(SqlSession session, CancellationToken cancellationToken) =>
        Parse(await session.QueryGroupsAsync(GetQueries(session.Product), cancellationToken).ConfigureAwait(false));

    /// <summary>Returns the groups of queries for the counters of the server, of the tables, and of the session.</summary>
    public static string[][] GetQueries(Product product)
    {
        if (product.IsMySql)
        {
            // The reset's only other schema statements are those for triggers, and counting them merely costs a comparison.
            return [[@"SHOW GLOBAL STATUS LIKE 'Com\_%'"], [], ["SHOW SESSION STATUS LIKE 'Com_alter_table'"]];
        }

        const string Counters = "variable_value <> '0' AND (variable_name LIKE 'COM\\_%' "
            + "OR variable_name IN ('HANDLER_WRITE', 'HANDLER_UPDATE', 'HANDLER_DELETE'))";
        return
        [
            [$"SELECT variable_name, variable_value FROM information_schema.global_status WHERE {Counters}"],
            ["SELECT table_schema, table_name, rows_changed FROM information_schema.table_statistics WHERE rows_changed > 0"],
            [$"SELECT variable_name, variable_value FROM information_schema.session_status WHERE {Counters}"],
        ];
    }

    /// <summary>Takes the results of <see cref="GetQueries"/>.</summary>
    public static Activity Parse(List<List<string[]>> results)
    {
        var activity = new Activity { StatusRows = results[0].Count + results[2].Count };
        results[0].ForEach(row => activity.Add(isOwn: false, row));
        results[1].ForEach(row => activity._changedRows[new TableName(row[0], row[1])] = long.Parse(row[2], CultureInfo.InvariantCulture));
        results[2].ForEach(row => activity.Add(isOwn: true, row));
        return activity;
    }

    public Activity LeaveOutFlushes(long count)
    {
        _statements["flush"] = _statements.GetValueOrDefault("flush") - count;
        return this;
    }

    /// <summary>Whether another session has written a row since these counters were read.</summary>
    public async Task<bool> HaveOthersWrittenAsync(SqlSession session, CancellationToken cancellationToken)
    {
        var rows = await session.QueryAsync(
            "SHOW GLOBAL STATUS LIKE 'Handler%te'; SHOW SESSION STATUS LIKE 'Handler%te'", cancellationToken).ConfigureAwait(false);
        var writes = rows.Where(row => row[0] is "Handler_write" or "Handler_update" or "Handler_delete")
            .GroupBy(row => row[0], row => long.Parse(row[1], CultureInfo.InvariantCulture))
            .Sum(counter => counter.First() - counter.Last());
        return writes != _attemptedWrites - _ownWrites;
    }

    /// <summary>Names a kind of statement that has run since, and whose effects no comparison would show.</summary>
    public string? DescribeUnknownStatement(Activity earlier) =>
        GetStatementsSince(earlier).FirstOrDefault(statement => !_schemaStatements.Contains(statement)) is { } unknown
            ? $"a statement of the kind {unknown.Replace('_', ' ').ToUpperInvariant()} was run"
            : null;

    public bool HasSchemaStatementsSince(Activity earlier) => GetStatementsSince(earlier).Any();

    /// <summary>Whether the counters attribute a write to no table: it failed, is in progress, or <c>userstat</c> was off.</summary>
    public bool HasUnattributedWritesSince(Activity earlier, IReadOnlySet<TableName> sequences) =>
        CountUnattributedWrites(sequences) != earlier.CountUnattributedWrites(sequences);

    public IEnumerable<TableName> GetWrittenTablesSince(Activity earlier) => FindDifferent(_changedRows, earlier._changedRows);

    private static IEnumerable<T> FindDifferent<T>(Dictionary<T, long> counters, Dictionary<T, long> others)
        where T : notnull =>
        counters.Keys.Union(others.Keys).Where(key => counters.GetValueOrDefault(key) != others.GetValueOrDefault(key));

    private static bool ChangesOnlyRows(string statement) => _rowStatements.Contains(statement)
        || statement.Split('_')[0] is "show" or "stmt" or "xa";

    /// <summary>The server counts each write to a sequence as two changed rows, which would make up for a write that failed.</summary>
    private decimal CountUnattributedWrites(IReadOnlySet<TableName> sequences) =>
        _attemptedWrites - _changedRows.Sum(table => sequences.Contains(table.Key) ? table.Value / 2m : table.Value);

    private IEnumerable<string> GetStatementsSince(Activity earlier) => FindDifferent(_statements, earlier._statements);

    private void Add(bool isOwn, string[] row)
    {
        var (name, count) = (row[0].ToLowerInvariant(), long.Parse(row[1], CultureInfo.InvariantCulture));
        if (!name.StartsWith("com_", StringComparison.Ordinal))
        {
            _attemptedWrites += isOwn ? 0 : count;
            _ownWrites += isOwn ? count : 0;
        }
        else if (name["com_".Length..] is var statement && !ChangesOnlyRows(statement))
        {
            _statements[statement] = _statements.GetValueOrDefault(statement) + (isOwn ? -count : count);
        }
    }
}
