using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using Examples.AssemblyWide;
using Npgsql;

[assembly: AssemblyWideFixture(typeof(ShopDatabase))]

namespace Examples.AssemblyWide;

public sealed class ShopDatabase() : PostgresFixture(SqlMigration.FromSql("CREATE TABLE orders (product text)"));

#region docs/start/migrating.md
public static class Connections
{
    // Before: "Host=localhost;Port=5432;Database=shop;Username=postgres;Password=secret"
    public static string Shop => AssemblyWideFixture.Get<ShopDatabase>().ConnectionString;
}
#endregion

public sealed class StaticHelperTests
{
    private static readonly string _savedConnectionString = Connections.Shop;

    [Theory]
    [InlineData("tea")]
    [InlineData("coffee")]
    public async Task A_test_with_only_a_saved_connection_string_gets_a_reset(string product)
    {
        await using var source = NpgsqlDataSource.Create(_savedConnectionString);
        await using var insert = source.CreateCommand($"INSERT INTO orders VALUES ('{product}'); SELECT count(*) FROM orders");

        Assert.Equal(1L, await insert.ExecuteScalarAsync());
    }
}
