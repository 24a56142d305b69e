using System.Globalization;
using Armadillo.Testing.Idle;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Idle;

/// <summary>Follows the tables of one database during one wait.</summary>
/// <param name="database">Its name.</param>
/// <param name="exclusions">The tables that do not count.</param>
/// <param name="firstTransaction">The oldest transaction that was running when the wait began.</param>
internal sealed class DatabaseWrites(string database, ResetExclusions exclusions, uint firstTransaction)
{
    /// <summary>Writes to more blocks are no heartbeat, so their number is all that is needed.</summary>
    private const int MaxBlocks = 64;

    private readonly Dictionary<string, TableSummary> _summaries = [];

    /// <summary>The entry of <c>ExcludeFromReset</c> for each table that has been written.</summary>
    private readonly Dictionary<string, string?> _entries = [];

    /// <summary>Reads what may have been written, and adds the rows that have changed since the last call.</summary>
    public async Task UpdateAsync(
        NpgsqlConnection connection, WrittenBlocks log, ActivitySample sample, CancellationToken cancellationToken)
    {
        // A migration may hold an exclusive lock for long.
        await connection.ExecuteAsync(["SET lock_timeout = '100ms'"], cancellationToken).ConfigureAwait(false);
        var candidates = new List<(WatchedTable, HashSet<long>?)>();
        foreach (var table in await WatchedTable.ListAsync(connection, exclusions, cancellationToken).ConfigureAwait(false))
        {
            if (!log.IsAvailable || table.File is not { } file)
            {
                candidates.Add((table, null));
                continue;
            }

            if (log.Find(database, file) is not { } writes)
            {
                continue;
            }

            if (writes.HasNewRemovals)
            {
                sample.AddRecurring($"a row of {table.Quoted} in database {database} was deleted or rolled back", GetExclusion(table));
            }

            if (writes.Blocks.Count <= MaxBlocks)
            {
                candidates.Add((table, writes.Blocks));
            }
            else if (writes.IsJustWritten)
            {
                _summaries[table.Quoted] = new TableSummary(writes.Blocks.Count.ToString(CultureInfo.InvariantCulture), []);
                AddWrittenRow(sample, table, TableSummary.AnyRow);
            }
        }

        var summaries = await TableSummary.ReadAsync(connection, candidates, firstTransaction, cancellationToken).ConfigureAwait(false);
        foreach (var (table, summary) in summaries)
        {
            foreach (var (row, _) in summary.Versions.Except(_summaries.GetValueOrDefault(table.Quoted)?.Versions ?? []))
            {
                AddWrittenRow(sample, table, row);
            }

            _summaries[table.Quoted] = summary;
        }
    }

    public void AddProgressTo(ActivitySample sample)
    {
        foreach (var (table, summary) in _summaries)
        {
            sample.AddProgress($"the rows of {table} in database {database}", summary.Progress);
            var unit = summary.Progress.Contains(' ', StringComparison.Ordinal) ? "rows" : "blocks";
            sample.AddSize($"the number of {unit} of {table} in database {database}", summary.Size, _entries.GetValueOrDefault(table));
        }
    }

    private static string? GetExclusion(WatchedTable table) => table.IsCatalog ? null : table.Name;

    private void AddWrittenRow(ActivitySample sample, WatchedTable table, string row) =>
        sample.AddRecurring($"{row} of {table.Quoted} in database {database} was written", _entries[table.Quoted] = GetExclusion(table));
}
