using Armadillo.Testing.Kits;
using Npgsql;

namespace Armadillo.Testing.Postgres.Databases;

/// <summary>Runs statements as the superuser. Reconnects after a restart of the server.</summary>
internal sealed class SuperuserClient(Instance server, PostgresAccess access) : IAsyncDisposable
{
    private readonly NpgsqlDataSource _dataSource = access.CreateSuperuserDataSource(access.Names.MaintenanceDatabase);
    private readonly PoolRenewal _renewal = new();

    public Instance Server => server;

    public PostgresAccess Access => access;

    /// <summary>Identifies the current launch of the server.</summary>
    public object? ServerRun => server.GetLastRun();

    /// <summary>Runs statements one after another, each in its own transaction.</summary>
    public async Task ExecuteAsync(IEnumerable<string> statements, CancellationToken cancellationToken)
    {
        foreach (var statement in statements)
        {
            using var command = CreateCommand(statement);
            await command.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Runs a query.</summary>
    public Task<List<T>> QueryAsync<T>(string query, Func<NpgsqlDataReader, T> read, CancellationToken cancellationToken) =>
        QueryAsync(query, [], read, cancellationToken);

    /// <summary>Runs a query with values for <c>$1</c>, <c>$2</c> and so on. A query that is repeated is then parsed only once.</summary>
    public async Task<List<T>> QueryAsync<T>(
        string query, object[] values, Func<NpgsqlDataReader, T> read, CancellationToken cancellationToken)
    {
        using var command = CreateCommand(query);
        foreach (var value in values)
        {
            command.Parameters.Add(new NpgsqlParameter { Value = value });
        }

        return await command.ReadRowsAsync(read, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Runs statements in one round trip and one transaction.</summary>
    public async Task RunAsync(IReadOnlyList<BatchedStatement> statements, CancellationToken cancellationToken)
    {
        using var batch = GetDataSource().CreateBatch();
        await BatchedStatement.RunAsync(batch, statements, cancellationToken).ConfigureAwait(false);
    }

    public async Task<List<T>> QueryAsync<T>(BatchedQuery<T> query, CancellationToken cancellationToken)
    {
        await RunAsync([query.Statement], cancellationToken).ConfigureAwait(false);
        return query.Rows;
    }

    public void CloseIdleConnections() => _dataSource.ClearPool();

    public ValueTask DisposeAsync() => _dataSource.DisposeAsync();

    private NpgsqlCommand CreateCommand(string statement) => GetDataSource().CreateCommand(statement);

    private NpgsqlDataSource GetDataSource() => _renewal.Renew(_dataSource, ServerRun);
}

internal static class NpgsqlCommandExtensions
{
    /// <summary>Runs a query.</summary>
    public static async Task<List<T>> ReadRowsAsync<T>(
        this NpgsqlCommand command, Func<NpgsqlDataReader, T> read, CancellationToken cancellationToken)
    {
        var rows = new List<T>();
        await command.ForEachRowAsync(row => rows.Add(read(row)), cancellationToken).ConfigureAwait(false);
        return rows;
    }

    public static async Task ForEachRowAsync(this NpgsqlCommand command, Action<NpgsqlDataReader> read, CancellationToken cancellationToken)
    {
        var reader = await command.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
        await using var closesReader = reader.ConfigureAwait(false);
        while (await reader.ReadAsync(cancellationToken).ConfigureAwait(false))
        {
            read(reader);
        }
    }
}
