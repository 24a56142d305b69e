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

    /// <summary>Compares all tables, puts back rows and counters, and adds the changed tables to <paramref name="restored"/>.</summary>
    /// <returns>Why that is impossible; <see langword="null"/> when it is done.</returns>
    public async Task<string?> RestoreRowsAsync(
        SqlSession session, LockRetry retry, HashSet<TableName> restored, CancellationToken cancellationToken)
    {
        List<SavedTable> candidates = [.. Rows.Tables];
        var reason = await retry.RunAsync(
            () => Rows.RestoreAsync(session, candidates, restored, cancellationToken), cancellationToken).ConfigureAwait(false);
        if (reason is null)
        {
            await ResetCountersAsync(session, [.. Rows.Tables.Select(saved => saved.Table.Name)], retry, cancellationToken)
                .ConfigureAwait(false);
        }

        return reason;
    }

    /// <summary>Resets the counters and full-text indexes of some tables, and the sequences that are not restored with the rows.</summary>
    public async Task ResetCountersAsync(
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
