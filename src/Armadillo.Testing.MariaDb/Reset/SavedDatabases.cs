using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;

namespace Armadillo.Testing.MariaDb.Reset;

/// <summary>The databases that a session covers, for a reset that compares everything because no counter says what changed.</summary>
internal sealed record SavedDatabases(SavedRows Rows, AutoIncrements Counters, Definitions Definitions)
{
    public static async Task<SavedDatabases> CaptureAsync(SqlSession session, CancellationToken cancellationToken)
    {
        var rows = await SavedRows.CaptureAsync(session, cancellationToken).ConfigureAwait(false);
        return new SavedDatabases(
            rows,
            await AutoIncrements.CaptureAsync(session, rows.Tables.Select(saved => saved.Table), cancellationToken).ConfigureAwait(false),
            await Definitions.ReadAsync(session, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Says how the definitions differ from the baseline; <see langword="null"/> when they do not.</summary>
    public async Task<string?> CompareDefinitionsAsync(SqlSession session, LockRetry retry, CancellationToken cancellationToken) =>
        (await retry.RunAsync(() => Definitions.ReadAsync(session, cancellationToken), cancellationToken).ConfigureAwait(false))
            .DescribeDifference(Definitions);

    /// <summary>Puts back rows and counters, and adds the tables that it finds changed to <paramref name="restored"/>.</summary>
    /// <returns>Why that is impossible; <see langword="null"/> when it is done.</returns>
    public async Task<string?> RestoreRowsAsync(
        SqlSession session, LockRetry retry, HashSet<TableName> restored, CancellationToken cancellationToken)
    {
        List<SavedTable> candidates = [.. Rows.Tables];
        var reason = await retry.RunAsync(() => Rows.RestoreAsync(session, candidates, restored, cancellationToken), cancellationToken)
            .ConfigureAwait(false);
        if (reason is null)
        {
            await Counters.RestoreAsync(session, Rows.Tables.Select(saved => saved.Table.Name), retry, cancellationToken)
                .ConfigureAwait(false);
        }

        return reason;
    }
}
