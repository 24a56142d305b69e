using System.Globalization;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;
using Armadillo.Testing.Records;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>The <c>AUTO_INCREMENT</c> counters at the baseline.</summary>
/// <param name="counters">The counters by their tables.</param>
/// <param name="advancing">Null when the reset restores the counters.</param>
internal sealed class AutoIncrements(Dictionary<TableName, AutoIncrements.Counter> counters, AdvancingCounters? advancing)
{
    public static async Task<AutoIncrements> CaptureAsync(
        SqlSession session, IEnumerable<Table> tables, AdvancingCounters? advancing, CancellationToken cancellationToken)
    {
        var counted = tables.Where(table => table.HasAutoIncrement).ToDictionary(table => table.Name);
        var values = await ReadAsync(session, counted.Keys, cancellationToken).ConfigureAwait(false);
        var counters = values.Where(value => counted.ContainsKey(value.Key))
            .ToDictionary(value => value.Key, value => new Counter(value.Value, GetLastValue(counted[value.Key])));
        return new AutoIncrements(counters, advancing);
    }

    /// <summary>Returns these counters, and 1 for each table that they lack.</summary>
    public AutoIncrements Add(IEnumerable<Table> tables)
    {
        var all = new Dictionary<TableName, Counter>(counters);
        foreach (var table in tables.Where(table => table.HasAutoIncrement))
        {
            all.TryAdd(table.Name, new Counter(1, GetLastValue(table)));
        }

        return new AutoIncrements(all, advancing);
    }

    /// <summary>Records how far all counters have come, before the slow path discards them.</summary>
    public Task ObserveAsync(SqlSession session, CancellationToken cancellationToken) =>
        ObserveAsync(session, counters.Keys, cancellationToken);

    /// <summary>Resets the counters of some tables. The server keeps each above the rows that an application has added since.</summary>
    public async Task RestoreAsync(SqlSession session, IEnumerable<TableName> tables, LockRetry retry, CancellationToken cancellationToken)
    {
        var names = tables.Where(counters.ContainsKey).Union(counters.Keys.Where(table => advancing?.IsBehind(table.Quoted) is true));
        foreach (var (table, current) in await ObserveAsync(session, names, cancellationToken).ConfigureAwait(false))
        {
            var baseline = counters[table].Baseline;
            var position = advancing?.ChoosePosition(table.Quoted, baseline) ?? baseline;
            if (position != current)
            {
                var statement = string.Create(CultureInfo.InvariantCulture, $"ALTER TABLE {table.Quoted} AUTO_INCREMENT = {position}");
                await retry.RunAsync(() => session.QueryAsync(statement, cancellationToken), cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private static long GetLastValue(Table table) => table.AutoIncrementType switch
    {
        "tinyint" => sbyte.MaxValue,
        "smallint" => short.MaxValue,
        "mediumint" or "float" => (1 << 23) - 1,
        "bigint" => long.MaxValue,
        _ => int.MaxValue,
    };

    private static async Task<Dictionary<TableName, Int128>> ReadAsync(
        SqlSession session, IEnumerable<TableName> tables, CancellationToken cancellationToken)
    {
        var values = new Dictionary<TableName, Int128>();
        foreach (var names in tables.Chunk(500))
        {
            // MariaDB opens all tables of the database unless one name is given. MySQL takes longer to plan the query than to run it.
            var queries = names.GroupBy(name => session.Product.IsMySql ? name with { Name = "" } : name).Select(some =>
                "SELECT table_schema, table_name, auto_increment FROM information_schema.tables "
                + $"WHERE table_schema = {SqlText.Literal(some.Key.Database)} AND table_name "
                + (some.Count() == 1
                    ? $"= {SqlText.Literal(some.First().Name)};"
                    : $"IN ({string.Join(", ", some.Select(name => SqlText.Literal(name.Name)))});"));
            foreach (var row in await session.QueryAsync(string.Concat(queries), cancellationToken).ConfigureAwait(false))
            {
                values[new TableName(row[0], row[1])] = row[2] is "" or "0" ? 1 : Int128.Parse(row[2], CultureInfo.InvariantCulture);
            }
        }

        return values;
    }

    private async Task<Dictionary<TableName, Int128>> ObserveAsync(
        SqlSession session, IEnumerable<TableName> tables, CancellationToken cancellationToken)
    {
        var all = await ReadAsync(session, tables, cancellationToken).ConfigureAwait(false);
        var values = all.Where(value => counters.ContainsKey(value.Key)).ToDictionary();
        foreach (var (table, current) in values)
        {
            advancing?.Observe(table.Quoted, counters[table].Baseline, current, counters[table].LastValue);
        }

        return values;
    }

    internal sealed record Counter(Int128 Baseline, long LastValue);
}
