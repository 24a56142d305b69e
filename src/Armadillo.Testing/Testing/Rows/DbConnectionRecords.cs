using System.Collections;
using System.Data;
using System.Data.Common;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Armadillo.Testing.Records;

/// <summary>Reads the rows of a server without a kit, through the ADO.NET driver that its spec provides.</summary>
internal sealed class DbConnectionRecords(Func<DbConnection> createConnection) : RecordReader
{
    /// <summary>
    /// The columns of each table. Some drivers need further queries to tell which are keys, and which the server counts up.
    /// </summary>
    private readonly Dictionary<InformationSchema.SchemaTable, IReadOnlyList<DbColumn>> _columns = [];

    public override int HighestLimit => int.MaxValue;

    /// <summary>Returns a reader for each server whose spec has <see cref="InstanceSpec.CreateConnection"/>.</summary>
    public static IEnumerable<(string Server, RecordReader Reader)> CreateAll(Topology topology)
    {
        foreach (var instance in topology.Instances)
        {
            if (instance.Plan.Spec.CreateConnection is { } create)
            {
                yield return (instance.Name, new DbConnectionRecords(() => create(instance.Plan.DirectAccess)));
            }
        }
    }

    public override async Task ReadAsync(RecordSet records, CancellationToken cancellationToken)
    {
        var connection = createConnection() ?? throw new InvalidOperationException("CreateConnection returned null.");
        await using var closesConnection = connection.ConfigureAwait(false);
        if (connection.State == ConnectionState.Closed)
        {
            await connection.OpenAsync(cancellationToken).ConfigureAwait(false);
        }

        var tables = await InformationSchema.ListTablesAsync(connection, cancellationToken).ConfigureAwait(false);
        var keys = await InformationSchema.ListForeignKeysAsync(connection, cancellationToken).ConfigureAwait(false);
        foreach (var table in tables.Where(table => records.Wants(table.Name)))
        {
            var target = records.GetTable(table.Name, table.QualifiedName);
            keys.FindAll(key => key.Child == table).ForEach(key => target.AddReference(key.Column, key.Parent.QualifiedName));
            await ReadTableAsync(connection, table, target, records, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>The driver knows how its server quotes. One without a command builder gets the quotes of the standard.</summary>
    private static string Quote(DbConnection connection, string identifier)
    {
        using var builder = DbProviderFactories.GetFactory(connection)?.CreateCommandBuilder();
        return builder?.QuoteIdentifier(identifier) ?? $"\"{identifier.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
    }

    /// <summary>The server gives each version of a row a new number there, which no run repeats.</summary>
    private static bool IsRowVersion(DbDataReader row, int index) =>
        row.GetDataTypeName(index) is "timestamp" or "rowversion" && row.GetFieldType(index) == typeof(byte[]);

    private static string ToJson(DbDataReader row, RecordTable table, RecordSet records)
    {
        var record = new JsonObject();
        foreach (var index in Enumerable.Range(0, row.FieldCount).Where(index => !IsRowVersion(row, index)))
        {
            try
            {
                record[row.GetName(index)] = ToJson(row.GetValue(index));
            }
            catch (Exception e) when (e is not (DbException or OperationCanceledException))
            {
                // Each driver has its own exceptions for a value that .NET cannot hold.
                var gap = $"the values of {table.Name}.{row.GetName(index)} that the driver cannot read ({e.GetType().Name})";
                if (!records.Gaps.Contains(gap))
                {
                    records.AddGap(gap);
                }
            }
        }

        return record.ToJsonString();
    }

    /// <exception cref="NotSupportedException">The text of the value does not show its content.</exception>
    private static JsonNode? ToJson(object? value) => value switch
    {
        null or DBNull => null,
        string text => text,
        bool isTrue => isTrue,
        byte[] bytes => RecordTable.ToText(bytes),
        DateTime or DateTimeOffset or DateOnly or TimeOnly => ((IFormattable)value).ToString("O", CultureInfo.InvariantCulture),
        IFormattable formattable => formattable.ToString(format: null, CultureInfo.InvariantCulture),
        JsonDocument document => document.RootElement.GetRawText(),
        IEnumerable items => new JsonArray([.. items.Cast<object?>().Select(ToJson)]),
        _ when value.ToString() is { } text && text != value.GetType().ToString() => text,
        _ => throw new NotSupportedException($"{value.GetType()} has no text."),
    };

    private async Task ReadTableAsync(
        DbConnection connection, InformationSchema.SchemaTable table, RecordTable target, RecordSet records, CancellationToken token)
    {
        using var command = connection.CreateCommand();
        command.CommandText = $"SELECT * FROM {Quote(connection, table.Schema)}.{Quote(connection, table.Name)}";
        if (!_columns.TryGetValue(table, out var columns))
        {
            var schema = await command.ExecuteReaderAsync(CommandBehavior.SchemaOnly | CommandBehavior.KeyInfo, token)
                .ConfigureAwait(false);
            await using var closesSchema = schema.ConfigureAwait(false);
            columns = _columns[table] = await schema.GetColumnSchemaAsync(token).ConfigureAwait(false);
        }

        target.SequenceField = columns.FirstOrDefault(column => column.IsAutoIncrement == true || column.IsIdentity == true)?.ColumnName;
        target.KeyFields = [.. columns.Where(column => column.IsKey == true).Select(column => column.ColumnName)];
        if (target.KeyFields.Count == 0 && records.IsComparedAcrossReset)
        {
            target.KeyFields = [.. columns.Where(column => column.IsUnique == true).Select(column => column.ColumnName).Take(1)];
        }

        var rows = await command.ExecuteReaderAsync(token).ConfigureAwait(false);
        await using var closesRows = rows.ConfigureAwait(false);

        // Dialects differ in how they limit a query.
        for (var count = 0; count <= records.MaxRecords && await rows.ReadAsync(token).ConfigureAwait(false); count++)
        {
            target.Add(ToJson(rows, target, records));
        }
    }
}
