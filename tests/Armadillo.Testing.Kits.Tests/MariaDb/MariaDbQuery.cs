using System.Globalization;
using MySqlConnector;

namespace Armadillo.Testing.Kits.Tests;

internal static class MariaDbQuery
{
    /// <summary>Runs statements on a new connection, and returns the first value as text.</summary>
    public static async Task<string?> RunAsync(string connectionString, string sql)
    {
        await using var connection = new MySqlConnection($"{connectionString};Pooling=false");
        await connection.OpenAsync();
        return await RunAsync(connection, sql);
    }

    public static async Task<string?> RunAsync(MySqlConnection connection, string sql)
    {
        await using var command = new MySqlCommand(sql, connection);
        return Convert.ToString(await command.ExecuteScalarAsync(), CultureInfo.InvariantCulture);
    }
}
