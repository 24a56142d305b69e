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
