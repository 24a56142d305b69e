using Armadillo.Testing;
using Armadillo.Testing.Postgres;

[assembly: ArmadilloTestFramework]

namespace Armadillo.Benchmarks.Suites;

/// <summary>The fixture after the move that docs/migrating.md describes.</summary>
public sealed class Database : IAsyncLifetime, IDisposable
{
    private readonly PostgresFixture _postgres = new() { BaselineAfterStartup = true };

    public string ConnectionString => _postgres.ConnectionString;

    /// <summary>The adapter resets the server after each test.</summary>
    public Func<Task> CleanAsync { get; } = static () => Task.CompletedTask;

    public Task InitializeAsync() => _postgres.StartAsync();

    public Task DisposeAsync() => _postgres.DisposeAsync().AsTask();

    public void Dispose() => _postgres.Dispose();
}
