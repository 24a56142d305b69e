using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>The databases that a session covers, as they are at the baseline.</summary>
internal sealed record SavedDatabases(SavedRows Rows, AutoIncrements Counters, Definitions Definitions)
{
    public FullTextIndexes FullText { get; } = new(Rows, Definitions);

    public static async Task<SavedDatabases> CaptureAsync(
        SqlSession session, ServerContext server, CaptureOptions options, CancellationToken cancellationToken)
    {
        var rows = await SavedRows.CaptureAsync(
            session, server, table => SavedTable.CaptureAsync(session, table, options, cancellationToken), cancellationToken)
            .ConfigureAwait(false);
        return new SavedDatabases(
            rows,
            await AutoIncrements.CaptureAsync(session, rows.Tables.Select(saved => saved.Table), options.Counters, cancellationToken)
                .ConfigureAwait(false),
            await Definitions.ReadAsync(session, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Returns these databases with the new tables of <paramref name="definitions"/>, which are saved as empty.</summary>
    public async Task<SavedDatabases> AddNewTablesAsync(
        SqlSession session, ServerContext server, Definitions definitions, CancellationToken cancellationToken)
    {
        var rows = await SavedRows.CaptureAsync(
            session, server, table => Task.FromResult(Rows.Find(table.Name) ?? SavedTable.CreateEmpty(table)), cancellationToken)
            .ConfigureAwait(false);
        return new SavedDatabases(rows, Counters.Add(rows.Tables.Select(saved => saved.Table)), definitions);
    }

    /// <summary>Compares tables, and puts back their rows and counters.</summary>
    /// <param name="session">The connection of the reset.</param>
    /// <param name="written">The tables that the server has counted as written; null to compare all.</param>
    /// <param name="retry">Repeats what finds a lock taken.</param>
    /// <param name="restored">Gets the changed tables.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>Why that is impossible; <see langword="null"/> when it is done.</returns>
    public async Task<string?> RestoreRowsAsync(
        SqlSession session, IEnumerable<TableName>? written, LockRetry retry, HashSet<TableName> restored,
        CancellationToken cancellationToken)
    {
        var candidates = written is null
            ? [.. Rows.Tables]
            : await retry.RunAsync(() => Rows.FindCandidatesAsync(session, written, cancellationToken), cancellationToken)
                .ConfigureAwait(false);
        var names = candidates.ConvertAll(saved => saved.Table.Name);
        var reason = await retry.RunAsync(
            () => Rows.RestoreAsync(session, candidates, restored, cancellationToken), cancellationToken).ConfigureAwait(false);
        if (reason is null)
        {
            await ResetCountersAsync(session, names, retry, cancellationToken).ConfigureAwait(false);
        }

        return reason;
    }

    /// <summary>Resets the counters and full-text indexes of some tables, and the sequences that are not restored with the rows.</summary>
    private async Task ResetCountersAsync(
        SqlSession session, IReadOnlyList<TableName> tables, LockRetry retry, CancellationToken cancellationToken)
    {
        await FullText.RebuildAsync(session, tables, retry, cancellationToken).ConfigureAwait(false);
        await Counters.RestoreAsync(session, tables, retry, cancellationToken).ConfigureAwait(false);
        foreach (var sequence in Rows.Tables.Select(saved => saved.Advancing).OfType<AdvancingSequence>())
        {
            await sequence.ResetAsync(session, retry, cancellationToken).ConfigureAwait(false);
        }
    }
}
