using System.Text.RegularExpressions;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;

namespace Armadillo.Testing.MariaDb.Reset;

/// <summary>
/// The definitions of all databases, tables, sequences, views and triggers. Routines, events and accounts are rows of tables in
/// <c>mysql</c>.
/// </summary>
internal sealed partial class Definitions(HashSet<(string Name, string Text)> definitions)
{
    private readonly HashSet<(string Name, string Text)> _definitions = definitions;

    public static async Task<Definitions> ReadAsync(SqlSession session, CancellationToken cancellationToken)
    {
        var rows = await session.QueryAsync(
            $"""
            SELECT concat('database ', schema_name), default_collation_name, schema_comment FROM information_schema.schemata;
            SELECT concat('view ', table_schema, '.', table_name), view_definition, check_option, definer, security_type, algorithm,
                character_set_client, collation_connection FROM information_schema.views;
            SELECT concat('trigger ', trigger_schema, '.', trigger_name), event_object_table, event_manipulation, action_timing,
                action_order, action_statement, sql_mode, definer, character_set_client, collation_connection, database_collation
                FROM information_schema.triggers
            """,
            cancellationToken).ConfigureAwait(false);
        var definitions = rows.Select(row => (row[0], string.Join('\0', row))).ToHashSet();
        var tables = await session.QueryAsync(
            $"""
            SELECT table_schema, table_name FROM information_schema.tables
            WHERE {TableCatalog.IsStored} AND table_type NOT IN ('VIEW', 'TEMPORARY')
            """,
            cancellationToken).ConfigureAwait(false);
        foreach (var names in tables.Select(row => new TableName(row[0], row[1])).Chunk(500))
        {
            var queries = string.Concat(names.Select(name => $"SHOW CREATE TABLE {name.Quoted};"));
            var statements = await session.QueryAsync(queries, cancellationToken).ConfigureAwait(false);
            definitions.UnionWith(names.Zip(statements, (name, row) => ($"table {name}", AutoIncrement().Replace(row[1], ""))));
        }

        return new Definitions(definitions);
    }

    /// <summary>Says what differs from the baseline; <see langword="null"/> when nothing does.</summary>
    public string? DescribeDifference(Definitions baseline)
    {
        var added = _definitions.Except(baseline._definitions).Select(definition => definition.Name).ToList();
        var removed = baseline._definitions.Except(_definitions).Select(definition => definition.Name).ToList();
        return added is [var name, ..] ? $"{name} was {(removed.Contains(name) ? "changed" : "created")}"
            : removed is [var dropped, ..] ? $"{dropped} was dropped"
            : null;
    }

    [GeneratedRegex(@"(?<=\n\) ENGINE=\w+) AUTO_INCREMENT=\d+")]
    private static partial Regex AutoIncrement();
}
