using System.Globalization;
using Armadillo.Testing.MariaDb.Sql;

namespace Armadillo.Testing.MariaDb.Tables;

/// <summary>
/// The queries for a checksum of some rows of a table, which the server computes. <c>CHECKSUM TABLE</c> adds up CRCs, and so can miss
/// that two rows have swapped a value.
/// </summary>
internal static class RangeChecksum
{
    /// <summary>Returns a query that hashes each row, and works for any rows in any order.</summary>
    public static string SelectSum(Table table, string condition) =>
        $"SELECT concat_ws(' ', count(*), sum(CAST(conv(left({table.Hash(Encode(table))}, 16), 16, 10) AS UNSIGNED))) "
            + $"FROM {table.Name.Quoted} WHERE {condition};";

    /// <summary>Returns the query for a range of the primary key: if its rows fit into one string, a faster one that hashes that.</summary>
    public static async Task<string> ChooseAsync(SqlSession session, Table table, string condition, CancellationToken cancellationToken)
    {
        var values = Encode(table);
        var rows = $"FROM {table.Name.Quoted} FORCE INDEX (PRIMARY) WHERE {condition};";
        var fits = await session.QueryAsync(
            $"SELECT length(group_concat({values})) = sum(length({values})) + count(*) - 1 {rows}", cancellationToken)
            .ConfigureAwait(false);
        return fits is [["1"]]
            ? $"SELECT concat_ws(' ', count(*), {table.Hash($"group_concat({values})")}) {rows}"
            : SelectSum(table, condition);
    }

    /// <summary>Returns the number of rows from the result of either query.</summary>
    public static long GetCount(string checksum) => long.Parse(checksum.Split(' ')[0], CultureInfo.InvariantCulture);

    /// <summary>Returns an expression for the bytes of a row. It is never NULL, and shows where each value ends.</summary>
    private static string Encode(Table table) =>
        $"concat_ws(x'3b', {string.Join(", ", table.Columns.Select(column => Encode(column, table)))}, x'')";

    /// <summary>A value that can be long is hashed by itself.</summary>
    private static string Encode(Column column, Table table) => column.Type switch
    {
        "tinyint" or "smallint" or "mediumint" or "int" or "bigint" or "decimal" or "float" or "double" or "date" or "datetime"
            or "timestamp" or "time" => $"ifnull(CAST({column.ExactValue} AS BINARY), x'4e')",
        "char" or "varchar" or "binary" or "varbinary" => $"ifnull(length({column.ExactValue}), -1), CAST({column.ExactValue} AS BINARY)",
        _ => $"ifnull({table.Hash(column.ExactValue)}, x'4e')",
    };
}
