using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>What a reset learns about the server in its first round trip. After most tests, it needs to ask nothing else.</summary>
/// <param name="Ended">The sessions that the server has ended.</param>
/// <param name="Transactions">The transactions that the test has left open.</param>
/// <param name="State">The rows of <see cref="UnloggedState.CreateQuery"/>; null if they were not wanted.</param>
/// <param name="HasReadLog">Whether the reader has got the log up to a point after the list of those transactions.</param>
internal sealed record ServerCheck(
    EndedSessions Ended, TransactionList Transactions, List<(string Kind, string Item)>? State, bool HasReadLog)
{
    /// <summary>Must be the first query of a reset, because it reconnects if the client's own sessions have been ended too.</summary>
    /// <param name="client">The server.</param>
    /// <param name="transactions">Knows when the test began.</param>
    /// <param name="databases">The OIDs of the databases that are reset.</param>
    /// <param name="wal">The reader of the log; null if the log is not wanted.</param>
    /// <param name="readsState">Whether the state outside of the log is wanted.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public static async Task<ServerCheck> RunAsync(
        SuperuserClient client, OpenTransactions transactions, IReadOnlyList<uint> databases, WalReader? wal, bool readsState,
        CancellationToken cancellationToken)
    {
        try
        {
            return await QueryAsync(wal?.CreateQuery()).ConfigureAwait(false);
        }
        catch (NpgsqlException)
        {
            // If the log was the cause, the separate read that follows reports it.
            client.CloseIdleConnections();
            return await QueryAsync(log: null).ConfigureAwait(false);
        }

        async Task<ServerCheck> QueryAsync(BatchedQuery<WalReader.Row>? log)
        {
            var ended = EndedSessions.CreateQuery();
            var open = transactions.CreateList(databases);
            var state = readsState ? UnloggedState.CreateQuery() : null;

            // The log comes last, so it has the commit of every transaction that the list no longer shows.
            BatchedStatement?[] statements =
                [ended.Statement, open.Clock.Statement, open.Sessions.Statement, state?.Statement, log?.Statement];
            await client.RunAsync([.. statements.OfType<BatchedStatement>()], cancellationToken).ConfigureAwait(false);
            var hasReadLog = log is not null && wal!.TryApply(log.Rows);
            return new ServerCheck(EndedSessions.From(ended.Rows), open, state?.Rows, hasReadLog);
        }
    }
}
