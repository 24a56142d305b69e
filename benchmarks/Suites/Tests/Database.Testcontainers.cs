using DotNet.Testcontainers.Builders;
using DotNet.Testcontainers.Networks;
using Npgsql;
using Respawn;
using Testcontainers.PostgreSql;

namespace Armadillo.Benchmarks.Suites;

/// <summary>The fixture before the move.</summary>
public sealed class Database : IAsyncLifetime
{
    /// <summary>The private engine has no default network. All runs use one, because no reaper deletes it.</summary>
    private static readonly INetwork _network = new NetworkBuilder().WithName("armadillo-suite-shapes").WithReuse(true).Build();

    private readonly PostgreSqlContainer _postgres = new PostgreSqlBuilder("postgres:17").WithNetwork(_network).Build();
    private readonly DataKind _kind;
    private Respawner? _respawner;

    public Database()
        : this(DataKind.Empty)
    {
    }

    internal Database(DataKind kind) => _kind = kind;

    public string ConnectionString => _postgres.GetConnectionString();

    public async Task CleanAsync()
    {
        await using var connection = new NpgsqlConnection(ConnectionString);
        await connection.OpenAsync();
        _respawner ??= await Respawner.CreateAsync(
            connection, new() { TablesToIgnore = ["__EFMigrationsHistory", "countries", "products"] });
        await _respawner.ResetAsync(connection);
        if (_kind == DataKind.Seeded)
        {
            await using var command = new NpgsqlCommand(Shop.RestoreSeed, connection);
            await command.ExecuteNonQueryAsync();
        }
    }

    public Task InitializeAsync() => _postgres.StartAsync();

    public Task DisposeAsync() => _postgres.DisposeAsync().AsTask();
}

/// <summary>A container for each class.</summary>
public sealed class OrderDatabase : IAsyncLifetime
{
    private readonly Database _database = new(DataKind.Orders);

    public string ConnectionString => _database.ConnectionString;

    public async Task InitializeAsync()
    {
        await _database.InitializeAsync();
        await using var source = NpgsqlDataSource.Create(ConnectionString);
        await source.CreateCommand(WaitingTests.Schema).ExecuteNonQueryAsync();
    }

    public Task CleanAsync() => _database.CleanAsync();

    public Task DisposeAsync() => _database.DisposeAsync();
}
