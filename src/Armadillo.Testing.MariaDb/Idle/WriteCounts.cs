using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;

namespace Armadillo.Testing.MariaDb.Idle;

/// <summary>Reads how many rows of each table have been written, so that the probe need not look at the other tables.</summary>
internal static class WriteCounts
{
    private const string MariaDbQuery =
        "SELECT table_schema, table_name, rows_changed FROM information_schema.table_statistics WHERE rows_changed > 0";

    private const string MySqlQuery =
        "SELECT object_schema, object_name, count_write FROM performance_schema.table_io_waits_summary_by_table WHERE count_write > 0";

    /// <summary>Returns null when the server does not count.</summary>
    public static async Task<Dictionary<TableName, string>?> ReadAsync(SqlSession session, CancellationToken cancellationToken)
    {
        var isMySql = session.Product.IsMySql;
        var setting = isMySql ? "SELECT @@performance_schema + 0" : "SELECT @@userstat + 0";
        if (await session.QueryAsync(setting, cancellationToken).ConfigureAwait(false) is not [["1"]])
        {
            return null;
        }

        var rows = await session.QueryAsync(isMySql ? MySqlQuery : MariaDbQuery, cancellationToken).ConfigureAwait(false);
        return rows.DistinctBy(row => (row[0], row[1])).ToDictionary(row => new TableName(row[0], row[1]), row => row[2]);
    }
}
