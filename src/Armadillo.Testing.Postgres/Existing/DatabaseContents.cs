using Armadillo.Testing.Postgres.Databases;

namespace Armadillo.Testing.Postgres.Existing;

/// <summary>Compares a database with the template that it was copied from.</summary>
internal static class DatabaseContents
{
    /// <summary>All tables, and the catalogs that have columns, views, functions and large objects.</summary>
    private const string TableQuery = """
        SELECT oid::regclass::text FROM pg_class
        WHERE relkind = 'r' AND relpersistence <> 't'
            AND (oid >= 16384 OR relname IN ('pg_attribute', 'pg_rewrite', 'pg_proc', 'pg_largeobject'))
        ORDER BY oid
        """;

    public static async Task<bool> AreEqualAsync(PostgresAccess access, string first, string second, CancellationToken cancellationToken)
    {
        var firstChecksums = await ReadChecksumsAsync(access, first, cancellationToken).ConfigureAwait(false);
        var secondChecksums = await ReadChecksumsAsync(access, second, cancellationToken).ConfigureAwait(false);
        return firstChecksums.SequenceEqual(secondChecksums);
    }

    private static async Task<List<string>> ReadChecksumsAsync(PostgresAccess access, string database, CancellationToken cancellationToken)
    {
        var connection = await access.OpenForResetAsync(database, cancellationToken).ConfigureAwait(false);
        await using var closesConnection = connection.ConfigureAwait(false);
        var checksums = new List<string>();
        foreach (var table in await connection.QueryAsync(TableQuery, row => row.GetString(0), cancellationToken).ConfigureAwait(false))
        {
            checksums.Add($"{table} {await RowChecksum.ReadAsync(connection, table, cancellationToken).ConfigureAwait(false)}");
        }

        return checksums;
    }
}
