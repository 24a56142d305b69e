using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using Npgsql;
using NUnit.Framework;

namespace Examples.Postgres.WithSetUpFixture;

#region docs/start/migrating.md
public class ShopDatabase() : PostgresFixture(SqlMigration.FromCode("schema", ShopSchema.CreateAsync))
{
    protected override PostgresSpec Configure(PostgresSpec spec) => spec with { ExcludeFromReset = ["*_seq"] };
}
#endregion

#pragma warning disable CA1001 // The teardown disposes the fixture.
#region docs/start/migrating.md
[SetUpFixture]
public sealed class DatabaseSetUp
{
    private readonly ShopDatabase _database = new();

    public static string ConnectionString { get; private set; } = "";

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        await _database.StartAsync();
        ConnectionString = _database.ConnectionString;
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _database.DisposeAsync();
}
#endregion
#pragma warning restore CA1001

[TestFixture]
public sealed class SavedConnectionStringTests
{
    private readonly HashSet<object?> _ids = [];

    [Test]
    public async Task Each_test_starts_without_orders_and_gets_a_new_id([Values("tea", "coffee")] string product)
    {
        await using var source = NpgsqlDataSource.Create(DatabaseSetUp.ConnectionString);
        await using var insert = source.CreateCommand($"INSERT INTO orders (product) VALUES ('{product}') RETURNING id");
        await using var count = source.CreateCommand("SELECT count(*) FROM orders");

        Assert.That(await count.ExecuteScalarAsync(), Is.Zero);
        Assert.That(_ids.Add(await insert.ExecuteScalarAsync()), Is.True);
    }
}

internal static class ShopSchema
{
    public static async Task CreateAsync(string connectionString, CancellationToken cancellationToken)
    {
        await using var source = NpgsqlDataSource.Create(connectionString);
        await using var create = source.CreateCommand("CREATE TABLE orders (id serial, product text)");
        await create.ExecuteNonQueryAsync(cancellationToken);
    }
}
