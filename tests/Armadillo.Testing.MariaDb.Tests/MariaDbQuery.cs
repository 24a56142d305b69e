using System.Globalization;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Tests;

internal static class MariaDbQuery
{
    /// <summary>Runs statements on a new connection, and returns the first value as text.</summary>
    public static async Task<string?> RunAsync(string connectionString, string sql)
    {
        await using var connection = new MySqlConnection($"{connectionString};Pooling=false;AllowUserVariables=true");
        await connection.OpenAsync();
        return await RunAsync(connection, sql);
    }

    public static async Task<string?> RunAsync(MySqlConnection connection, string sql)
    {
        await using var command = new MySqlCommand(sql, connection);
        return Convert.ToString(await command.ExecuteScalarAsync(), CultureInfo.InvariantCulture);
    }

    /// <summary>Starts a batch that keeps adding rows to a table for a minute, and mostly holds no lock.</summary>
    public static async Task LeaveBatchAsync(string connectionString, string table)
    {
        const string Sleepers = "SELECT count(*) FROM information_schema.processlist WHERE state = 'User sleep'";
        var steps = string.Concat(Enumerable.Repeat($"INSERT INTO {table} VALUES (); DO sleep(0.05);", 1200));
        var running = Record.ExceptionAsync(() => RunAsync(connectionString, $"SET lock_wait_timeout = 1; {steps}"));
        while (!running.IsCompleted && await RunAsync(connectionString, Sleepers) == "0")
        {
            await Task.Yield();
        }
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
