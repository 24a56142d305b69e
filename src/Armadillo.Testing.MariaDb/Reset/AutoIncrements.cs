using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;

namespace Armadillo.Testing.MariaDb.Reset;

/// <summary>The <c>AUTO_INCREMENT</c> counters at the baseline.</summary>
internal sealed class AutoIncrements(Dictionary<TableName, string> values)
{
    public static async Task<AutoIncrements> CaptureAsync(
        SqlSession session, IEnumerable<Table> tables, CancellationToken cancellationToken) =>
        new(await ReadAsync(session, tables.Where(table => table.HasAutoIncrement).Select(table => table.Name), cancellationToken)
            .ConfigureAwait(false));

    /// <summary>Returns these counters, and 1 for each table that they lack.</summary>
    public AutoIncrements Add(IEnumerable<Table> tables)
    {
        var all = new Dictionary<TableName, string>(values);
        foreach (var table in tables.Where(table => table.HasAutoIncrement))
        {
            all.TryAdd(table.Name, "1");
        }

        return new AutoIncrements(all);
    }

    /// <summary>Sets back the counters of some tables. The server keeps each above the rows that an application has added since.</summary>
    public async Task RestoreAsync(SqlSession session, IEnumerable<TableName> tables, LockRetry retry, CancellationToken cancellationToken)
    {
        var current = await ReadAsync(session, tables.Where(values.ContainsKey), cancellationToken).ConfigureAwait(false);
        foreach (var (table, value) in values.Where(counter => current.TryGetValue(counter.Key, out var now) && now != counter.Value))
        {
            await retry.RunAsync(
                () => session.QueryAsync($"ALTER TABLE {table.Quoted} AUTO_INCREMENT = {value}", cancellationToken),
                cancellationToken).ConfigureAwait(false);
        }
    }

    private static async Task<Dictionary<TableName, string>> ReadAsync(
        SqlSession session, IEnumerable<TableName> tables, CancellationToken cancellationToken)
    {
        // With both names given, the server opens only that table.
        var counters = new Dictionary<TableName, string>();
        foreach (var names in tables.Chunk(500))
        {
            var queries = names.Select(name => "SELECT table_schema, table_name, auto_increment FROM information_schema.tables "
                + $"WHERE table_schema = {SqlText.Literal(name.Database)} AND table_name = {SqlText.Literal(name.Name)};");
            foreach (var row in await session.QueryAsync(string.Concat(queries), cancellationToken).ConfigureAwait(false))
            {
                counters[new TableName(row[0], row[1])] = row[2] is "" or "0" ? "1" : row[2];
            }
        }

        return counters;
    }
}
