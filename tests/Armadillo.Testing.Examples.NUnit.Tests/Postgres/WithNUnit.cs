using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using NUnit.Framework;

namespace Examples.Postgres.WithNUnit;

public sealed class Shop() : PostgresFixture(SqlMigration.FromFile("schema.sql"));

#region docs/start/test-frameworks.md
[TopologyTests, Parallelizable(ParallelScope.All)]
public sealed class OrderTests
{
    private readonly TestDatabase _database;

    public OrderTests(Shop shop, TestDatabase database) => _database = database;

    [Test]
    public async Task There_is_no_order_yet() =>
        Assert.That(await _database.ExecuteScalarAsync<long>("SELECT count(*) FROM orders"), Is.Zero);
}
#endregion
