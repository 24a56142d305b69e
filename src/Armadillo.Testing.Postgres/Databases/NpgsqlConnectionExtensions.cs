using Npgsql;

namespace Armadillo.Testing.Postgres.Databases;

/// <summary>Runs SQL without parameters on an open connection.</summary>
internal static class NpgsqlConnectionExtensions
{
    /// <summary>Runs statements in one round trip.</summary>
    public static async Task ExecuteAsync(
        this NpgsqlConnection connection, IEnumerable<string> statements, CancellationToken cancellationToken)
    {
        if (string.Join(";\n", statements) is { Length: > 0 } sql)
        {
            using var command = new NpgsqlCommand(sql, connection);
            await command.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Runs statements in one round trip, and passes on their rows.</summary>
    public static async Task RunAsync(
        this NpgsqlConnection connection, IReadOnlyList<BatchedStatement> statements, CancellationToken cancellationToken)
    {
        if (statements.Count > 0)
        {
            using var batch = new NpgsqlBatch(connection);
            await BatchedStatement.RunAsync(batch, statements, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Writes the rows of a table into a file, in the text format of COPY.</summary>
    public static async Task ExportTableAsync(this NpgsqlConnection connection, string table, string path, CancellationToken token)
    {
        // The streams below Npgsql's reader and writer, because a decoder would drop a leading U+FEFF.
        using var rows = await connection.BeginExportAsync($"COPY {table} TO STDOUT", token).ConfigureAwait(false);
        using var file = File.Create(path);
        await rows.BaseStream.CopyToAsync(file, token).ConfigureAwait(false);
    }

    /// <summary>Adds the rows of a file from <see cref="ExportTableAsync"/> to a table.</summary>
    public static async Task ImportTableAsync(this NpgsqlConnection connection, string table, string path, CancellationToken token)
    {
        using var file = File.OpenRead(path);
        var rows = await connection.BeginImportAsync($"COPY {table} FROM STDIN", token).ConfigureAwait(false);
        await using var endsImport = rows.ConfigureAwait(false);
        await file.CopyToAsync(rows.BaseStream, token).ConfigureAwait(false);
    }

    /// <summary>Runs a query.</summary>
    public static async Task<List<T>> QueryAsync<T>(
        this NpgsqlConnection connection, string query, Func<NpgsqlDataReader, T> read, CancellationToken cancellationToken)
    {
        using var command = new NpgsqlCommand(query, connection);
        return await command.ReadRowsAsync(read, cancellationToken).ConfigureAwait(false);
    }
}
