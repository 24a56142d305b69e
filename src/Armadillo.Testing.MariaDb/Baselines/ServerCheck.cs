using Armadillo.Testing.MariaDb.Sql;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>What a reset learns about the whole server in one round trip, before it looks at any table.</summary>
/// <param name="Holders">The rows of <see cref="LockHolders.GetHoldersQuery"/>.</param>
/// <param name="PreparedTransactions">The prepared XA transactions.</param>
/// <param name="Variables">The rows of <see cref="GlobalVariables.Queries"/>.</param>
/// <param name="Activity">The counters.</param>
internal sealed record ServerCheck(
    List<string[]> Holders, HashSet<string> PreparedTransactions, List<string[]> Variables, Activity Activity)
{
    /// <summary>Whether another client of MySQL was running a statement after the counters were read.</summary>
    public bool HasRunningStatement { get; private init; }

    public static async Task<ServerCheck> RunAsync(SqlSession session, GlobalVariables variables, CancellationToken cancellationToken)
    {
        // The holders come first, so the other results include all that an ended transaction has done.
        var results = await session.QueryGroupsAsync(
            [
                [LockHolders.GetHoldersQuery(session)],
                [session.Product.IsMySql ? "XA RECOVER CONVERT XID" : "XA RECOVER FORMAT = 'SQL'"],
                variables.Queries,
                .. Activity.GetQueries(session.Product),
                session.Product.IsMySql ? [SqlSession.OtherStatementsQuery] : [],
            ],
            cancellationToken).ConfigureAwait(false);
        var prepared = results[1].Select(row => string.Join(' ', row)).ToHashSet();
        return new ServerCheck(results[0], prepared, results[2], Activity.Parse(results[3..^1]))
        {
            HasRunningStatement = results[^1].Count > 0,
        };
    }
}
