using System.Text.RegularExpressions;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>
/// The definitions of the databases that a session covers, and of their tables, sequences, views and triggers. Routines, events and
/// accounts are included only where the rows of the system tables are not compared.
/// </summary>
internal sealed partial class Definitions(HashSet<(string Name, string Text)> definitions)
{
    private readonly HashSet<(string Name, string Text)> _definitions = definitions;

    private readonly HashSet<string> _fullTextTables =
    [
        .. from definition in definitions
           where definition.Text.Contains("\n  FULLTEXT KEY ", StringComparison.Ordinal)
           select definition.Name,
    ];

    /// <summary>The part that <see cref="ReadMySqlStateAsync"/> has read.</summary>
    private HashSet<(string Name, string Text)> MySqlState { get; init; } = [];

    /// <summary>The <c>CREATE TABLE</c> statements, without the counters.</summary>
    public IReadOnlyDictionary<TableName, string> Tables { get; private init; } = new Dictionary<TableName, string>();

    public bool HasEvents => _definitions.Any(definition => definition.Name.StartsWith("event ", StringComparison.Ordinal));

    public static async Task<Definitions> ReadAsync(SqlSession session, CancellationToken cancellationToken)
    {
        // A trigger is in the database of its table. Only a condition on the latter keeps MariaDB from opening all other databases.
        var isMySql = session.Product.IsMySql;
        var rows = await session.QueryAsync(
            $"""
            SELECT concat('database ', schema_name), default_collation_name, {(isMySql ? "default_encryption" : "schema_comment")}
                FROM information_schema.schemata WHERE {session.Covers("schema_name")};
            SELECT concat('view ', table_schema, '.', table_name), view_definition, check_option, definer, security_type,
                {(isMySql ? "is_updatable" : "algorithm")}, character_set_client, collation_connection
                FROM information_schema.views WHERE {session.Covers("table_schema")};
            SELECT concat('trigger ', trigger_schema, '.', trigger_name), event_object_table, event_manipulation, action_timing,
                action_order, action_statement, sql_mode, definer, character_set_client, collation_connection, database_collation
                FROM information_schema.triggers WHERE {session.Covers("event_object_schema")}
            """,
            cancellationToken).ConfigureAwait(false);
        if (isMySql || session.OnlyDatabase is not null)
        {
            rows.AddRange(await ReadProgramsAsync(session, cancellationToken).ConfigureAwait(false));
        }

        var state = isMySql ? await ReadMySqlStateAsync(session, cancellationToken).ConfigureAwait(false) : [];
        var definitions = rows.Concat(state).Select(ToDefinition).ToHashSet();
        var tables = await session.QueryAsync(
            $"""
            SELECT table_schema, table_name FROM information_schema.tables
            WHERE {session.Covers("table_schema")} AND table_type NOT IN ('VIEW', 'TEMPORARY')
            """,
            cancellationToken).ConfigureAwait(false);
        var created = new Dictionary<TableName, string>();
        foreach (var names in tables.Select(row => new TableName(row[0], row[1])).Chunk(500))
        {
            var queries = string.Concat(names.Select(name => $"SHOW CREATE TABLE {name.Quoted};"));
            var statements = await session.QueryAsync(queries, cancellationToken).ConfigureAwait(false);
            foreach (var (name, row) in names.Zip(statements))
            {
                created[name] = AutoIncrement().Replace(row[1], "");
            }
        }

        definitions.UnionWith(created.Select(table => ($"table {table.Key}", table.Value)));
        return new Definitions(definitions) { MySqlState = [.. state.Select(ToDefinition)], Tables = created };
    }

    /// <summary>
    /// Looks for what changes in MySQL without a schema statement: system tables, persisted variables, and events, which can expire.
    /// </summary>
    public async Task<bool> MayHaveUncountedChangeAsync(SqlSession session, CancellationToken cancellationToken) =>
        HasEvents
            || !MySqlState.SetEquals((await ReadMySqlStateAsync(session, cancellationToken).ConfigureAwait(false)).Select(ToDefinition));

    /// <summary>Says what differs from the baseline; <see langword="null"/> when nothing does.</summary>
    public string? DescribeDifference(Definitions baseline)
    {
        var added = _definitions.Except(baseline._definitions).Select(definition => definition.Name).ToList();
        var removed = baseline._definitions.Except(_definitions).Select(definition => definition.Name).ToList();
        return added is [var name, ..] ? $"{name} was {(removed.Contains(name) ? "changed" : "created")}"
            : removed is [var dropped, ..] ? $"{dropped} was dropped"
            : null;
    }

    /// <summary>Names the new tables and views if they are the only difference from the baseline; otherwise none.</summary>
    public List<string> FindOnlyNewTables(Definitions baseline)
    {
        var added = _definitions.Except(baseline._definitions).Select(definition => definition.Name).Distinct().ToList();
        var areTables = added.TrueForAll(name => name.Split(' ')[0] is "table" or "view");
        return areTables && _definitions.IsSupersetOf(baseline._definitions) ? added : [];
    }

    public bool DiffersOnlyInTables(Definitions baseline) => _definitions.Except(baseline._definitions)
        .Concat(baseline._definitions.Except(_definitions))
        .All(definition => definition.Name.StartsWith("table ", StringComparison.Ordinal));

    public bool HasNewTables(Definitions baseline) => _definitions
        .ExceptBy(baseline._definitions.Select(definition => definition.Name), definition => definition.Name)
        .Any(definition => definition.Name.StartsWith("table ", StringComparison.Ordinal));

    public bool HasMatch(Regex pattern) => _definitions.Any(definition => pattern.IsMatch(definition.Text));

    public bool HasFullTextIndex(TableName table) => _fullTextTables.Contains($"table {table}");

    /// <summary>MySQL keeps the semicolon after a body that was sent in a batch, but not after one from a dump.</summary>
    private static (string Name, string Text) ToDefinition(string[] row) =>
        (row[0], string.Join('\0', row.Select(text => text.TrimEnd(';', ' '))));

    private static async Task<IEnumerable<string[]>> ReadProgramsAsync(SqlSession session, CancellationToken cancellationToken)
    {
        // Of a view, MySQL's catalog lacks the algorithm.
        var views = $"""
            SELECT 'VIEW', table_schema, table_name FROM information_schema.views
            WHERE {session.Covers("table_schema")} AND table_schema <> 'sys'
            """;
        var programs = await session.QueryAsync(
            $"""
            SELECT routine_type, routine_schema, routine_name FROM information_schema.routines WHERE {session.Covers("routine_schema")};
            SELECT 'EVENT', event_schema, event_name FROM information_schema.events WHERE {session.Covers("event_schema")};
            {(session.Product.IsMySql ? views : "DO 0")}
            """,
            cancellationToken).ConfigureAwait(false);
        var queries = programs.Select(row => $"SHOW CREATE {row[0]} {new TableName(row[1], row[2]).Quoted};");
        var statements = await session.QueryAsync($"{string.Concat(queries)}DO 0", cancellationToken).ConfigureAwait(false);
        return programs.Zip(statements, string[] (row, statement) => [$"{row[0].ToLowerInvariant()} {row[1]}.{row[2]}", .. statement]);
    }

    /// <summary>Reads the options of databases and, for the whole server, persisted variables and checksums of the system tables.</summary>
    private static async Task<IEnumerable<string[]>> ReadMySqlStateAsync(SqlSession session, CancellationToken cancellationToken)
    {
        var options = "SELECT concat('database ', schema_name), options FROM information_schema.schemata_extensions "
            + $"WHERE {session.Covers("schema_name")}";
        if (session.OnlyDatabase is not null)
        {
            return await session.QueryAsync(options, cancellationToken).ConfigureAwait(false);
        }

        var tables = await session.QueryAsync("SHOW TABLES FROM mysql", cancellationToken).ConfigureAwait(false);
        var names = tables.Select(row => row[0]).Except(TableCatalog.LogsAndStatistics).Select(name => $"mysql.{SqlText.Quote(name)}");
        return await session.QueryAsync(
            $"""
            {options};
            SELECT concat('persisted variable ', variable_name), variable_value FROM performance_schema.persisted_variables;
            CHECKSUM TABLE {string.Join(", ", names)}
            """,
            cancellationToken).ConfigureAwait(false);
    }

    [GeneratedRegex(@"(?<=\n\)( /\*.*?\*/)? ENGINE=\w+) AUTO_INCREMENT=\d+")]
    private static partial Regex AutoIncrement();
}
