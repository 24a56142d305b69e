using System.Globalization;
using Armadillo.Testing.MariaDb.Sql;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>Finds, in one round trip for many small tables, those that are exactly at the baseline and so need no comparison.</summary>
internal static class TableScreening
{
    /// <summary>A few tables were probably written, and would only be read once more.</summary>
    private const int MinTables = 5;

    private const int TablesPerQuery = 50;

    /// <summary>The text has each table twice, and a test may have lowered <c>max_allowed_packet</c>.</summary>
    private const int MaxQueryLength = 7_500;

    private const string Union = " UNION ALL ";

    /// <summary>Returns the tables that may differ from the baseline, with or without uncommitted changes.</summary>
    public static async Task<List<SavedTable>> FindSuspectsAsync(
        SqlSession session, List<SavedTable> tables, CancellationToken cancellationToken)
    {
        var small = tables.FindAll(saved => saved.IsSmall);
        if (small.Count < MinTables)
        {
            return tables;
        }

        var unchanged = new HashSet<SavedTable>();
        foreach (var some in Split(small))
        {
            // The isolation level would stay for a later statement if this one had no table with transactions.
            var committed = some.Index().Where(table => table.Item.Table.IsTransactional).ToList();
            var sql = BuildQuery(some.Index(), firstNumber: 0);
            if (committed.Count > 0)
            {
                sql += $"; {SavedTable.ReadCommitted} {BuildQuery(committed, firstNumber: some.Count)}";
            }

            var rows = await session.QueryAsync(sql, static row => (Number: row.GetInt32(0), Hash: row.GetString(1)), cancellationToken)
                .ConfigureAwait(false);
            var hashes = rows.ToLookup(row => row.Number, row => row.Hash);
            foreach (var (index, saved) in some.Index())
            {
                var expected = saved.Rows.Select(row => row.Hash).ToList();
                if (hashes[index].SequenceEqual(expected)
                    && (!saved.Table.IsTransactional || hashes[some.Count + index].SequenceEqual(expected)))
                {
                    unchanged.Add(saved);
                }
            }
        }

        return tables.FindAll(saved => !unchanged.Contains(saved));
    }

    /// <summary>Leaves out a table that exceeds the limit by itself, so that it is compared alone.</summary>
    private static List<List<SavedTable>> Split(List<SavedTable> tables)
    {
        List<List<SavedTable>> groups = [];
        var length = 0;
        foreach (var table in tables)
        {
            var own = BuildQuery([(TablesPerQuery, table)], firstNumber: TablesPerQuery).Length + Union.Length;
            if (own > MaxQueryLength)
            {
                continue;
            }

            if (groups.Count == 0 || groups[^1].Count == TablesPerQuery || length + own > MaxQueryLength)
            {
                groups.Add([]);
                length = 0;
            }

            groups[^1].Add(table);
            length += own;
        }

        return groups;
    }

    /// <summary>One row more than the baseline has is enough to show a difference.</summary>
    private static string BuildQuery(IEnumerable<(int Index, SavedTable Item)> tables, int firstNumber) => string.Join(
        Union,
        from table in tables
        let saved = table.Item
        let hash = saved.Rows.Count == 0 ? "''" : saved.Table.RowHash
        select string.Create(
            CultureInfo.InvariantCulture,
            $"(SELECT {firstNumber + table.Index}, {hash} FROM {saved.Table.AllRows} LIMIT {saved.Rows.Count + 1})"));
}
