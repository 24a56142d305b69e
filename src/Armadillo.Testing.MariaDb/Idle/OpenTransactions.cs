using System.Text.RegularExpressions;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;

namespace Armadillo.Testing.MariaDb.Idle;

/// <summary>
/// Finds out what the open transactions have done, by the IDs of their connections. <c>information_schema.innodb_trx</c> is of no use for
/// that, because the server refreshes it only after nobody has read it for 100 ms.
/// </summary>
/// <param name="Tables">The tables in which they have written or locked rows. An existing server may lack the views of locks.</param>
/// <param name="Writers">Those that have written.</param>
/// <param name="Blocked">Those that wait for a row lock.</param>
internal sealed partial record OpenTransactions(ILookup<string, TableName> Tables, HashSet<string> Writers, HashSet<string> Blocked)
{
    private const string MariaDbLocks =
        "SELECT thread_id, table_schema, table_name FROM information_schema.metadata_lock_info WHERE lock_mode = 'MDL_SHARED_WRITE'";

    private const string MySqlLocks = """
        SELECT processlist_id, object_schema, object_name
        FROM performance_schema.metadata_locks JOIN performance_schema.threads ON thread_id = owner_thread_id
        WHERE lock_type = 'SHARED_WRITE'
        """;

    public static async Task<OpenTransactions> ReadAsync(ServerContext server, SqlSession session, CancellationToken cancellationToken)
    {
        var query = session.Product.IsMySql ? MySqlLocks : MariaDbLocks;
        var locks = server.IsExisting ? [] : await session.QueryAsync(query, cancellationToken).ConfigureAwait(false);
        var transactions = new OpenTransactions(locks.ToLookup(row => row[0], row => new TableName(row[1], row[2])), [], []);
        if (!server.IsExisting && locks.Count == 0)
        {
            return transactions;
        }

        var status = (await session.QueryAsync("SHOW ENGINE INNODB STATUS", cancellationToken).ConfigureAwait(false))[0][^1];
        foreach (Match match in Transaction().Matches(status))
        {
            var (id, details) = (match.Groups["id"].Value, match.Groups["details"].Value);
            if (details.Contains("undo log entries", StringComparison.Ordinal))
            {
                transactions.Writers.Add(id);
            }

            if (details.Contains("LOCK WAIT", StringComparison.Ordinal))
            {
                transactions.Blocked.Add(id);
            }
        }

        return transactions;
    }

    /// <summary>The report of the last deadlock has the same lines, but without the dashes.</summary>
    [GeneratedRegex(@"^---TRANSACTION .*\n(?<details>(?:(?!---).*\n){1,2}?)\w+ thread id (?<id>\d+),", RegexOptions.Multiline)]
    private static partial Regex Transaction();
}
