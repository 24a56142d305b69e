using System.Security.Cryptography;
using System.Text;
using Armadillo.Testing.MariaDb.Sql;

namespace Armadillo.Testing.MariaDb.Ownership;

/// <summary>Shows whether anybody has written to a database.</summary>
internal static class DatabaseContents
{
    /// <summary>Returns a hash of the names of the tables and views, and of the rows; empty when there are none.</summary>
    public static async Task<string> HashAsync(SqlSession session, string database, CancellationToken cancellationToken)
    {
        var stored = await session.GetStoredNameAsync(database, cancellationToken).ConfigureAwait(false);
        var tables = await session.QueryAsync(
            $"""
            SELECT table_name FROM information_schema.tables
            WHERE table_schema = {SqlText.Literal(stored)} AND {SqlText.IsExactly("table_schema", stored)}
            """,
            cancellationToken).ConfigureAwait(false);
        if (tables.Count == 0)
        {
            return "";
        }

        var names = tables.Select(row => $"{SqlText.Quote(stored)}.{SqlText.Quote(row[0])}").Order(StringComparer.Ordinal);
        var checksums = await session.QueryAsync($"CHECKSUM TABLE {string.Join(", ", names)}", cancellationToken).ConfigureAwait(false);
        var text = string.Join('\n', checksums.SelectMany(row => row));
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..32];
    }
}
