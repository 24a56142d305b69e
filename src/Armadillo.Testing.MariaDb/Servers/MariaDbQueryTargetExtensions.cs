using System.Reflection;
using Armadillo.Testing.MariaDb.Connections;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb;

/// <summary>Runs statements on a <see cref="TestMariaDb"/>. Each call has a session of its own, and can hit failure points.</summary>
/// <remarks>
/// These methods extend an interface, so that the compiler prefers your own extension methods of <see cref="TestMariaDb"/> with the same
/// names.
/// </remarks>
public static class MariaDbQueryTargetExtensions
{
    /// <summary>Runs a statement.</summary>
    /// <param name="database">The database.</param>
    /// <param name="sql">The statement, with <c>?</c> for each parameter.</param>
    /// <param name="parameters">The parameters, in order. Default: none.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>The number of rows that it has inserted, deleted, or matched for an update.</returns>
    public static async Task<int> ExecuteAsync(
        this IMariaDbQueryTarget database,
        string sql,
        IReadOnlyList<object?>? parameters = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(database);
        var connection = new MySqlConnection(Login.AllowUserVariables(database.ConnectionString));
        await using var disposesConnection = connection.ConfigureAwait(false);
        using var command = CreateCommand(connection, sql, parameters);
        await connection.OpenAsync(cancellationToken).ConfigureAwait(false);
        return await command.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Runs a query and returns the first column of its first row.</summary>
    /// <param name="database">The database.</param>
    /// <param name="sql">The query, with <c>?</c> for each parameter.</param>
    /// <param name="parameters">The parameters, in order. Default: none.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>The value; the default of the type for NULL and for no row.</returns>
    public static async Task<T?> ExecuteScalarAsync<T>(
        this IMariaDbQueryTarget database,
        string sql,
        IReadOnlyList<object?>? parameters = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(database);
        var connection = new MySqlConnection(Login.AllowUserVariables(database.ConnectionString));
        await using var disposesConnection = connection.ConfigureAwait(false);
        using var command = CreateCommand(connection, sql, parameters);
        await connection.OpenAsync(cancellationToken).ConfigureAwait(false);
        var reader = await command.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
        await using var disposesReader = reader.ConfigureAwait(false);
        var hasRow = await reader.ReadAsync(cancellationToken).ConfigureAwait(false);
        var value = hasRow ? ReadFirstColumn<T>(reader) : default;

        while (await reader.NextResultAsync(cancellationToken).ConfigureAwait(false))
        {
            // Disposing the reader would hide the error of a later statement.
        }

        return value;
    }

    private static T? ReadFirstColumn<T>(MySqlDataReader reader)
    {
        if (reader.IsDBNull(0))
        {
            return default;
        }

        // The driver converts between numbers, such as the BIGINT of a count and an int, but not to their nullable types.
        if (Nullable.GetUnderlyingType(typeof(T)) is { } type)
        {
            var read = typeof(MySqlDataReader).GetMethod(nameof(reader.GetFieldValue))!.MakeGenericMethod(type);
            return (T?)read.Invoke(reader, BindingFlags.DoNotWrapExceptions, binder: null, [0], culture: null);
        }

        return reader.GetFieldValue<T>(0);
    }

    private static MySqlCommand CreateCommand(MySqlConnection connection, string sql, IReadOnlyList<object?>? parameters)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(sql);
        var command = new MySqlCommand(sql, connection);
        foreach (var value in parameters ?? [])
        {
            command.Parameters.Add(new MySqlParameter { Value = value });
        }

        return command;
    }
}
