using Npgsql;

namespace Armadillo.Testing.Postgres.Data;

/// <summary>The state of the sequences before a migration. A rollback keeps their values, so a second run would get other keys.</summary>
internal sealed class SequenceSnapshot(string? restoreStatement)
{
    /// <summary>Builds a query of each sequence, because <c>pg_sequences</c> hides the value of one that was restarted.</summary>
    private const string BuildQuery = """
        SELECT 'SELECT ''SELECT ARRAY['' || array_to_string(ARRAY[' || string_agg(
            format('(SELECT format(''pg_catalog.setval(%s, %%s, %%L)'', last_value, is_called) FROM %s)', oid, oid::regclass), ',')
            || '], '','') || '']::text'''
        FROM pg_catalog.pg_class WHERE relkind = 'S' AND relpersistence <> 't'
        """;

    public static SequenceSnapshot Empty { get; } = new(null);

    /// <returns>Null when the sequences cannot be read, for example because an earlier migration has given up the right.</returns>
    public static async Task<SequenceSnapshot?> TryCaptureAsync(PostgresDatabase database, CancellationToken cancellationToken)
    {
        try
        {
            using var connection = CreateConnection(database);
            await connection.OpenAsync(cancellationToken).ConfigureAwait(false);
            if (await QueryAsync(connection, BuildQuery, cancellationToken).ConfigureAwait(false) is not { } query)
            {
                return Empty;
            }

            return new(await QueryAsync(connection, query, cancellationToken).ConfigureAwait(false));
        }
        catch (NpgsqlException)
        {
            return null;
        }
    }

    public async Task<bool> TryRestoreAsync(PostgresDatabase database, CancellationToken cancellationToken)
    {
        if (restoreStatement is null)
        {
            return true;
        }

        try
        {
            using var connection = CreateConnection(database);
            await connection.OpenAsync(cancellationToken).ConfigureAwait(false);
            await QueryAsync(connection, restoreStatement, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (NpgsqlException)
        {
            return false;
        }
    }

    private static NpgsqlConnection CreateConnection(PostgresDatabase database) =>
        new($"{database.ConnectionString};Pooling=false;Server Compatibility Mode=NoTypeLoading");

    private static async Task<string?> QueryAsync(NpgsqlConnection connection, string sql, CancellationToken cancellationToken)
    {
        using var command = new NpgsqlCommand(sql, connection);
        return await command.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false) as string;
    }
}
