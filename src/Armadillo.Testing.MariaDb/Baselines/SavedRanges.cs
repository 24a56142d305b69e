using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>
/// The rows of a large InnoDB table at the baseline, in ranges of its key. The server computes a checksum for each range, so that the
/// reset reads and writes only those that differ. A table without a usable key is one range.
/// </summary>
internal sealed class SavedRanges(List<SavedRange> ranges)
{
    /// <summary>A table with no more rows is compared row by row.</summary>
    public const int MaxSmallRows = 1000;

    private const int QueriesPerRoundTrip = 100;

    public IReadOnlyCollection<Row> Rows => RowStore.Join(ranges.ConvertAll(range => range.Rows));

    /// <summary>Saves a table. The session must be in a transaction with one snapshot.</summary>
    public static async Task<SavedRanges> CaptureAsync(
        SqlSession session, Table table, bool withValues, RowStore store, CancellationToken cancellationToken)
    {
        try
        {
            var ranges = new List<SavedRange>();
            foreach (var condition in await KeyRanges.ReadAsync(session, table, cancellationToken).ConfigureAwait(false))
            {
                var query = await RangeChecksum.ChooseAsync(session, table, condition, cancellationToken).ConfigureAwait(false);
                ranges.Add(await CaptureRangeAsync(condition, query).ConfigureAwait(false));
            }

            // Ranges overlap if a bound has changed on its way through another character set.
            var count = await CountAsync(session, table, isolation: "", cancellationToken).ConfigureAwait(false);
            if (ranges.Count > 0 && ranges.Sum(range => (long)range.Rows.Count) == count)
            {
                return new SavedRanges(ranges);
            }
        }
        catch (MySqlException e) when (!e.IsTransient)
        {
            // The server cannot compare such a bound with its column. Any other error is repeated below.
        }

        return new SavedRanges([await CaptureRangeAsync("TRUE", RangeChecksum.SelectSum(table, "TRUE")).ConfigureAwait(false)]);

        async Task<SavedRange> CaptureRangeAsync(string condition, string query) => new(
            condition,
            await store.AddAsync(TableRows.StreamAsync(session, table, withValues, $"WHERE {condition}", cancellationToken))
                .ConfigureAwait(false),
            query,
            (await session.QueryAsync(query, cancellationToken).ConfigureAwait(false))[0][0]);
    }

    /// <summary>Returns how the ranges differ from the baseline, without those that do not.</summary>
    /// <param name="session">The connection of the reset.</param>
    /// <param name="table">The table.</param>
    /// <param name="isolation">A statement that precedes each query, or nothing.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public async Task<List<RangeChange>> CompareAsync(
        SqlSession session, Table table, string isolation, CancellationToken cancellationToken)
    {
        var differing = new List<SavedRange>();
        var found = 0L;
        foreach (var some in ranges.Chunk(QueriesPerRoundTrip))
        {
            var checksums = await session.QueryAsync(string.Concat(some.Select(range => isolation + range.Query)), cancellationToken)
                .ConfigureAwait(false);
            differing.AddRange(some.Where((range, index) => range.Checksum != checksums[index][0]));
            found += checksums.Sum(checksum => RangeChecksum.GetCount(checksum[0]));
        }

        if (KeyRanges.MayMissRows(ranges[0].Condition)
            && found != await CountAsync(session, table, isolation, cancellationToken).ConfigureAwait(false))
        {
            differing = [new SavedRange("TRUE", Rows, Query: "", Checksum: "")];
        }

        var changes = new List<RangeChange>();
        foreach (var range in differing)
        {
            var query = $"{isolation}SELECT {table.RowHash} FROM {table.Name.Quoted} WHERE {range.Condition}";
            var hashes = session.StreamAsync(query, static row => row.GetString(0), cancellationToken);
            changes.Add(range.Compare(await RowHashes.ReadAsync(range.Rows, hashes).ConfigureAwait(false)));
        }

        return changes.FindAll(change => change.Surplus.Count > 0 || change.Missing.Count > 0);
    }

    private static async Task<long> CountAsync(SqlSession session, Table table, string isolation, CancellationToken cancellationToken) =>
        (await session.QueryAsync($"{isolation}SELECT count(*) FROM {table.Name.Quoted}", row => row.GetInt64(0), cancellationToken)
            .ConfigureAwait(false))[0];
}

/// <summary>A range of a table at the baseline.</summary>
/// <param name="Condition">Selects its rows.</param>
/// <param name="Rows">The rows.</param>
/// <param name="Query">The query for its checksum.</param>
/// <param name="Checksum">The result of that query.</param>
internal sealed record SavedRange(string Condition, IReadOnlyCollection<Row> Rows, string Query, string Checksum)
{
    /// <summary>If all rows were deleted, or some were appended, the saved rows need not be loaded into memory.</summary>
    public RangeChange Compare(RowHashes hashes)
    {
        if (hashes is { EqualCount: 0, Rest: [] })
        {
            return new RangeChange(Condition, [], Rows, KeepsWrittenOrder: true);
        }

        var added = hashes.Rest.ToHashSet();
        return hashes.EqualCount == Rows.Count && !Rows.Any(row => added.Contains(row.Hash))
            ? new RangeChange(Condition, [.. added], [], KeepsWrittenOrder: true)
            : Compare(hashes.ToList());
    }

    /// <summary>Nothing tells equal rows apart, so if there are too many of them, all are deleted and written again.</summary>
    private RangeChange Compare(List<string> hashes)
    {
        var expected = Rows.CountBy(row => row.Hash).ToDictionary();
        var remaining = hashes.CountBy(hash => hash).ToDictionary();
        var surplus = remaining.Where(count => count.Value > expected.GetValueOrDefault(count.Key)).Select(count => count.Key).ToList();
        surplus.ForEach(hash => remaining.Remove(hash));
        var missing = new List<Row>();
        foreach (var row in Rows)
        {
            if (remaining.GetValueOrDefault(row.Hash) > 0)
            {
                remaining[row.Hash]--;
            }
            else
            {
                missing.Add(row);
            }
        }

        var written = hashes.Where(remaining.ContainsKey).Concat(missing.Select(row => row.Hash));
        return new RangeChange(Condition, surplus, missing, written.SequenceEqual(Rows.Select(row => row.Hash)));
    }
}

/// <summary>How a range gets back to the baseline.</summary>
/// <param name="Condition">Selects its rows.</param>
/// <param name="Surplus">The hashes of the rows to delete.</param>
/// <param name="Missing">The rows to insert.</param>
/// <param name="KeepsWrittenOrder">Whether the remaining rows, followed by the inserted ones, have the order of the baseline.</param>
internal sealed record RangeChange(string Condition, List<string> Surplus, IReadOnlyCollection<Row> Missing, bool KeepsWrittenOrder);
