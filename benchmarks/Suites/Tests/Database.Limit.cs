using Npgsql;

namespace Armadillo.Benchmarks.Suites;

/// <summary>
/// What no library can beat: the server is running, its databases are migrated, and the cleanup knows which two tables were written.
/// </summary>
public sealed class Database : IAsyncLifetime
{
    private static int _count;

    public string ConnectionString { get; } =
        $"{Environment.GetEnvironmentVariable("LIMIT_SERVER")};Database=shop{Interlocked.Increment(ref _count)}";

    public async Task CleanAsync()
    {
        await using var connection = new NpgsqlConnection(ConnectionString);
        await connection.OpenAsync();
        await using var command = new NpgsqlCommand("DELETE FROM t1; DELETE FROM t2", connection);
        await command.ExecuteNonQueryAsync();
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.CompletedTask;
}
