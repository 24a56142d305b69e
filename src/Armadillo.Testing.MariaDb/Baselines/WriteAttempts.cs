using System.Globalization;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>
/// The attempts to write a row that the server has counted at one moment. The performance schema names their tables, also for a write that
/// has failed. A client can turn it off, so its counts are trusted only if they add up to the total.
/// </summary>
/// <param name="Total">The count of the whole server, which no session can turn off.</param>
/// <param name="Tables">The counts of the performance schema.</param>
internal sealed record WriteAttempts(long Total, Dictionary<TableName, long> Tables)
{
    private const string IsWrite = "variable_name IN ('Handler_write', 'Handler_update', 'Handler_delete')";

    private const string TablesQuery =
        "SELECT object_schema, object_name, count_write FROM performance_schema.table_io_waits_summary_by_table WHERE count_write > 0";

    /// <summary>Reads the attempts of all sessions of MariaDB.</summary>
    /// <returns>Null if the server was built without the performance schema.</returns>
    public static Task<WriteAttempts?> ReadAsync(SqlSession session, CancellationToken cancellationToken) =>
        ReadAsync(session, $"SHOW GLOBAL STATUS WHERE {IsWrite}", cancellationToken);

    /// <summary>
    /// Reads the attempts of the other sessions of MySQL. Its total includes the rows of internal temporary tables, which the queries of
    /// the reset fill too, so this session is left out of both counts.
    /// </summary>
    /// <param name="session">The connection of the reset.</param>
    /// <param name="statusRows">The rows that <c>SHOW STATUS</c> has given the kit. They count for the server, but for no session.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public static async Task<WriteAttempts?> ReadOfOthersAsync(SqlSession session, long statusRows, CancellationToken cancellationToken)
    {
        const string LeaveOut = "UPDATE performance_schema.threads SET instrumented = 'NO' WHERE processlist_id = connection_id()";
        await session.ExecuteAsync(LeaveOut, cancellationToken).ConfigureAwait(false);
        var total = string.Create(
            CultureInfo.InvariantCulture,
            $"""
            SELECT (SELECT sum(variable_value) FROM performance_schema.global_status WHERE {IsWrite})
                - (SELECT sum(variable_value) FROM performance_schema.session_status WHERE {IsWrite}) - {statusRows}
            """);
        return await ReadAsync(session, total, cancellationToken).ConfigureAwait(false);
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

    private static async Task<WriteAttempts?> ReadAsync(SqlSession session, string totalQuery, CancellationToken cancellationToken)
    {
        try
        {
            var results = await session.QueryGroupsAsync([[totalQuery], [TablesQuery]], cancellationToken).ConfigureAwait(false);
            return new(results[0].Sum(GetCount), results[1].ToDictionary(row => new TableName(row[0], row[1]), GetCount));
        }
        catch (MySqlException e) when (e.ErrorCode is MySqlErrorCode.NoSuchTable or MySqlErrorCode.UnknownStorageEngine)
        {
            return null;
        }

        static long GetCount(string[] row) => long.Parse(row[^1], CultureInfo.InvariantCulture);
    }
}
