using Microsoft.AspNetCore.Mvc.Testing;

namespace Armadillo.Benchmarks.Suites;

/// <summary>The fixture for tests with a factory of their own, which docs/start/migrating.md describes.</summary>
public sealed class Database : PostgresFixture
{
    public Database() => BaselineApplication = db => new WebApplicationFactory<Program>()
        .WithWebHostBuilder(builder => builder.UseSetting("ConnectionStrings:Shop", db.ConnectionString));

    /// <summary>The adapter resets the server after each test.</summary>
    public Func<Task> CleanAsync { get; } = static () => Task.CompletedTask;
}

public sealed class OrderDatabase() : PostgresFixture(SqlMigration.FromSql(WaitingTests.Schema))
{
    public Func<Task> CleanAsync { get; } = static () => Task.CompletedTask;
}
