using System.Text.RegularExpressions;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;

namespace Armadillo.Testing.MariaDb.Idle;

/// <summary>
/// Finds the transactions that have written and are still open. <c>information_schema.innodb_trx</c> is of no use for that, because the
/// server refreshes it only after nobody has read it for 100 ms.
/// </summary>
internal static partial class OpenTransactions
{
    private const string MariaDbWriters =
        "SELECT DISTINCT thread_id FROM information_schema.metadata_lock_info WHERE lock_mode = 'MDL_SHARED_WRITE'";

    private const string MySqlWriters = """
        SELECT DISTINCT processlist_id FROM performance_schema.metadata_locks JOIN performance_schema.threads ON thread_id = owner_thread_id
        WHERE lock_type = 'SHARED_WRITE'
        """;

    /// <summary>Returns the ids of their connections.</summary>
    public static async Task<HashSet<string>> ReadWritersAsync(
        ServerContext server, SqlSession session, CancellationToken cancellationToken)
    {
        if (server.IsExisting)
        {
            // The server may lack the views of locks.
            var status = (await session.QueryAsync("SHOW ENGINE INNODB STATUS", cancellationToken).ConfigureAwait(false))[0][^1];
            return [.. WritingTransaction().Matches(status).Select(match => match.Groups["id"].Value)];
        }

        var query = session.Product.IsMySql ? MySqlWriters : MariaDbWriters;
        return [.. (await session.QueryAsync(query, cancellationToken).ConfigureAwait(false)).Select(row => row[0])];
    }

    /// <summary>The report of the last deadlock has the same lines, but without the dashes.</summary>
    [GeneratedRegex(@"^---TRANSACTION .*\n(?!---).*undo log entries \d+\n\w+ thread id (?<id>\d+),", RegexOptions.Multiline)]
    private static partial Regex WritingTransaction();
}
