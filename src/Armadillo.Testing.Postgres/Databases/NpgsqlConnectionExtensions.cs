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

    /// <summary>Runs a query.</summary>
    public static async Task<List<T>> QueryAsync<T>(
        this NpgsqlConnection connection, string query, Func<NpgsqlDataReader, T> read, CancellationToken cancellationToken)
    {
        using var command = new NpgsqlCommand(query, connection);
        return await command.ReadRowsAsync(read, cancellationToken).ConfigureAwait(false);
    }
}
