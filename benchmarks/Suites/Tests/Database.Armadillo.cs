using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using Microsoft.AspNetCore.Mvc.Testing;

[assembly: ArmadilloTestFramework]

namespace Armadillo.Benchmarks.Suites;

/// <summary>The fixture after the move that docs/start/migrating.md describes.</summary>
public sealed class Database : IAsyncLifetime, IDisposable
{
    private readonly PostgresFixture _postgres;

    public Database()
        : this(DataKind.Empty)
    {
    }

    internal Database(DataKind kind) => _postgres = kind switch
    {
        DataKind.Shared => new() { TestsShareData = true },
        DataKind.Seeded => new(),
        _ => new()
        {
            BaselineApplication = db => new WebApplicationFactory<Program>()
                .WithWebHostBuilder(builder => builder.UseSetting("ConnectionStrings:Shop", db.ConnectionString)),
        },
    };

    public string ConnectionString => _postgres.ConnectionString;

    /// <summary>The adapter resets the server after each test.</summary>
    public Func<Task> CleanAsync { get; } = static () => Task.CompletedTask;

    public Task InitializeAsync() => _postgres.StartAsync();

    public Task DisposeAsync() => _postgres.DisposeAsync().AsTask();

    public void Dispose() => _postgres.Dispose();
}

/// <summary>The benchmark sets <c>Tests:PoolSize</c> for it.</summary>
public sealed class OrderDatabase() : PostgresFixture(SqlMigration.FromSql(WaitingTests.Schema))
{
    public Func<Task> CleanAsync { get; } = static () => Task.CompletedTask;
}
