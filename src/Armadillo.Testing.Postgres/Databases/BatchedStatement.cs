using Npgsql;

namespace Armadillo.Testing.Postgres.Databases;

/// <summary>One of several statements that share a round trip.</summary>
/// <param name="Sql">A single statement.</param>
/// <param name="ReadRow">Gets each row. It must be null exactly if the statement has no result, because Npgsql skips those.</param>
internal sealed record BatchedStatement(string Sql, Action<NpgsqlDataReader>? ReadRow = null)
{
    /// <summary>The values for <c>$1</c>, <c>$2</c> and so on.</summary>
    public IReadOnlyList<object> Values { get; init; } = [];

    /// <summary>Returns a query that runs only for its effect.</summary>
    public static BatchedStatement Perform(string query) => new(query, static _ => { });

    /// <summary>Runs statements in one round trip. If one fails, those before it have got their rows.</summary>
    public static async Task RunAsync(NpgsqlBatch batch, IReadOnlyList<BatchedStatement> statements, CancellationToken cancellationToken)
    {
        foreach (var statement in statements)
        {
            var command = new NpgsqlBatchCommand(statement.Sql);
            foreach (var value in statement.Values)
            {
                command.Parameters.Add(new NpgsqlParameter { Value = value });
            }

            batch.BatchCommands.Add(command);
        }

        var reader = await batch.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
        await using var closesReader = reader.ConfigureAwait(false);
        foreach (var statement in statements)
        {
            if (statement.ReadRow is null)
            {
                continue;
            }

            while (await reader.ReadAsync(cancellationToken).ConfigureAwait(false))
            {
                statement.ReadRow(reader);
            }

            await reader.NextResultAsync(cancellationToken).ConfigureAwait(false);
        }
    }
}

/// <summary>A query that can share a round trip, and the rows that it has returned. It runs only once.</summary>
internal sealed class BatchedQuery<TRow>
{
    public BatchedQuery(string sql, Func<NpgsqlDataReader, TRow> read, params object[] values) =>
        Statement = new BatchedStatement(sql, row => Rows.Add(read(row))) { Values = values };

    public BatchedStatement Statement { get; }

    public List<TRow> Rows { get; } = [];
}
