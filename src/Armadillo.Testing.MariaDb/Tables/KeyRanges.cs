using Armadillo.Testing.MariaDb.Sql;

namespace Armadillo.Testing.MariaDb.Tables;

/// <summary>Divides a table by its primary key. The first and the last range are open, so any row that is added lies in one.</summary>
internal static class KeyRanges
{
    private const int RowsPerRange = 1000;
    private const string TextPrefix = "_utf8mb4 x";

    /// <summary>Returns the condition of each range; none for a table without a key whose values can be written as bounds.</summary>
    public static async Task<List<string>> ReadAsync(SqlSession session, Table table, CancellationToken cancellationToken)
    {
        var names = await session.QueryAsync(
            $"""
            SELECT column_name FROM information_schema.statistics WHERE table_schema = {SqlText.Literal(table.Name.Database)}
                AND table_name = {SqlText.Literal(table.Name.Name)} AND index_name = 'PRIMARY' ORDER BY seq_in_index
            """,
            cancellationToken).ConfigureAwait(false);
        var key = names.Select(name => table.Columns.FirstOrDefault(column => column.Name == name[0]))
            .TakeWhile(column => column is not null && SelectLiteral(column) is not null).Select(column => column!).ToList();
        if (key.Count == 0)
        {
            return [];
        }

        var columns = key.ConvertAll(column => SqlText.Quote(column.Name));
        var number = 0;
        var rows = await session.StreamAsync(
            $"SELECT {string.Join(", ", key.Select(SelectLiteral))} FROM {table.Name.Quoted} ORDER BY {string.Join(", ", columns)}",
            row => ++number % RowsPerRange == 0 ? Enumerable.Range(0, key.Count).Select(row.GetString).ToArray() : null,
            cancellationToken).Where(bound => bound is not null).ToListAsync(cancellationToken).ConfigureAwait(false);
        var bounds = rows.OfType<string[]>().DistinctBy(bound => string.Join(',', bound)).ToList();
        var lower = bounds.Select(bound => Compare(columns, bound, ">", ">=")).Prepend("TRUE");
        var upper = bounds.Select(bound => Compare(columns, bound, "<", "<")).Append("TRUE");
        return [.. lower.Zip(upper, (from, to) => $"{from} AND {to}")];
    }

    /// <summary>
    /// Returns whether the server may miss a row of a range, because its index and the comparison can disagree about text. For example,
    /// InnoDB pads a <c>CHAR</c> with spaces even if its collation does not.
    /// </summary>
    public static bool MayMissRows(string condition) => condition.Contains(TextPrefix, StringComparison.Ordinal);

    /// <summary>Returns an expression for the SQL literal of a column's value; null for a type that does not compare as it sorts.</summary>
    private static string? SelectLiteral(Column column)
    {
        var name = SqlText.Quote(column.Name);
        return column.Type switch
        {
            "tinyint" or "smallint" or "mediumint" or "int" or "bigint" or "decimal" => $"CAST({name} AS CHAR)",
            "binary" or "varbinary" => $"concat('_binary x''', hex({name}), '''')",
            "char" or "varchar" or "date" or "datetime" or "timestamp" or "uuid" =>
                $"concat('{TextPrefix}''', hex(CAST({name} AS CHAR CHARACTER SET utf8mb4)), '''')",
            _ => null,
        };
    }

    /// <summary>Compares column by column, because the server uses no index for a comparison of whole rows.</summary>
    private static string Compare(List<string> columns, string[] bound, string comparison, string lastComparison)
    {
        var condition = $"{columns[^1]} {lastComparison} {bound[^1]}";
        for (var index = columns.Count - 2; index >= 0; index--)
        {
            condition = $"({columns[index]} {comparison} {bound[index]} OR ({columns[index]} = {bound[index]} AND {condition}))";
        }

        return condition;
    }
}
