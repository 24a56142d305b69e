using System.Text;
using Armadillo.Testing.MariaDb.Sql;

namespace Armadillo.Testing.MariaDb.Tables;

/// <summary>Reads rows as bytes, and writes the statements that insert them again.</summary>
internal static class TableRows
{
    /// <summary>Well below the default of <c>max_allowed_packet</c>.</summary>
    private const int StatementLength = 500_000;

    /// <summary>Returns all rows; with <paramref name="withValues"/> off, only their hashes.</summary>
    public static Task<List<Row>> ReadAsync(SqlSession session, Table table, bool withValues, CancellationToken cancellationToken)
    {
        var values = withValues ? table.Columns.Select(column => $", CAST({column.ExactValue} AS BINARY)") : [];
        return session.QueryAsync(
            $"SELECT {table.RowHash}{string.Concat(values)} FROM {table.AllRows}",
            static row => new Row(
                row.GetString(0), [.. Enumerable.Range(1, row.FieldCount - 1).Select(column => row.GetValue(column) as byte[])]),
            cancellationToken);
    }

    /// <summary>Returns the statements that insert rows into a table with the columns of <paramref name="table"/>.</summary>
    public static IEnumerable<string> GetInserts(Table table, string quotedTarget, IEnumerable<Row> rows)
    {
        var start = $"INSERT INTO {quotedTarget} ({string.Join(", ", table.Columns.Select(column => SqlText.Quote(column.Name)))}) VALUES ";
        var statement = new StringBuilder();
        foreach (var row in rows)
        {
            statement.Append(statement.Length == 0 ? start : ",")
                .Append('(').AppendJoin(',', row.Values.Select(SqlText.Literal)).Append(')');
            if (statement.Length > StatementLength)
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
}

/// <summary>A row: its <see cref="Table.RowHash"/>, and the bytes of its columns.</summary>
internal sealed record Row(string Hash, byte[]?[] Values);
