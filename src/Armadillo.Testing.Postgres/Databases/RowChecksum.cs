using Npgsql;

namespace Armadillo.Testing.Postgres.Databases;

/// <summary>Shows whether a table or materialized view has the same rows as before, in any order.</summary>
internal static class RowChecksum
{
    /// <param name="connection">The database.</param>
    /// <param name="relation">The quoted name of the table or view.</param>
    /// <param name="cancellationToken">Cancels the query.</param>
    public static async Task<string> ReadAsync(NpgsqlConnection connection, string relation, CancellationToken cancellationToken)
    {
        var query = $"""SELECT concat(count(*), ' ', sum(hashtextextended(ROW(r.*)::text COLLATE "C", 0))) FROM ONLY {relation} r""";
        return (await connection.QueryAsync(query, row => row.GetString(0), cancellationToken).ConfigureAwait(false))[0];
    }
}
