using System.Globalization;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Tests;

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

    /// <summary>Runs a query with MySqlConnector and with MySql.Data, which must agree.</summary>
    public static async Task<string?> RunWithBothDriversAsync(string connectionString, string sql)
    {
        // First, because MySQL asks only the first client of a user for more than the hash of its password.
        await using var connection = new MySql.Data.MySqlClient.MySqlConnection($"{connectionString};Pooling=false");
        await connection.OpenAsync();
        await using var command = new MySql.Data.MySqlClient.MySqlCommand(sql, connection);
        var value = Convert.ToString(await command.ExecuteScalarAsync(), CultureInfo.InvariantCulture);
        Assert.Equal(value, await RunAsync(connectionString, sql));
        return value;
    }
}
