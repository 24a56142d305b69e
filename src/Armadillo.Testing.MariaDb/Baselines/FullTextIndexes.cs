using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>
/// Rebuilds the written tables that have a <c>FULLTEXT</c> index. InnoDB computes a score from an index that still counts deleted rows, and
/// from its estimate of the number of rows. Equal rows therefore give equal scores only after a rebuild.
/// </summary>
internal sealed class FullTextIndexes(SavedRows rows, Definitions definitions)
{
    /// <summary>The state of each table after its last rebuild; null before the first.</summary>
    /// <remarks>The server estimates the rows of a large table from a random sample, so no rebuild would bring its scores back.</remarks>
    private readonly Dictionary<TableName, string?> _states = rows.Tables
        .Where(saved => saved is { IsSmall: true, Table: { IsTransactional: true, IsVersioned: false } })
        .Select(saved => saved.Table.Name).Where(definitions.HasFullTextIndex).ToDictionary(name => name, string? (_) => null);

    public IReadOnlyList<TableName> Tables => [.. _states.Keys];

    /// <summary>Rebuilds those of the tables that have been written since their last rebuild, even if their rows are as before.</summary>
    public async Task RebuildAsync(SqlSession session, IEnumerable<TableName> tables, LockRetry retry, CancellationToken cancellationToken)
    {
        foreach (var table in tables.Where(_states.ContainsKey))
        {
            if (await ReadStateAsync(table).ConfigureAwait(false) != _states[table])
            {
                await QueryAsync($"ALTER TABLE {table.Quoted} FORCE").ConfigureAwait(false);
                _states[table] = await ReadStateAsync(table).ConfigureAwait(false);
            }
        }

        // A rebuild clears the time of the last write. In MySQL, an insert that is rolled back changes only the estimate.
        async Task<string?> ReadStateAsync(TableName table)
        {
            var query = "SELECT concat_ws(' ', table_rows, update_time) FROM information_schema.tables "
                + $"WHERE table_schema = {SqlText.Literal(table.Database)} AND table_name = {SqlText.Literal(table.Name)}";
            return (await QueryAsync(query).ConfigureAwait(false)).FirstOrDefault()?[0];
        }

        Task<List<string[]>> QueryAsync(string sql) => retry.RunAsync(() => session.QueryAsync(sql, cancellationToken), cancellationToken);
    }
}
