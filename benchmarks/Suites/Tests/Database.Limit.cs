using Npgsql;

namespace Armadillo.Benchmarks.Suites;

/// <summary>
/// What no library can beat: the server is running, its databases are migrated, and the cleanup knows which two tables were written.
/// </summary>
public sealed class Database : IAsyncLifetime
{
    private static int _count;

    private readonly DataKind _kind;

    public Database()
        : this(DataKind.Empty)
    {
    }

    internal Database(DataKind kind) => _kind = kind;

    public string ConnectionString =>
        field ??= $"{Environment.GetEnvironmentVariable("LIMIT_SERVER")};Database={_kind}{Interlocked.Increment(ref _count)}";

    public async Task CleanAsync()
    {
        await using var connection = new NpgsqlConnection(ConnectionString);
        await connection.OpenAsync();
        var second = _kind == DataKind.Seeded ? Shop.RestoreSeed : "DELETE FROM t2";
        await using var command = new NpgsqlCommand($"DELETE FROM t1; {second}", connection);
        await command.ExecuteNonQueryAsync();
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.CompletedTask;
}

/// <summary>A database for each class, which the first run creates.</summary>
public sealed class OrderDatabase : IAsyncLifetime
{
    private readonly Database _database = new(DataKind.Orders);

    public string ConnectionString => _database.ConnectionString;

    public async Task InitializeAsync()
    {
        await using var server = NpgsqlDataSource.Create(Environment.GetEnvironmentVariable("LIMIT_SERVER")!);
        var name = new NpgsqlConnectionStringBuilder(ConnectionString).Database;
        if (await server.CreateCommand($"SELECT 1 FROM pg_database WHERE datname = '{name}'").ExecuteScalarAsync() is null)
        {
            await server.CreateCommand($"CREATE DATABASE \"{name}\"").ExecuteNonQueryAsync();
            await using var source = NpgsqlDataSource.Create(ConnectionString);
            await source.CreateCommand(WaitingTests.Schema).ExecuteNonQueryAsync();
        }
    }

    public Task CleanAsync() => _database.CleanAsync();

    public Task DisposeAsync() => _database.DisposeAsync();
}
