using System.Text;
using Armadillo.Testing.MariaDb.Sql;

namespace Armadillo.Testing.MariaDb.Tables;

/// <summary>Reads rows as bytes, and writes the statements that insert them again.</summary>
internal static class TableRows
{
    /// <summary>Well below the default of <c>max_allowed_packet</c>.</summary>
    private const int StatementLength = 500_000;

    /// <summary>Returns all rows; with <paramref name="withValues"/> off, only their hashes.</summary>
    public static Task<List<Row>> ReadAsync(SqlSession session, Table table, bool withValues, CancellationToken cancellationToken) =>
        ReadAsync(session, table, withValues, clause: "", cancellationToken);

    /// <summary>Returns the rows that a <c>WHERE</c> or <c>LIMIT</c> clause selects.</summary>
    public static Task<List<Row>> ReadAsync(
        SqlSession session, Table table, bool withValues, string clause, CancellationToken cancellationToken) =>
        StreamAsync(session, table, withValues, clause, cancellationToken).ToListAsync(cancellationToken).AsTask();

    /// <summary>Returns the rows that a clause selects as they arrive.</summary>
    public static IAsyncEnumerable<Row> StreamAsync(
        SqlSession session, Table table, bool withValues, string clause, CancellationToken cancellationToken)
    {
        var values = withValues ? table.Columns.Select(column => $", CAST({column.ExactValue} AS BINARY)") : [];
        return session.StreamAsync(
            $"SELECT {table.RowHash}{string.Concat(values)} FROM {table.AllRows} {clause}",
            static row => new Row(
                row.GetString(0), [.. Enumerable.Range(1, row.FieldCount - 1).Select(column => row.GetValue(column) as byte[])]),
            cancellationToken);
    }

    /// <summary>Groups rows into lists that take little memory.</summary>
    public static async IAsyncEnumerable<List<Row>> BatchAsync(IAsyncEnumerable<Row> rows)
    {
        var (batch, size) = (new List<Row>(), 0L);
        await foreach (var row in rows.ConfigureAwait(false))
        {
            batch.Add(row);
            size += row.EstimateMemory();
            if (size > StatementLength)
            {
                yield return batch;
                (batch, size) = ([], 0);
            }
        }

        yield return batch;
    }

    /// <summary>Whether a table has a value that <see cref="GetInserts"/> would send in parts.</summary>
    public static async Task<bool> HasLargeValueAsync(SqlSession session, Table table, CancellationToken cancellationToken)
    {
        var conditions = table.Columns.Where(column => column.Type is "mediumblob" or "longblob" or "mediumtext" or "longtext" or "json")
            .Select(column => $"length({SqlText.Quote(column.Name)}) > {StatementLength}").ToList();
        var query = $"SELECT 1 FROM {table.AllRows} WHERE {string.Join(" OR ", conditions)} LIMIT 1";
        return conditions.Count > 0 && await session.QueryAsync(query, cancellationToken).ConfigureAwait(false) is [_];
    }

    /// <summary>Returns the statements that insert rows into a table with the columns of <paramref name="table"/>.</summary>
    public static IEnumerable<string> GetInserts(Table table, string quotedTarget, IEnumerable<Row> rows)
    {
        var start = $"INSERT INTO {quotedTarget} ({string.Join(", ", table.Columns.Select(column => SqlText.Quote(column.Name)))}) VALUES ";
        var statement = new StringBuilder();
        foreach (var row in rows)
        {
            // A value may be almost as long as a packet, and its literal is twice as long.
            var large = row.Values.Index().Where(column => column.Item?.Length > StatementLength).ToList();
            foreach (var (column, value) in large)
            {
                yield return $"SET @value{column} = x''";
                foreach (var part in value!.Chunk(StatementLength))
                {
                    yield return $"SET @value{column} = concat(@value{column}, {SqlText.Literal(part)})";
                }
            }

            var values = row.Values.Select((value, column) => value is null ? "NULL" : Convert(
                table, table.Columns[column], value.Length > StatementLength ? $"@value{column}" : $"_binary {SqlText.Literal(value)}"));
            statement.Append(statement.Length == 0 ? start : ",").Append('(').AppendJoin(',', values).Append(')');
            if (statement.Length > StatementLength || large.Count > 0)
            {
                yield return statement.ToString();
                statement.Clear();
            }
        }

        if (statement.Length > 0)
        {
            yield return statement.ToString();
        }
    }

    /// <summary>MySQL refuses a binary string as JSON. Without <c>_binary</c>, it would take a hexadecimal literal for a number.</summary>
    private static string Convert(Table table, Column column, string bytes) =>
        table.IsMySql && column.Type == "json" ? $"CONVERT({bytes} USING utf8mb4)" : bytes;
}

/// <summary>A row: its <see cref="Table.RowHash"/>, and the bytes of its columns.</summary>
internal sealed record Row(string Hash, byte[]?[] Values)
{
    private const long ObjectSize = 32;

    public long EstimateMemory() =>
        (3 * ObjectSize) + (Hash.Length * sizeof(char)) + Values.Sum(value => ObjectSize + (value?.Length ?? 0));
}
