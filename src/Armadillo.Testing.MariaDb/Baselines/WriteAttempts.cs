using System.Globalization;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>
/// The attempts to write a row that MariaDB has counted at one moment. Unlike <c>userstat</c>, its performance schema names the table of a
/// write that has failed.
/// </summary>
/// <param name="Total">The count of the whole server, which no session can turn off.</param>
/// <param name="Tables">The counts of the performance schema.</param>
internal sealed record WriteAttempts(long Total, Dictionary<TableName, long> Tables)
{
    /// <returns>Null if the server was built without the performance schema.</returns>
    public static async Task<WriteAttempts?> ReadAsync(SqlSession session, CancellationToken cancellationToken)
    {
        const string Total = "SHOW GLOBAL STATUS WHERE variable_name IN ('Handler_write', 'Handler_update', 'Handler_delete')";
        const string Tables =
            "SELECT object_schema, object_name, count_write FROM performance_schema.table_io_waits_summary_by_table WHERE count_write > 0";
        try
        {
            var results = await session.QueryGroupsAsync([[Total], [Tables]], cancellationToken).ConfigureAwait(false);
            return new(results[0].Sum(GetCount), results[1].ToDictionary(row => new TableName(row[0], row[1]), GetCount));
        }
        catch (MySqlException e) when (e.ErrorCode is MySqlErrorCode.NoSuchTable or MySqlErrorCode.UnknownStorageEngine)
        {
            return null;
        }

        static long GetCount(string[] row) => long.Parse(row[^1], CultureInfo.InvariantCulture);
    }

    /// <returns>The tables with attempts since an earlier moment; null unless they account for all attempts.</returns>
    public List<TableName>? FindTablesSince(WriteAttempts earlier)
    {
        var growths = Tables.Keys.Union(earlier.Tables.Keys)
            .Select(table => (Table: table, Count: Tables.GetValueOrDefault(table) - earlier.Tables.GetValueOrDefault(table)))
            .Where(growth => growth.Count != 0).ToList();
        var isComplete = growths.TrueForAll(growth => growth.Count > 0) && growths.Sum(growth => growth.Count) == Total - earlier.Total;
        return isComplete ? growths.ConvertAll(growth => growth.Table) : null;
    }
}
