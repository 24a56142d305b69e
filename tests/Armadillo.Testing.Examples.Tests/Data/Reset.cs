using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using Npgsql;

namespace Examples.Data.Reset;

#region docs/data/reset.md
public sealed class Shop() : PostgresFixture(SqlMigration.FromSql("CREATE TABLE products AS SELECT 'tea' AS name, 10 AS stock"));

public sealed class StockTests(Shop shop) : IClassFixture<Shop>
{
    [Theory]
    [InlineData(1, 9)]
    [InlineData(3, 7)]
    public async Task Each_test_starts_with_ten(int amount, int left)
    {
        await using var source = NpgsqlDataSource.Create(shop.ConnectionString);
        await using var take = source.CreateCommand($"UPDATE products SET stock = stock - {amount} RETURNING stock");

        Assert.Equal(left, await take.ExecuteScalarAsync());
    }
}
#endregion
