using System.Data.Common;
using System.Globalization;

namespace Armadillo.Testing.Records;

/// <summary>Lists the tables and foreign keys of a database through the standard views. Upper case suits every collation.</summary>
internal static class InformationSchema
{
    private static readonly string[] _systemSchemas = ["information_schema", "pg_catalog", "performance_schema", "mysql", "sys"];

    public static async Task<List<SchemaTable>> ListTablesAsync(DbConnection connection, CancellationToken cancellationToken)
    {
        var rows = await ReadViewAsync(connection, "TABLES", cancellationToken).ConfigureAwait(false);
        return
        [
            .. rows.Where(row => row["TABLE_TYPE"] is "BASE TABLE" or "SYSTEM VERSIONED" && IsOwn(row))
                .Select(row => new SchemaTable(row["TABLE_SCHEMA"], row["TABLE_NAME"])),
        ];

        // Where a database is a schema, the views show all databases of the server, and the catalog has a fixed name.
        bool IsOwn(Dictionary<string, string> row)
        {
            var schema = row["TABLE_SCHEMA"];
            if (row["TABLE_CATALOG"] == "def" && connection.Database is { Length: > 0 } database and not "def")
            {
                return schema == database;
            }

            return !_systemSchemas.Contains(schema, StringComparer.OrdinalIgnoreCase);
        }
    }

    public static async Task<List<ForeignKey>> ListForeignKeysAsync(DbConnection connection, CancellationToken cancellationToken)
    {
        var columns = await ReadViewAsync(connection, "KEY_COLUMN_USAGE", cancellationToken).ConfigureAwait(false);

        // Servers that give all primary keys the same name have these columns instead.
        if (columns is [var first, ..] && first.ContainsKey("REFERENCED_TABLE_NAME"))
        {
            return
            [
                .. columns.Where(column => column["REFERENCED_TABLE_NAME"].Length > 0)
                    .Select(column => ToKey(column, new SchemaTable(column["REFERENCED_TABLE_SCHEMA"], column["REFERENCED_TABLE_NAME"]))),
            ];
        }

        var byConstraint = columns.ToLookup(column => (column["CONSTRAINT_SCHEMA"], column["CONSTRAINT_NAME"]));
        var constraints = await ReadViewAsync(connection, "REFERENTIAL_CONSTRAINTS", cancellationToken).ConfigureAwait(false);
        var keys = new List<ForeignKey>();
        foreach (var namesakes in constraints.GroupBy(row => (row["CONSTRAINT_SCHEMA"], row["CONSTRAINT_NAME"])))
        {
            // Two tables may use one name for keys to different parents, and the views do not tell which is whose.
            var parents = namesakes.SelectMany(row => byConstraint[(row["UNIQUE_CONSTRAINT_SCHEMA"], row["UNIQUE_CONSTRAINT_NAME"])]);
            if (parents.Select(GetTable).Distinct().ToList() is [var parent])
            {
                keys.AddRange(byConstraint[namesakes.Key].Select(column => ToKey(column, parent)));
            }
        }

        return keys;
    }

    private static SchemaTable GetTable(Dictionary<string, string> row) => new(row["TABLE_SCHEMA"], row["TABLE_NAME"]);

    private static ForeignKey ToKey(Dictionary<string, string> row, SchemaTable parent) => new(GetTable(row), row["COLUMN_NAME"], parent);

    /// <returns>The columns of each row that have text. NULL is the empty text.</returns>
    private static async Task<List<Dictionary<string, string>>> ReadViewAsync(
        DbConnection connection, string view, CancellationToken cancellationToken)
    {
        using var command = connection.CreateCommand();
        command.CommandText = $"SELECT * FROM INFORMATION_SCHEMA.{view}";
        var reader = await command.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
        await using var closesReader = reader.ConfigureAwait(false);
        var rows = new List<Dictionary<string, string>>();
        while (await reader.ReadAsync(cancellationToken).ConfigureAwait(false))
        {
            rows.Add(Enumerable.Range(0, reader.FieldCount).Where(index => reader.GetFieldType(index) == typeof(string)).ToDictionary(
                reader.GetName,
                index => Convert.ToString(reader.GetValue(index), CultureInfo.InvariantCulture) ?? "",
                StringComparer.OrdinalIgnoreCase));
        }

        return rows;
    }

    internal sealed record SchemaTable(string Schema, string Name)
    {
        public string QualifiedName => $"{Schema}.{Name}";
    }

    internal sealed record ForeignKey(SchemaTable Child, string Column, SchemaTable Parent);
}
