using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using Examples.Postgres.AssemblyWide;
using Npgsql;
using NUnit.Framework;

[assembly: AssemblyWideFixture(typeof(ShopDatabase))]

namespace Examples.Postgres.AssemblyWide;

public sealed class ShopDatabase() : PostgresFixture(SqlMigration.FromSql("CREATE TABLE orders (id bigserial, product text)"))
{
    protected override PostgresSpec Configure(PostgresSpec spec) => spec with { Name = "wide", ExcludeFromReset = ["*_seq"] };
}

#region docs/start/migrating.md
public static class Connections
{
    // Before: "Host=localhost;Port=5432;Database=shop;Username=postgres;Password=secret"
    public static string Shop => AssemblyWideFixture.Get<ShopDatabase>().ConnectionString;
}
#endregion

[TestFixture]
public sealed class StaticHelperTests
{
    private readonly HashSet<object?> _ids = [];

    [Test]
    public async Task Each_test_starts_without_orders_and_gets_a_new_id([Values("tea", "coffee")] string product)
    {
        await using var source = NpgsqlDataSource.Create(Connections.Shop);
        await using var insert = source.CreateCommand($"INSERT INTO orders (product) VALUES ('{product}') RETURNING id");
        await using var count = source.CreateCommand("SELECT count(*) FROM orders");

        Assert.That(await count.ExecuteScalarAsync(), Is.Zero);
        Assert.That(_ids.Add(await insert.ExecuteScalarAsync()), Is.True);
    }
}
