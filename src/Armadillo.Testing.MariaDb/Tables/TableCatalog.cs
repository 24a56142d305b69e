using System.Globalization;
using Armadillo.Testing.MariaDb.Sql;

namespace Armadillo.Testing.MariaDb.Tables;

/// <summary>Lists the tables and sequences of a server.</summary>
internal static class TableCatalog
{
    /// <summary>Tables of the database <c>mysql</c> that the server writes by itself.</summary>
    public static IReadOnlyList<string> LogsAndStatistics { get; } =
        ["general_log", "slow_log", "innodb_index_stats", "innodb_table_stats", "transaction_registry", "gtid_slave_pos", "gtid_executed"];

    /// <summary>Returns the tables and sequences whose rows the server stores, without its logs and statistics.</summary>
    public static async Task<List<Table>> ReadAsync(SqlSession session, CancellationToken cancellationToken)
    {
        // MySQL's system tables are compared by their checksums, with the definitions.
        var isMySql = session.Product.IsMySql;
        var isStored = session.Covers("table_schema") + (isMySql ? " AND table_schema <> 'mysql'" : "");
        var tables = await session.QueryAsync(
            $"""
            SELECT table_schema, table_name, table_type, engine, ifnull(data_length, 0) FROM information_schema.tables
            WHERE {isStored} AND table_type NOT IN ('VIEW', 'TEMPORARY')
                AND engine NOT IN ('BLACKHOLE', 'FEDERATED', 'SPHINX', 'SPIDER', 'CONNECT')
            """,
            cancellationToken).ConfigureAwait(false);

        // The columns of sys are almost all those of its views, which take long to open.
        var generated = isMySql ? "if(generation_expression = '', 'NEVER', 'ALWAYS')" : "is_generated";
        var query = $"SELECT table_schema, table_name, column_name, data_type, column_key, extra, {generated}, "
            + "generation_expression, ordinal_position FROM information_schema.columns WHERE";
        var columns = (await session.QueryAsync(
            $"{query} {isStored} AND table_schema <> 'sys' ORDER BY ordinal_position;"
                + string.Concat(tables.Where(table => table[0] == "sys")
                    .Select(table => $"{query} table_schema = 'sys' AND table_name = {SqlText.Literal(table[1])};")),
            cancellationToken).ConfigureAwait(false)).ToLookup(
                row => new TableName(row[0], row[1]), row => new ColumnRow(row[2], row[3], row[4], row[5], row[6], row[7]));
        return
        [
            .. from row in tables
               let name = new TableName(row[0], row[1])
               where name.Database != "mysql" || !LogsAndStatistics.Contains(name.Name)
               let size = long.Parse(row[4], CultureInfo.InvariantCulture)
               select Create(name, type: row[2], engine: row[3], size, [.. columns[name]]) with { IsMySql = isMySql },
        ];
    }

    private static Table Create(TableName name, string type, string engine, long size, List<ColumnRow> rows)
    {
        var table = new Table(name, type, engine, [])
        {
            Size = size,
            HasPrimaryKey = rows.Exists(row => row.Key == "PRI"),
            AutoIncrementType = rows.Where(row => row.Extra.Contains("auto_increment", StringComparison.Ordinal))
                .Select(row => row.Type).FirstOrDefault(),
            HasTransactionHistory = rows.Exists(row => row.IsPeriod && row.Type == "bigint"),
        };
        var stored = rows.Where(row => (row.Generated == "NEVER" || row.IsPeriod) && !IsBookkeeping(name, row.Name));
        Column[] hiddenPeriod = table.IsVersioned && !rows.Exists(row => row.IsPeriod)
            ? [new("row_start", "timestamp"), new("row_end", "timestamp")]
            : [];
        return table with { Columns = [.. stored.Select(row => new Column(row.Name, row.Type)), .. hiddenPeriod] };
    }

    /// <summary>These times change when an event runs, or when an application replaces a routine with the same one.</summary>
    private static bool IsBookkeeping(TableName table, string column) =>
        table.Database == "mysql" && column is "created" or "modified" or "last_executed" or "Timestamp";

    private sealed record ColumnRow(string Name, string Type, string Key, string Extra, string Generated, string Expression)
    {
        public bool IsPeriod => Expression is "ROW START" or "ROW END";
    }
}
